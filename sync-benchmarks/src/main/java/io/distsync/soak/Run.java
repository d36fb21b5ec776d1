package io.distsync.soak;

import io.distsync.Topic;
import io.distsync.error.SyncException;
import io.distsync.soak.Names.Count;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One run, from the start of the servers to the verdict. */
final class Run {

    /*
     * Threads. The calling thread drives the phases. During load, separate threads inject faults, replace nodes, run
     * checks and take samples. These threads exit before the phase ends.
     */

    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(30);
    private static final int SAMPLES_PER_GC = 6;
    private static final long PAUSE_NANOS = Duration.ofMillis(100).toNanos();

    private static final double HEAP_FACTOR = 1.1;
    private static final double HEAP_SLACK = 6;
    private static final double REDIS_FACTOR = 2;
    private static final double REDIS_SLACK = 16;

    private static final Pattern TOPIC = Pattern.compile("\\{(.*)}");

    private final Plan plan;
    private final Random random;

    private Run(Plan plan) {
        this.plan = plan;
        this.random = new Random(plan.seed());
    }

    static Outcome of(Plan plan) throws InterruptedException {
        return new Run(plan).execute();
    }

    private Outcome execute() throws InterruptedException {
        try (Servers servers = Servers.start(plan.mode())) {
            RunContext context = new RunContext(plan, servers);
            List<Bound> bounds = new ArrayList<>();
            List<String> leaks = new ArrayList<>();
            Set<Thread> before = new HashSet<>(Sampler.threads());
            Sampler sampler = new Sampler(context);
            Map<String, Integer> threads;
            LoggedErrors errors = LoggedErrors.to(context.violations());
            try {
                try (RunningNodes runningNodes = new RunningNodes(context, random)) {
                    Checks checks = new Checks(context, runningNodes, random);
                    Faults faults = new Faults(context, runningNodes, random);
                    prepare(context, runningNodes.all().get(0));
                    load(context, runningNodes, checks, faults, sampler, plan.warmUp());
                    Sample first = idle(runningNodes, checks, sampler);
                    load(
                            context,
                            runningNodes,
                            checks,
                            faults,
                            sampler,
                            plan.length().minus(plan.warmUp()));
                    Sample last = idle(runningNodes, checks, sampler);
                    threads = Sampler.kinds();
                    bounds.addAll(bounds(plan, first, last));
                }
                if (!context.violations().hasAny()) {
                    leaks.addAll(leaks(context, sampler, before));
                }
            } finally {
                errors.close();
            }
            return new Outcome(
                    plan,
                    "Redis " + version(servers),
                    context.operations(),
                    context.faults(),
                    context.observations(),
                    threads,
                    sampler.samples(),
                    bounds,
                    leaks,
                    context.violations().reasons());
        }
    }

    private static String version(Servers servers) {
        Matcher version =
                Pattern.compile("redis_version:(\\S+)").matcher(String.valueOf(servers.query("INFO", "server")));
        return version.find() ? version.group(1) : "?";
    }

    // --- phases -----------------------------------------------------------------------------------------------------

    /** Creates all topics up front, so that the key count of the baseline is comparable with the final count. */
    private static void prepare(RunContext context, Node node) throws InterruptedException {
        for (int i = 0; i < Names.ROOMS; i++) {
            Topic<Count> room = Names.room(i);
            retry(() -> node.service().optimisticUpdate(room, state -> state.next("start")));
        }
        for (int i = 0; i < Names.REGISTERS; i++) {
            Topic<String> register = Names.register(i);
            retry(() -> node.service().send(register, "start"));
        }
        for (int i = 0; i < Names.GUARDED; i++) {
            Topic<String> guarded = Names.guarded(i);
            retry(() -> node.service().send(guarded, ""));
            lock(node, Names.guard(i));
        }
        for (int i = 0; i < Names.LOCKS; i++) {
            lock(node, Names.lock(i));
        }
        for (int i = 0; i < Names.SHARED_LOCKS; i++) {
            lock(node, Names.sharedLock(i));
        }
        for (int i = 0; i < Names.SEMAPHORES; i++) {
            String name = Names.semaphore(i);
            retry(() -> node.semaphores()
                    .semaphore(name, Names.PERMITS)
                    .withPermit(Checks.TIMEOUT, permit -> permit.name()));
        }
        for (int i = 0; i < Names.COUNTERS; i++) {
            String name = Names.counter(i);
            context.count("increment of a counter", name, () -> {
                long unused = node.counters().counter(name).increment();
            });
        }
        new StateWorkload(context, node, new Random(0), opened -> {}).countEverything();
        retry(() -> node.texts().put("d0", "start"));
        retry(() -> node.line().put("first", "start"));
        retry(() -> node.entries().put("first", 1L));
        retry(() -> node.balances().commit(commit -> commit.add("a0", -1).add("b0", 1)));
    }

    private static void lock(Node node, String name) {
        retry(() -> node.locks().withLock(name, Checks.TIMEOUT, grant -> grant.name()));
    }

    /** Retries until the store replies, because the store may be slow at start-up. */
    private static void retry(Supplier<?> request) {
        long end = System.nanoTime() + Checks.TIMEOUT.toNanos();
        while (true) {
            try {
                var unused = request.get();
                return;
            } catch (SyncException e) {
                if (System.nanoTime() - end > 0) {
                    throw e;
                }
            }
        }
    }

