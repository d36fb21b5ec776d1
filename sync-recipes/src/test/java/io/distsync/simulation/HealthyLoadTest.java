package io.distsync.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.lock.LockOptions;
import io.distsync.lock.LockWorkload;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.SlowTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Gives a node slow replies that do not stem from its load, in virtual time. {@link WindowReferenceTest} generates more of them. */
@SlowTest
@FullBuildTest
class HealthyLoadTest {

    private final Simulation world = new Simulation(1);
    private final SimulatedNode node = world.start("a", started -> {});

    @AfterEach
    void close() {
        world.close();
    }

    @ParameterizedTest(name = "one of {0} servers, {1} calls a second")
    @CsvSource({"3, 60", "2, 20"})
    @DisplayName("S42: a hung server fails no call to the other servers")
    void hungServerSparesTheOthers(int servers, int callsPerSecond) {
        Traffic traffic = new Traffic(world, node.service, 200, 10_000);
        SyncLocks locks = LockWorkload.locksOf(world, node, LockOptions.defaults());
        Predicate<String> hangs = topic -> topic.hashCode() % servers == 0;
        List<CompletableFuture<Boolean>> grants = new ArrayList<>();

        node.link.setDistance(5); // Most replies of a real store take several times as long as its fastest.
        node.link.stall(hangs, 60_000);
        for (int i = 0; i < 15; i++) {
            traffic.flow(callsPerSecond, 1_000);
            var grant = locks.tryLockAsync("order" + i, Duration.ZERO);
            if (!hangs.test("lock:order" + i)) {
                grants.add(grant.thenApply(Optional::isPresent));
            }
        }

        assertThat(traffic.outcomes())
                .filteredOn(call -> !hangs.test(call.topic()))
                .isNotEmpty()
                .allMatch(call -> call.failure() == null && call.millis() < 1_500);
        assertThat(grants).isNotEmpty().allSatisfy(grant -> assertThat(grant).isCompletedWithValue(true));
        assertThat(world.warnings).isEmpty();
    }

    @ParameterizedTest(name = "from {0} to {1} ms, with a lease of {2} s")
    @CsvSource({"0, 400, 3", "0, 400, 15", "100, 400, 15", "0, 1000, 15", "100, 1000, 15"})
    @DisplayName("S42: a longer round trip fails no call")
    void longerRoundTripIsNoOverload(int before, int after, int leaseSeconds) {
        node.link.setDistance(before);
        Traffic traffic = new Traffic(world, node.service, 200, 10_000);
        var grant = LockWorkload.locksOf(
                        world, node, LockOptions.defaults().withLease(Duration.ofSeconds(leaseSeconds)))
                .tryLockAsync("held", Duration.ZERO);
        traffic.flow(60, 2_000);

        node.link.setDistance(after);
        traffic.flow(60, 15_000);

        assertThat(traffic.failures()).isEmpty();
        assertThat(grant.join().orElseThrow().isValid()).isTrue();
    }

    @ParameterizedTest(name = "within {0} s, with a timeout of {1} ms")
    @CsvSource({"1, 5000", "10, 5000", "4, 1500", "7, 1500", "20, 1500"})
    @DisplayName("S42: a round trip that rises gradually fails no call")
    void gradualRiseIsNoOverload(int seconds, int timeoutMillis) {
        world.timeout = Duration.ofMillis(timeoutMillis);
        SimulatedNode moving = world.start("b", started -> {});
        Traffic traffic = new Traffic(world, moving.service, 200, 10_000);
        for (int millis = 0; millis <= 400; millis += 4) {
            int distance = millis;
            world.after(seconds * 1_000L * distance / 400, () -> moving.link.setDistance(distance));
        }

        traffic.flow(60, seconds * 1_000L + 15_000);

        assertThat(traffic.failures()).isEmpty();
    }

    @Test
    @DisplayName("S42: a burst of an idle node succeeds within a timeout of less than three round trips")
    void burstAfterIdleTimeSucceeds() {
        world.timeout = Duration.ofMillis(800);
        SimulatedNode impatient = world.start("b", started -> started.link.setDistance(300));
        Traffic traffic = new Traffic(world, impatient.service, 1, 20_000);
        world.run(60_000);

        traffic.burst(50);

        assertThat(traffic.failures()).isEmpty();
    }

    @ParameterizedTest(name = "{0} topics, {1} % writes")
    @CsvSource({"1, 50", "200, 50", "200, 100"})
    @DisplayName("S42: commits that wait for a silent broker fail no call")
    void silentBrokerIsNoOverload(int topics, int writePercent) {
        Traffic traffic = new Traffic(world, node.service, topics, 10_000);
        traffic.setWritePercent(writePercent);

        node.link.setCommitDelay(1_000);
        traffic.flow(3_000.0 / writePercent, 15_000);

        assertThat(traffic.failures()).isEmpty();
    }

    @ParameterizedTest(name = "{0} ms away before the overload, and {1} ms after it")
    @CsvSource({"400, 400", "1000, 1000", "0, 400", "0, 1000"})
    @DisplayName("S42: a node recovers from an overload on a slow link")
    void overloadEndsOnASlowLink(int before, int after) {
        node.link.setDistance(before);
        Traffic traffic = new Traffic(world, node.service, 20, 10_000);
        world.store.setCapacity(1_500);
        traffic.flow(500, 8_000);

        node.link.setDistance(after);
        traffic.flow(60, 40_000);

        assertThat(traffic.failures()).isNotEmpty().allMatch(call -> call.startMillis() < 28_000);
    }
}
