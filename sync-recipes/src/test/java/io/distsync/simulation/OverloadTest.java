package io.distsync.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.Topic;
import io.distsync.backend.Change;
import io.distsync.error.DeadlineExceededException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.internal.context.Shedding;
import io.distsync.internal.service.RecipeMap;
import io.distsync.lock.LockGrant;
import io.distsync.lock.LockOptions;
import io.distsync.lock.LockWorkload;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Offers three nodes more calls than their store can take, in virtual time. */
class OverloadTest {

    private static final int UNITS_PER_SECOND = 400;
    private static final int CLOSED_LOOP_CALLERS = 60;
    private static final int PEAK_SECONDS = 60;
    private static final long TIMEOUT_MILLIS = SimulatedNode.TIMEOUT.toMillis();
    private static final Topic<Long> NUMBERS = Topic.of("numbers", Long.class).withInitial(() -> 0L);
    private static final Topic<String> TEXTS = Topic.of("texts", String.class);
    private static final String LARGE_TEXT = "x".repeat(10_000);

    enum Work {
        READS,
        READS_AND_UPDATES,
        UPDATES_OF_MAP,
        UPDATES_OF_STATES,
        UPDATES_UNDER_LOCKS,
        PUTS,
        LARGE_PUTS
    }

    private final Simulation world = new Simulation(1);

    /** The service would forget an unused topic at a garbage collection, and the run would not repeat. */
    private final Map<String, SyncMap<Long>> states = new HashMap<>();

    private final Map<SimulatedNode, SyncLocks> locksByNode = new HashMap<>();
    private LockOptions lockOptions = LockOptions.defaults();
    private int lostLocks;
    private int succeeded;
    private int written;
    private int unknown;
    private int shed;
    private long startOfLastFailure;
    private final Set<String> otherFailures = new TreeSet<>();

    @BeforeEach
    void start() {
        world.startThree(node -> {});
        world.store.setCapacity(UNITS_PER_SECOND);
    }

    @AfterEach
    void close() {
        world.close();
    }

    @ParameterizedTest(name = "{0} at {1} times the capacity")
    @CsvSource({"READS_AND_UPDATES, 2", "UPDATES_OF_MAP, 10", "UPDATES_OF_STATES, 2", "LARGE_PUTS, 10"})
    @DisplayName("S42: an overloaded node keeps its throughput and its leases, and recovers within one timeout")
    @SlowTest
    void keepsThroughputAndLeases(Work work, int factor) {
        List<LockGrant> grants = world.nodes.stream()
                .map(node -> acquire(LockWorkload.locksOf(world, node), node.name))
                .toList();
        double capacity = measureCapacity(work);

        offer(work, factor * capacity, PEAK_SECONDS);
        int succeededInPeak = succeeded;
        long pending = world.nodes.stream()
                .mapToLong(node -> node.service.status().pendingUpdates())
                .sum();
        offer(work, capacity / 2, SimulatedNode.TIMEOUT.toSeconds());
        long oneTimeoutAfterPeak = world.now();
        offer(work, capacity / 2, 10);
        world.run(TIMEOUT_MILLIS);

        assertThat(succeededInPeak / capacity / PEAK_SECONDS)
                .as("share of the capacity")
                .isGreaterThan(0.8);
        assertThat(100 * unknown).as("unknown outcomes").isLessThan(written);
        assertThat(grants).allMatch(LockGrant::isValid);
        assertThat(pending)
                .as("the writes of one timeout, and the first one of each topic")
                .isLessThan((long) (factor * capacity * TIMEOUT_MILLIS / 1_000) + states.size());
        assertThat(startOfLastFailure).isLessThan(oneTimeoutAfterPeak);
        assertThat(otherFailures).isEmpty();
        assertThat(world.nodes.stream()
                        .mapToLong(node -> Shedding.on(node.link).calls())
                        .sum())
                .isEqualTo(shed);
        assertThat(world.nodes).allMatch(node -> Shedding.on(node.link).since(world.time) == null);
        assertThat(world.warnings).hasSize(3).allMatch(warning -> warning.startsWith("The node sheds load"));
    }

    @ParameterizedTest(name = "{1} {0} for {2} units a second, {3} ms away")
    @CsvSource({
        "READS, 1580, 400, 0",
        "READS, 30000, 8000, 30",
        "READS, 30000, 100000, 300",
        "PUTS, 30000, 9500, 0",
        "PUTS, 1560, 400, 0",
        "LARGE_PUTS, 1000, 4000, 100",
        "LARGE_PUTS, 300, 1000, 100",
        "UPDATES_OF_STATES, 520, 400, 0"
    })
    @DisplayName("S42: a burst that needs less than 80 % of the timeout succeeds")
    @SlowTest
    void burstSucceeds(Work work, int calls, int unitsPerSecond, int distanceMillis) {
        SimulatedNode node = world.node("a");
        world.store.setCapacity(unitsPerSecond);
        node.link.setDistance(distanceMillis);

        IntStream.range(0, calls).forEach(i -> call(work, node, () -> {}));
        world.run(2 * TIMEOUT_MILLIS);

        assertThat(succeeded).isEqualTo(calls);
        assertThat(world.warnings).isEmpty();
    }