    private void load(
            RunContext context,
            RunningNodes runningNodes,
            Checks checks,
            Faults faults,
            Sampler sampler,
            Duration length)
            throws InterruptedException {
        Violations violations = context.violations();
        if (violations.hasAny()) {
            return;
        }
        runningNodes.startWork();
        PeriodicTask faultTask = new PeriodicTask("faults", plan.faults(), violations, faults::injectNext);
        PeriodicTask turnoverTask =
                new PeriodicTask("turnover", plan.turnover(), violations, runningNodes::replaceNode);
        PeriodicTask checkTask = new PeriodicTask("checks", plan.checks(), violations, checks::checkUnderLoad);
        PeriodicTask samplingTask = new PeriodicTask("gauge", plan.sampling(), violations, () -> {
            var unused = sampler.read("load", runningNodes.all(), sampler.taken() % SAMPLES_PER_GC == 0);
        });
        try {
            boolean unused = violations.await(length.toMillis());
        } finally {
            faultTask.close(); // waits until the current fault is repaired
            turnoverTask.close();
            runningNodes.stopWork();
            checkTask.close();
            samplingTask.close();
        }
    }

    private Sample idle(RunningNodes runningNodes, Checks checks, Sampler sampler) {
        checks.checkWhileIdle();
        LockSupport.parkNanos(plan.settling().toNanos());
        return sampler.read("quiet", runningNodes.all(), true);
    }

    // --- verdict ----------------------------------------------------------------------------------------------------

    static List<Bound> bounds(Plan plan, Sample first, Sample last) {
        double heap = Sample.megabytes(first.heap());
        double redis = Sample.megabytes(first.redis());
        long topics = first.keys() - first.oldRequestKeys(); // an upper bound: each topic has at least one key
        return List.of(
                new Bound(
                        "heap after garbage collection, MB",
                        heap,
                        Sample.megabytes(last.heap()),
                        heap * HEAP_FACTOR + HEAP_SLACK,
                        "+10 % and 6 MB"),
                new Bound(
                        "library threads",
                        first.libraryThreads(),
                        last.libraryThreads(),
                        first.libraryThreads() + (plan.isSettled() ? 4L : 10L) * plan.nodes(),
                        "margin per node for active dispatchers"),
                new Bound(
                        "threads, drivers included",
                        first.threads(),
                        last.threads(),
                        first.threads() + (plan.isSettled() ? 8L : 14L) * plan.nodes(),
                        "margin per node for lazily started driver threads"),
                new Bound(
                        "kinds of threads",
                        first.kinds(),
                        last.kinds(),
                        first.kinds() + 4,
                        "+4 for lazily started driver threads"),
                new Bound(
                        "connections to Redis",
                        first.connections(),
                        last.connections(),
                        first.connections(),
                        "no growth"),
                new Bound(
                        "open file descriptors",
                        first.descriptors(),
                        last.descriptors(),
                        first.descriptors() + 8L * plan.nodes(),
                        "+8 per node for event loops"),
                new Bound(
                        "keys in Redis, excluding keys for old request ids",
                        first.keys() - first.oldRequestKeys(),
                        last.keys() - last.oldRequestKeys(),
                        topics,
                        "no growth"),
                new Bound(
                        "keys for old request ids",
                        first.oldRequestKeys(),
                        last.oldRequestKeys(),
                        topics,
                        "one per topic whose log has filled"),
                new Bound(
                        "Redis memory, MB",
                        redis,
                        Sample.megabytes(last.redis()),
                        redis * REDIS_FACTOR + REDIS_SLACK,
                        "+100 % and 16 MB while logs fill"),
                new Bound(
                        "topics known to nodes",
                        first.topics(),
                        last.topics(),
                        (double) Names.TOPICS * plan.nodes(),
                        "all topics on every node"));
    }

    /** Waits for the closed nodes to free their resources and returns any that remain. */
    private static List<String> leaks(RunContext context, Sampler sampler, Set<Thread> before) {
        List<String> leaks = List.of();
        long end = System.nanoTime() + SHUTDOWN_TIMEOUT.toNanos();
        do {
            LockSupport.parkNanos(PAUSE_NANOS);
            leaks = currentLeaks(context, before);
        } while (!leaks.isEmpty() && System.nanoTime() - end < 0);
        var unused = sampler.read("closed", List.of(), true);
        return leaks;
    }

    private static List<String> currentLeaks(RunContext context, Set<Thread> before) {
        List<String> leaks = new ArrayList<>();
        Sampler.threads().stream()
                .filter(thread -> !before.contains(thread))
                .forEach(thread -> leaks.add("thread " + thread.getName()));
        long connections = context.servers().info("clients", "connected_clients") - 1;
        if (connections > 0) {
            leaks.add(connections + " connections to Redis");
        }
        context.servers().keys("*").stream().filter(key -> !isExpected(key)).forEach(key -> leaks.add("key " + key));
        context.servers().topicsWithLeases().forEach(topic -> leaks.add("leases of topic " + topic));
        return leaks;
    }

    /** Returns whether a key is global or belongs to a topic that outlives the nodes. */
    private static boolean isExpected(String key) {
        Matcher topic = TOPIC.matcher(key);
        if (!topic.find()) {
            return Set.of("due", "expiring", "floor", "slots", "outbox").contains(key);
        }
        return !key.startsWith("lease:") && (!topic.group(1).startsWith("soak:room:") || key.startsWith("kv:"));
    }
}
