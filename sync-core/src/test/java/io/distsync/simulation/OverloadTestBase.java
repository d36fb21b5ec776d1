package io.distsync.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.Topic;
import io.distsync.error.DeadlineExceededException;
import io.distsync.error.OutcomeUnknownException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Offers three nodes more calls than their store can take, in virtual time. */
abstract class OverloadTestBase {

    static final int UNITS_PER_SECOND = 400;
    static final int CLOSED_LOOP_CALLERS = 60;
    static final int PEAK_SECONDS = 60;
    static final long TIMEOUT_MILLIS = SimulatedNode.TIMEOUT.toMillis();
    static final Topic<Long> NUMBERS = Topic.of("numbers", Long.class).withInitial(() -> 0L);
    static final Topic<String> TEXTS = Topic.of("texts", String.class);
    static final String LARGE_TEXT = "x".repeat(10_000);

    enum Work {
        READS,
        READS_AND_UPDATES,
        UPDATES_OF_MAP,
        UPDATES_OF_STATES,
        UPDATES_UNDER_LOCKS,
        PUTS,
        LARGE_PUTS
    }

    final Simulation world = new Simulation(1);

    /** The service would forget an unused topic at a garbage collection, and the run would not repeat. */
    final Map<String, SyncMap<Long>> states = new HashMap<>();

    int succeeded;
    int written;
    int unknown;
    int shed;
    long startOfLastFailure;
    final Set<String> otherFailures = new TreeSet<>();

    @BeforeEach
    void start() {
        world.startThree(node -> {});
        world.store.setCapacity(UNITS_PER_SECOND);
    }

    @AfterEach
    void close() {
        world.close();
    }

    /** Returns the calls a second of callers that await each outcome, once their caches are as outdated as in a long run. */
    double measureCapacity(Work work) {
        long end = world.now() + 60_000;
        for (int i = 0; i < CLOSED_LOOP_CALLERS; i++) {
            callUntil(work, world.nodes.get(i % 3), end);
        }
        world.run(30_000);
        succeeded = 0;
        world.run(30_000);
        double capacity = succeeded / 30.0;
        world.run(TIMEOUT_MILLIS);
        assertThat(shed).isZero();
        succeeded = 0;
        written = 0;
        return capacity;
    }

    void callUntil(Work work, SimulatedNode node, long end) {
        if (world.now() < end) {
            call(work, node, () -> callUntil(work, node, end));
        }
    }

    void offer(Work work, double callsPerSecond, long seconds) {
        int calls = 0;
        for (int millis = 10; millis <= seconds * 1_000; millis += 10) {
            for (; calls < callsPerSecond * millis / 1_000; calls++) {
                call(work, world.nodes.get(calls % 3), () -> {});
            }
            world.run(10);
        }
    }

    void call(Work work, SimulatedNode node, Runnable then) {
        String key = "k" + world.random.nextInt(50_000);
        boolean reads = work == Work.READS || (work == Work.READS_AND_UPDATES && world.random.nextInt(5) > 0);
        CompletableFuture<?> outcome = switch (work) {
            case PUTS -> map(node, "map").putAsync(key, 1L);
            case UPDATES_UNDER_LOCKS -> updateUnderLock(node, key);
            case LARGE_PUTS -> node.service.map(TEXTS).putAsync(key, LARGE_TEXT);
            case UPDATES_OF_STATES ->
                map(node, "state" + world.random.nextInt(3_000)).updateAsync("state", count -> count + 1);
            default -> reads ? map(node, "map").getAsync(key) : map(node, "map").updateAsync(key, count -> count + 1);
        };
        long start = world.now();
        var unused = outcome.whenComplete((result, failure) -> {
            startOfLastFailure = Math.max(startOfLastFailure, failure == null ? 0 : start);
            if (failure == null) {
                succeeded++;
                written += reads ? 0 : 1;
            } else if (failure instanceof OutcomeUnknownException) {
                unknown++;
            } else if (failure instanceof DeadlineExceededException
                    && failure.toString().contains("overload")) {
                shed++;
            } else {
                otherFailures.add(failure.toString());
            }
            then.run();
        });
    }

    SyncMap<Long> map(SimulatedNode node, String topic) {
        return states.computeIfAbsent(node + topic, absent -> node.service.map(NUMBERS.withName(topic)));
    }

    /** Only the module of the recipes has locks. */
    CompletableFuture<?> updateUnderLock(SimulatedNode node, String key) {
        throw new UnsupportedOperationException();
    }
}
