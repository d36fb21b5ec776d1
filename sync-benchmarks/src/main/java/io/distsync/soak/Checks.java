package io.distsync.soak;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.Selection.Order;
import io.distsync.backend.Selection.Range;
import io.distsync.election.Leader;
import io.distsync.error.SyncException;
import io.distsync.registry.RegistrationStatus;
import io.distsync.registry.ServiceInstance;
import io.distsync.soak.Names.Count;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Compares the nodes and the store with the expected state. */
final class Checks {

    /* Threads. One thread at a time runs the checks. */

    /** Longer than any fault plus the expiry of all leases after the fault. */
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final long PAUSE_NANOS = Duration.ofMillis(50).toNanos();

    private final RunContext context;
    private final RunningNodes runningNodes;
    private final Random random;

    Checks(RunContext context, RunningNodes runningNodes, Random random) {
        this.context = context;
        this.runningNodes = runningNodes;
        this.random = random;
    }

    /** Checks the invariants that hold during load and faults. */
    void checkUnderLoad() {
        runningNodes.all().forEach(node -> node.stuck(TIMEOUT).forEach(context.violations()::report));
        checkCounters();
        checkViews();
        context.operations().add("round of checks");
    }

    /** Checks the conditions that hold once load and faults have stopped. */
    void checkWhileIdle() {
        checkCounters();
        checkViews();
        checkReplicas();
        eventually("all nodes agree on the leaders and the registered instances", this::agreeOnLeadersAndInstances);
        eventually(
                "leased counters are zero",
                () -> runningNodes.all().stream()
                        .allMatch(node -> node.leasedCounter().total() == 0));
        eventually(
                "sessions have expired",
                () -> first().sessions()
                        .read(new Range("", null, 1, Order.ASCENDING))
                        .entries()
                        .isEmpty());
        eventually(
                "idle states were dropped",
                () -> Sampler.keys(context.servers(), "stream:{soak:room:*").isEmpty());
        eventually(
                "the leases of departed nodes have expired",
                () -> Sampler.leases(context.servers())
                        == (long) runningNodes.all().size() * (Names.ELECTIONS + 1));
        eventually(
                "all commits were broadcast",
                () -> context.servers().kafka() == null || context.servers().number("ZCARD", "outbox") == 0);
    }

    private Node first() {
        return runningNodes.all().get(0);
    }

    // --- sums -------------------------------------------------------------------------------------------------------

    private void checkCounters() {
        sum(Names.HOT);
        sum(Names.CONFLATED);
        for (int i = 0; i < Names.MANY; i++) {
            sum(Names.many(i));
        }
        for (int i = 0; i < Names.ACCOUNTS; i++) {
            String key = Integer.toString(i);
            sum(
                    Names.ENTRIES.name() + "/" + key,
                    () -> anyService()
                            .map(Names.ENTRIES)
                            .get(key)
                            .map(Versioned::value)
                            .orElse(0L));
        }
        for (int i = 0; i < Names.COUNTERS; i++) {
            String name = Names.counter(i);
            sum(name, () -> anyNode().counters().counter(name).get());
        }
    }

    private void sum(Topic<Count> topic) {
        sum(
                topic.name(),
                () -> anyService()
                        .fetchLatest(topic)
                        .map(state -> state.value().value())
                        .orElse(0L));
    }

    /** Retries until the store replies. Each attempt uses fresh bounds. */
    private void sum(String name, LongSupplier store) {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (!context.violations().hasAny()) {
            try {
                String violation = context.sum(name).check(store);
                if (violation != null) {
                    context.violations().report(violation);
                }
                return;
            } catch (SyncException e) {
                if (System.nanoTime() - end > 0) {
                    context.violations().report("No reply from the store within " + TIMEOUT, e);
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    private Node anyNode() {
        List<Node> nodes = runningNodes.all();
        return nodes.get(random.nextInt(nodes.size()));
    }

    private SyncService anyService() {
        return anyNode().service();
    }

    // --- views ------------------------------------------------------------------------------------------------------

    /**
     * Verifies that each view catches up with the newest version that any worker has seen. A view that was opened on a
     * deleted state is exempt, because it does not know the version of the deletion.
     */
    private void checkViews() {
        for (Node node : runningNodes.all()) {
            node.handles().forEach((topic, handle) -> {
                Version known = context.newest(topic);
                eventually(
                        node + " follows " + topic + " up to " + known,
                        () -> !known.isNewerThan(handle.versioned().version())
                                || handle.versioned().version().isAbsent()
                                || node.isLeaving());
            });
        }
    }

    private void checkReplicas() {
        for (Node node : runningNodes.all()) {
            for (DistributedSync<?> handle : node.handles().values()) {
                checkMatchesStore(node, handle);
            }
            eventually(
                    node + " has a replica that matches the store",
                    () -> node.replica()
                            .version()
                            .equals(node.balances()
                                    .read(new Range("", null, 1, Order.ASCENDING))
                                    .head()));
        }
    }

    private <T> void checkMatchesStore(Node node, DistributedSync<T> handle) {
        eventually(
                node + " sees " + handle.topic().name() + " as stored",
                () -> node.service()
                        .fetchLatest(handle.topic())
                        .map(state -> state.equals(handle.versioned()))
                        .orElseGet(() -> !handle.versioned().present()));
    }

    private boolean agreeOnLeadersAndInstances() {
        Set<String> names = new HashSet<>();
        runningNodes.all().forEach(node -> names.add(node.toString()));
        for (int i = 0; i < Names.ELECTIONS; i++) {
            int election = i;
            long leaders = runningNodes.all().stream()
                    .filter(node -> node.candidacies().get(election).isLeader())
                    .count();
            if (leaders != 1) {
                return false;
            }
            for (Node node : runningNodes.all()) {
                Optional<String> seen = node.observed().get(i).leader().map(Leader::owner);
                if (!seen.equals(leader(i))) {
                    return false;
                }
            }
        }
        return runningNodes.all().stream()
                .allMatch(node -> node.registration().status() == RegistrationStatus.REGISTERED
                        && names.equals(ids(node.instances().all()))
                        && names.equals(ids(node.registry().fetch(Names.SERVICE).all())));
    }

    private Optional<String> leader(int election) {
        return runningNodes.all().stream()
                .filter(node -> node.candidacies().get(election).isLeader())
                .map(Node::toString)
                .findFirst();
    }

    private static Set<String> ids(List<ServiceInstance> instances) {
        Set<String> ids = new HashSet<>();
        instances.forEach(instance -> ids.add(instance.id()));
        return ids;
    }

    // --- waiting ----------------------------------------------------------------------------------------------------

    private void eventually(String what, BooleanSupplier condition) {
        eventually(what, condition, () -> "");
    }

    private void eventually(String what, BooleanSupplier condition, Supplier<String> detail) {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (!context.violations().hasAny()) {
            if (holds(condition)) {
                return;
            }
            if (System.nanoTime() - end > 0) {
                context.violations().report("Condition not met within " + TIMEOUT + ": " + what + detail.get());
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private static boolean holds(BooleanSupplier condition) {
        try {
            return condition.getAsBoolean();
        } catch (SyncException e) {
            return false; // the store is temporarily unavailable
        }
    }
}
