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

    private static final Duration ENDING = Duration.ofSeconds(30);
    private static final int COLLECT_EACH = 6;
    private static final long PAUSE_NANOS = Duration.ofMillis(100).toNanos();

    private static final double HEAP_SHARE = 1.1;
    private static final double HEAP_SLACK = 6;
    private static final double REDIS_SHARE = 2;
    private static final double REDIS_SLACK = 16;

    private static final Pattern TOPIC = Pattern.compile("\\{(.*)}");

    private final Plan plan;
    private final Random random;

    private Run(Plan plan) {
        this.plan = plan;
        this.random = new Random(plan.seed());
    }

    static Outcome of(Plan plan) throws InterruptedException {
        return new Run(plan).play();
    }

    private Outcome play() throws InterruptedException {
        try (Site site = Site.start(plan.mode())) {
            World world = new World(plan, site);
            List<Bound> bounds = new ArrayList<>();
            List<String> left = new ArrayList<>();
            Set<Thread> before = new HashSet<>(Gauge.threads());
            Gauge gauge = new Gauge(world);
            Map<String, Integer> threads;
            LoggedErrors errors = LoggedErrors.to(world.alarm());
            try {
                try (Cast cast = new Cast(world, random)) {
                    Checks checks = new Checks(world, cast, random);
                    Faults faults = new Faults(world, cast, random);
                    prepare(world, cast.members().get(0));
                    load(world, cast, checks, faults, gauge, plan.warmUp());
                    Reading first = quiet(cast, checks, gauge);
                    load(world, cast, checks, faults, gauge, plan.length().minus(plan.warmUp()));
                    Reading last = quiet(cast, checks, gauge);
                    threads = Gauge.kinds();
                    bounds.addAll(bounds(plan, first, last));
                }
                if (!world.alarm().isRaised()) {
                    left.addAll(left(world, gauge, before));
                }
            } finally {
                errors.close();
            }
            return new Outcome(
                    plan,
                    "Redis " + version(site),
                    world.operations(),
                    world.faults(),
                    world.told(),
                    threads,
                    gauge.readings(),
                    bounds,
                    left,
                    world.alarm().reasons());
        }
    }

    private static String version(Site site) {
        Matcher version = Pattern.compile("redis_version:(\\S+)").matcher(String.valueOf(site.ask("INFO", "server")));
        return version.find() ? version.group(1) : "?";
    }

    // --- phases -----------------------------------------------------------------------------------------------------

    /** Creates all topics up front, so that the key count of the baseline is comparable with the final count. */
    private static void prepare(World world, Member member) throws InterruptedException {
        for (int i = 0; i < Names.ROOMS; i++) {
            Topic<Count> room = Names.room(i);
            insist(() -> member.service().optimisticUpdate(room, state -> state.next("start")));
        }
        for (int i = 0; i < Names.REGISTERS; i++) {
            Topic<String> register = Names.register(i);
            insist(() -> member.service().send(register, "start"));
        }
        for (int i = 0; i < Names.GUARDED; i++) {
            Topic<String> guarded = Names.guarded(i);
            insist(() -> member.service().send(guarded, ""));
            lock(member, Names.guard(i));
        }
        for (int i = 0; i < Names.LOCKS; i++) {
            lock(member, Names.lock(i));
        }
        for (int i = 0; i < Names.SHARED_LOCKS; i++) {
            lock(member, Names.sharedLock(i));
        }
        for (int i = 0; i < Names.SEMAPHORES; i++) {
            String name = Names.semaphore(i);
            insist(() -> member.semaphores()
                    .semaphore(name, Names.PERMITS)
                    .withPermit(Checks.PATIENCE, permit -> permit.name()));
        }
        for (int i = 0; i < Names.COUNTERS; i++) {
            String name = Names.counter(i);
            world.count("increment of a counter", name, () -> {
                long unused = member.counters().counter(name).increment();
            });
        }
        new StateWork(world, member, new Random(0), opened -> {}).countEverything();
        insist(() -> member.texts().put("d0", "start"));
        insist(() -> member.line().put("first", "start"));
        insist(() -> member.entries().put("first", 1L));
        insist(() -> member.balances().commit(commit -> commit.add("a0", -1).add("b0", 1)));
    }

    private static void lock(Member member, String name) {
        insist(() -> member.locks().withLock(name, Checks.PATIENCE, grant -> grant.name()));
    }

    /** Retries until the store replies, because the store may be slow at start-up. */
    private static void insist(Supplier<?> asking) {
        long end = System.nanoTime() + Checks.PATIENCE.toNanos();
        while (true) {
            try {
                var unused = asking.get();
                return;
            } catch (SyncException e) {
                if (System.nanoTime() - end > 0) {
                    throw e;
                }
            }
        }
    }

    private void load(World world, Cast cast, Checks checks, Faults faults, Gauge gauge, Duration length)
            throws InterruptedException {
        Alarm alarm = world.alarm();
        if (alarm.isRaised()) {
            return;
        }
        cast.startWork();
        Repeating breaking = new Repeating("faults", plan.faults(), alarm, faults::playNext);
        Repeating turning = new Repeating("turnover", plan.turnover(), alarm, cast::turnOver);
        Repeating checking = new Repeating("checks", plan.checks(), alarm, checks::whileItGoesOn);
        Repeating measuring = new Repeating("gauge", plan.sampling(), alarm, () -> {
            var unused = gauge.read("load", cast.members(), gauge.taken() % COLLECT_EACH == 0);
        });
        try {
            boolean unused = alarm.await(length.toMillis());
        } finally {
            breaking.close(); // waits until the current fault is repaired
            turning.close();
            cast.stopWork();
            checking.close();
            measuring.close();
        }
    }

    private Reading quiet(Cast cast, Checks checks, Gauge gauge) {
        checks.inQuiet();
        LockSupport.parkNanos(plan.settling().toNanos());
        return gauge.read("quiet", cast.members(), true);
    }

    // --- verdict ----------------------------------------------------------------------------------------------------

    static List<Bound> bounds(Plan plan, Reading first, Reading last) {
        double heap = Reading.megabytes(first.heap());
        double redis = Reading.megabytes(first.redis());
        long topics = first.keys() - first.memories(); // an upper bound: each topic has at least one key
        return List.of(
                new Bound(
                        "heap after garbage collection, MB",
                        heap,
                        Reading.megabytes(last.heap()),
                        heap * HEAP_SHARE + HEAP_SLACK,
                        "+10 % and 6 MB"),
                new Bound(
                        "library threads",
                        first.ours(),
                        last.ours(),
                        first.ours() + (plan.isSettled() ? 4L : 10L) * plan.members(),
                        "margin per node for active dispatchers"),
                new Bound(
                        "threads, drivers included",
                        first.threads(),
                        last.threads(),
                        first.threads() + (plan.isSettled() ? 8L : 14L) * plan.members(),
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
                        first.descriptors() + 8L * plan.members(),
                        "+8 per node for event loops"),
                new Bound(
                        "keys in Redis, excluding keys for old request ids",
                        first.keys() - first.memories(),
                        last.keys() - last.memories(),
                        topics,
                        "no growth"),
                new Bound(
                        "keys for old request ids",
                        first.memories(),
                        last.memories(),
                        topics,
                        "one per topic whose log has filled"),
                new Bound(
                        "Redis memory, MB",
                        redis,
                        Reading.megabytes(last.redis()),
                        redis * REDIS_SHARE + REDIS_SLACK,
                        "+100 % and 16 MB while logs fill"),
                new Bound(
                        "topics known to nodes",
                        first.topics(),
                        last.topics(),
                        (double) Names.TOPICS * plan.members(),
                        "all topics on every node"));
    }

    /** Waits for the closed nodes to free their resources and returns any that remain. */
    private static List<String> left(World world, Gauge gauge, Set<Thread> before) {
        List<String> left = List.of();
        long end = System.nanoTime() + ENDING.toNanos();
        do {
            LockSupport.parkNanos(PAUSE_NANOS);
            left = leftNow(world, before);
        } while (!left.isEmpty() && System.nanoTime() - end < 0);
        var unused = gauge.read("closed", List.of(), true);
        return left;
    }

    private static List<String> leftNow(World world, Set<Thread> before) {
        List<String> left = new ArrayList<>();
        Gauge.threads().stream()
                .filter(thread -> !before.contains(thread))
                .forEach(thread -> left.add("thread " + thread.getName()));
        long connections = world.site().info("clients", "connected_clients") - 1;
        if (connections > 0) {
            left.add(connections + " connections to Redis");
        }
        world.site().keys("*").stream().filter(key -> !isExpected(key)).forEach(key -> left.add("key " + key));
        return left;
    }

    /** Returns whether a key is global or belongs to a topic that outlives the nodes. */
    private static boolean isExpected(String key) {
        Matcher topic = TOPIC.matcher(key);
        if (!topic.find()) {
            return Set.of("due", "floor", "slots", "outbox").contains(key);
        }
        return !key.startsWith("lease:") && (!topic.group(1).startsWith("soak:room:") || key.startsWith("kv:"));
    }
}