    @Test
    @DisplayName("S43: a release does not wait behind other calls, nor behind an acquisition that does")
    void releaseGoesAhead() {
        SyncLocks locks = LockWorkload.locksOf(world, world.node("a"));
        LockGrant grant = acquire(locks, "held");
        offer(Work.UPDATES_OF_STATES, 10 * UNITS_PER_SECOND, 3);
        var unused = locks.tryLockAsync("held", Duration.ofMinutes(1));
        world.run(10);

        var release = grant.releaseAsync();
        offer(Work.UPDATES_OF_STATES, 10 * UNITS_PER_SECOND, 2);

        assertThat(release).isDone();
        assertThat(world.store.journal("lock:held").after(grant.token().version()))
                .anyMatch(change -> change.cause() == Change.Cause.DELETE);
    }

    @Test
    @DisplayName("S42: a flood of calls to one topic leaves room for the other topics")
    @SlowTest
    void quietTopicIsNotShed() {
        List<CompletableFuture<?>> quiet = new ArrayList<>();
        for (int second = 0; second < 15; second++) {
            quiet.add(world.node("a").service.sendAsync(TEXTS, "text " + second));
            offer(Work.READS, 5 * UNITS_PER_SECOND, 1);
        }
        world.run(TIMEOUT_MILLIS);

        assertThat(shed).isPositive();
        assertThat(quiet).allSatisfy(call -> assertThat(call).isCompleted());
    }

    @Test
    @DisplayName("S42: a burst succeeds on a distant store whose requests take one or two round trips")
    void burstOfSlowerRequestsSucceeds() {
        SimulatedNode node = world.node("a");
        world.store.setCapacity(100_000);
        node.link.setDistance(200);
        call(Work.READS, node, () -> {});
        node.link.setDistance(400);

        IntStream.range(0, 10_000).forEach(i -> call(Work.READS, node, () -> {}));
        world.run(2 * TIMEOUT_MILLIS);

        assertThat(succeeded).isEqualTo(10_001);
    }

    @ParameterizedTest(name = "{0} at {1} times the capacity")
    @CsvSource({"READS_AND_UPDATES, 10", "UPDATES_OF_MAP, 2", "UPDATES_OF_STATES, 10", "LARGE_PUTS, 2"})
    @FullBuildTest
    void keepsThroughputAndLeasesAtTheOtherLoad(Work work, int factor) {
        keepsThroughputAndLeases(work, factor);
    }

    @ParameterizedTest(name = "at {0} times the capacity, with leases of {1} s")
    @CsvSource({"10, 15", "2, 3"})
    @FullBuildTest
    void holdersOfLocksMakeProgressAtTheOtherLoad(int factor, int leaseSeconds) {
        holdersOfLocksMakeProgress(factor, leaseSeconds);
    }

    @ParameterizedTest(name = "at {0} times the capacity, with leases of {1} s")
    @CsvSource({"2, 15", "10, 3"})
    @DisplayName(
            "S42: a flood of acquisitions leaves room for the work of the holders, and does not shorten their leases")
    @SlowTest
    void holdersOfLocksMakeProgress(int factor, int leaseSeconds) {
        lockOptions = lockOptions.withLease(Duration.ofSeconds(leaseSeconds));
        double capacity = measureCapacity(Work.UPDATES_UNDER_LOCKS);

        offer(Work.UPDATES_UNDER_LOCKS, factor * capacity, PEAK_SECONDS);

        assertThat(succeeded / capacity / PEAK_SECONDS)
                .as("share of the capacity")
                .isGreaterThan(0.8);
        assertThat(lostLocks).isZero();
    }

    @Test
    @DisplayName("S42: values that the store cannot take in time do not fill the heap")
    @SlowTest
    void waitingValuesAreBounded() {
        world.nodes.forEach(
                node -> RecipeMap.of(map(node, "map")).context().memoryBudget().setViewLimit(6_000_000));

        offer(Work.LARGE_PUTS, 600, 10);

        assertThat(world.nodes)
                .allSatisfy(node ->
                        assertThat(node.service.status().pendingUpdates()).isBetween(100L, 201L));
        assertThat(succeeded).isGreaterThan(250);
        assertThat(otherFailures).isEmpty();
    }

