package io.distsync.soak;

import io.distsync.DistributedSync;
import io.distsync.Versioned;
import io.distsync.backend.Selection.Order;
import io.distsync.backend.Selection.Range;
import io.distsync.election.Leader;
import io.distsync.registry.RegistrationStatus;
import io.distsync.registry.ServiceInstance;
import io.distsync.version.Version;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Compares the nodes and the store with the expected state. */
final class Checks {

    /* Threads. One thread at a time runs the checks. */

    private static final Pattern EMPTY_WHILE_IDLE = Pattern.compile("soak.(sessions|expiring|lock-|guard-|shared-)");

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
        runningNodes.all().forEach(node -> node.stuck(RunContext.TIMEOUT).forEach(context.violations()::report));
        checkCounters();
        checkViews();
        runningNodes.all().forEach(node -> node.recipes().forEach(Recipe::checkUnderLoad));
        context.observations().add("rounds of checks");
    }

    /** Checks the conditions that hold once load and faults have stopped. */
    void checkWhileIdle() {
        checkUnderLoad();
        checkReplicas();
        runningNodes.all().forEach(node -> node.recipes().forEach(Recipe::checkWhileIdle));
        Node first = runningNodes.first();
        context.eventually("all nodes agree on the leaders and the instances", this::agreeOnLeadersAndInstances);
        context.eventually(
                "leased counters are zero",
                () -> runningNodes.all().stream()
                        .allMatch(node -> node.leasedCounter().total() == 0));
        context.eventually(
                "idle states were dropped",
                () -> first.storedTopics().keySet().stream().noneMatch(topic -> topic.startsWith(Names.ROOM)));
        context.eventually(
                "sessions and locks have ended",
                () -> first.storedTopics().entrySet().stream()
                        .filter(topic ->
                                EMPTY_WHILE_IDLE.matcher(topic.getKey()).find())
                        .allMatch(topic -> topic.getValue().entries() == 0));
        context.eventually("all commits were broadcast", context.store()::isDrained);
    }

    // --- sums -------------------------------------------------------------------------------------------------------

    private void checkCounters() {
        Node node = runningNodes.all().get(random.nextInt(Plan.NODES));
        Stream.concat(
                        Stream.of(Names.HOT, Names.CONFLATED),
                        IntStream.range(0, Names.MANY).mapToObj(Names::many))
                .forEach(topic -> node.checkCount(
                        topic.name(),
                        () -> node.service()
                                .fetchLatest(topic)
                                .map(state -> state.value().value())
                                .orElse(0L)));
        for (int i = 0; i < Names.ACCOUNTS; i++) {
            String key = Integer.toString(i);
            node.checkCount(
                    Names.ENTRIES.name() + "/" + key,
                    () -> node.entries().get(key).map(Versioned::value).orElse(0L));
        }
        for (int i = 0; i < Names.COUNTERS; i++) {
            String name = Names.counter(i);
            node.checkCount(name, () -> node.counters().counter(name).get());
        }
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
                node.eventually(
                        "follows " + topic + " up to " + known,
                        () -> !known.isNewerThan(handle.versioned().version())
                                || handle.versioned().version().isAbsent());
            });
        }
    }

    private void checkReplicas() {
        for (Node node : runningNodes.all()) {
            for (DistributedSync<?> handle : node.handles().values()) {
                checkMatchesStore(node, handle);
            }
            node.eventually(
                    "has a replica that matches the store",
                    () -> node.replica()
                            .version()
                            .equals(node.balances()
                                    .read(new Range("", null, 1, Order.ASCENDING))
                                    .head()));
        }
    }

    private <T> void checkMatchesStore(Node node, DistributedSync<T> handle) {
        node.eventually(
                "sees " + handle.topic().name() + " as stored",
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
}
