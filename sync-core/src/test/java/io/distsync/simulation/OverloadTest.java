package io.distsync.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.internal.service.RecipeMap;
import io.distsync.testsupport.tier.SlowTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which calls an overloaded node completes, and which it sheds. */
class OverloadTest extends OverloadTestBase {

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
    @DisplayName("S65: a flood of calls to one topic leaves room for the other topics")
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

    @Test
    @DisplayName("S66: values that the store cannot take in time do not fill the heap")
    @SlowTest
    void waitingValuesAreBounded() {
        world.nodes.forEach(
                node -> RecipeMap.of(map(node, "map")).context().memoryBudget().setViewLimit(6_000_000));

        offer(Work.LARGE_PUTS, 600, 10);

        assertThat(world.nodes)
                .allSatisfy(node ->
                        assertThat(node.service.status().pendingUpdates()).isBetween(100L, 230L));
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
        assertThat(stored).hasSizeBetween(100, 9_000).isSorted().isEqualTo(acknowledged);
    }

    @Test
    @DisplayName("S65: the first large commits of a sudden overload have a known outcome")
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
}