    @Test
    @DisplayName(
            "S33: the writes that an overloaded node does not shed keep their order, and the others have no effect")
    @SlowTest
    void writesKeepTheirOrder() {
        SyncMap<Long> map = map(world.node("a"), "ordered");
        List<Long> stored = new ArrayList<>();
        world.store
                .journal("ordered")
                .observe(change ->
                        stored.add(Objects.requireNonNull(change.payload()).integer()));
        List<CompletableFuture<Long>> writes = new ArrayList<>();
        for (long i = 0; i < 10_000; i++) {
            long number = i;
            world.node("a").process.after(2 * i, () -> {
                CompletableFuture<?> write = number % 50 == 0
                        ? map.commitAsync(commit -> commit.put("last", number))
                        : map.putAsync("last", number);
                writes.add(write.thenApply(result -> number));
            });
        }

        offer(Work.READS, 5 * UNITS_PER_SECOND, 20);
        world.run(2 * TIMEOUT_MILLIS);

        List<Long> acknowledged = writes.stream()
                .filter(write -> !write.isCompletedExceptionally())
                .map(write -> write.getNow(-1L))
                .toList();
        assertThat(stored).hasSizeBetween(100, 5_000).isSorted().isEqualTo(acknowledged);
    }

    @Test
    @DisplayName("S42: acquisitions that the store cannot take in time do not fill the heap")
    @SlowTest
    void waitingAcquisitionsAreBounded() {
        world.nodes.forEach(
                node -> RecipeMap.of(map(node, "map")).context().memoryBudget().setViewLimit(3_000_000));

        offer(Work.UPDATES_UNDER_LOCKS, 1_500, 10);

        assertThat(world.nodes)
                .allSatisfy(node ->
                        assertThat(node.service.status().pendingUpdates()).isBetween(100L, 400L));
        assertThat(succeeded).isGreaterThan(500);
    }

    @Test
    @DisplayName("S42: an acquisition that is given up while it waits is never sent")
    void abandonedAcquisitionIsNotSent() {
        SyncLocks locks = LockWorkload.locksOf(world, world.node("a"));
        IntStream.range(0, 200).forEach(i -> call(Work.READS, world.node("a"), () -> {}));

        locks.tryLockAsync("abandoned", Duration.ZERO).cancel(false);
        world.run(TIMEOUT_MILLIS);

        assertThat(world.store.journal("lock:abandoned").after(Version.ABSENT)).isEmpty();
        assertThat(acquire(locks, "abandoned").isValid()).isTrue();
    }

    @Test
    @DisplayName("S42: the first large commits of a sudden overload have a known outcome")
    void suddenOverloadLeavesNoOutcomeUnknown() {
        world.store.setCapacity(200);

        offer(Work.READS_AND_UPDATES, 4_000, 2);
        world.run(2 * TIMEOUT_MILLIS);

        assertThat(written).isPositive();
        assertThat(unknown).isZero();
    }

    @Test
    void onePauseOfTheStoreShedsNothing() {
        world.store.setCapacity(100_000);
        offer(Work.READS_AND_UPDATES, 1_000, 1);

        world.store.enqueue(400_000, () -> {});
        offer(Work.READS_AND_UPDATES, 1_000, 6);
        world.run(TIMEOUT_MILLIS);

        assertThat(succeeded).isEqualTo(7_000);
    }

    @Test
    @SlowTest
    void outageIsNoOverload() {
        world.store.setCapacity(100_000);
        offer(Work.READS_AND_UPDATES, 300, 1);

        world.store.restart(7_000);
        offer(Work.READS_AND_UPDATES, 300, 15);

        assertThat(otherFailures).isNotEmpty();
        assertThat(shed).isZero();
    }

    private LockGrant acquire(SyncLocks locks, String name) {
        var grant = locks.tryLockAsync(name, Duration.ZERO);
        world.runUntil(grant::isDone, TIMEOUT_MILLIS);
        return grant.join().orElseThrow();
    }

    /** Returns the calls a second of callers that await each outcome, once their caches are as outdated as in a long run. */
    private double measureCapacity(Work work) {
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

    private void callUntil(Work work, SimulatedNode node, long end) {
        if (world.now() < end) {
            call(work, node, () -> callUntil(work, node, end));
        }
    }

    private void offer(Work work, double callsPerSecond, long seconds) {
        int calls = 0;
        for (int millis = 10; millis <= seconds * 1_000; millis += 10) {
            for (; calls < callsPerSecond * millis / 1_000; calls++) {
                call(work, world.nodes.get(calls % 3), () -> {});
            }
            world.run(10);
        }
    }

    private void call(Work work, SimulatedNode node, Runnable then) {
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

    private CompletableFuture<?> updateUnderLock(SimulatedNode node, String key) {
        return locksByNode
                .computeIfAbsent(node, absent -> LockWorkload.locksOf(world, node, lockOptions))
                .tryLockAsync("order" + world.random.nextLong(), Duration.ofSeconds(10))
                .thenApply(Optional::orElseThrow)
                .thenCompose(grant -> map(node, "map")
                        .updateAsync(key, count -> count + 1)
                        .whenComplete((result, failure) -> {
                            lostLocks += grant.isValid() ? 0 : 1;
                            var unused = grant.releaseAsync();
                        }));
    }

    private SyncMap<Long> map(SimulatedNode node, String topic) {
        return states.computeIfAbsent(node + topic, absent -> node.service.map(NUMBERS.withName(topic)));
    }
}
