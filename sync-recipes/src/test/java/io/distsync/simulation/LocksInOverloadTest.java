package io.distsync.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Change;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that an overloaded node keeps and releases its locks. */
@FullBuildTest
class LocksInOverloadTest extends OverloadTestBase {

    private final Map<SimulatedNode, SyncLocks> locksByNode = new HashMap<>();
    private LockOptions lockOptions = LockOptions.defaults();
    private int lostLocks;

    @ParameterizedTest(name = "{0} at {1} times the capacity")
    @CsvSource({"READS_AND_UPDATES, 2", "UPDATES_OF_MAP, 10", "UPDATES_OF_STATES, 2", "LARGE_PUTS, 10"})
    @DisplayName("S65: an overloaded node keeps its throughput and its leases, and recovers within one timeout")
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

    @ParameterizedTest(name = "{0} at {1} times the capacity")
    @CsvSource({"READS_AND_UPDATES, 10", "UPDATES_OF_MAP, 2", "UPDATES_OF_STATES, 10", "LARGE_PUTS, 2"})
    void keepsThroughputAndLeasesAtTheOtherLoad(Work work, int factor) {
        keepsThroughputAndLeases(work, factor);
    }

    @ParameterizedTest(name = "at {0} times the capacity, with leases of {1} s")
    @CsvSource({"10, 15", "2, 3", "2, 2"})
    void holdersOfLocksMakeProgressAtTheOtherLoad(int factor, int leaseSeconds) {
        holdersOfLocksMakeProgress(factor, leaseSeconds);
    }

    @ParameterizedTest(name = "at {0} times the capacity, with leases of {1} s")
    @CsvSource({"2, 15", "10, 3"})
    @DisplayName(
            "S65: a flood of acquisitions leaves room for the work of the holders, and does not shorten their leases")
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
    @DisplayName("S66: acquisitions that the store cannot take in time do not fill the heap")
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
    @DisplayName("S65: an acquisition that is given up while it waits is never sent")
    void abandonedAcquisitionIsNotSent() {
        SyncLocks locks = LockWorkload.locksOf(world, world.node("a"));
        IntStream.range(0, 200).forEach(i -> call(Work.READS, world.node("a"), () -> {}));

        locks.tryLockAsync("abandoned", Duration.ZERO).cancel(false);
        world.run(TIMEOUT_MILLIS);

        assertThat(world.store.journal("lock:abandoned").after(Version.ABSENT)).isEmpty();
        assertThat(acquire(locks, "abandoned").isValid()).isTrue();
    }

    private LockGrant acquire(SyncLocks locks, String name) {
        var grant = locks.tryLockAsync(name, Duration.ZERO);
        world.runUntil(grant::isDone, TIMEOUT_MILLIS);
        return grant.join().orElseThrow();
    }

    @Override
    CompletableFuture<?> updateUnderLock(SimulatedNode node, String key) {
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
}
