package io.distsync.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.Topic;
import io.distsync.TopicOwner;
import io.distsync.TopicOwner.Trait;
import io.distsync.internal.service.OwnerDeclarations;
import io.distsync.lock.LockOptions;
import io.distsync.lock.LockWorkload;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks what a node with too many calls still gets done in time. */
class PriorityTest {

    private final Simulation world = new Simulation(1);
    private final SimulatedNode node = world.start("a", started -> {});

    @AfterEach
    void close() {
        world.close();
    }

    @ParameterizedTest
    @CsvSource({"election:, 1", "registry:, 1", "lock:, 1", "priority-test:, 1", "readmodel:, 0", "events:, 0"})
    void onlyCoordinationWritesPastAFullWindow(String prefix, int sentAtOnce) {
        TopicOwner.declare("priority-test:", Trait.UNTRACED);
        assertThat(OwnerDeclarations.ownerOf(prefix + "a")).contains(prefix);
        new Traffic(world, node.service, 1, 10).burst(100);
        int before = node.link.calls();

        var unused = node.service.sendAsync(Topic.of(prefix + "a", String.class), "value");

        assertThat(node.link.calls() - before).isEqualTo(sentAtOnce);
    }

    @ParameterizedTest(name = "a lease of {0} s, {1} ms away, at a capacity of 1/{2} of the traffic")
    @CsvSource({"1, 0, 2", "3, 0, 5", "3, 100, 2", "15, 0, 20", "15, 100, 10", "15, 400, 5"})
    @DisplayName("S43: a node keeps its lease if the store suddenly slows down")
    void leaseOutlastsASlowdown(int leaseSeconds, int distanceMillis, int factor) {
        node.link.setDistance(distanceMillis);
        Traffic traffic = new Traffic(world, node.service, 5, 5_000);
        var grant = LockWorkload.locksOf(
                        world, node, LockOptions.defaults().withLease(Duration.ofSeconds(leaseSeconds)))
                .tryLockAsync("held", Duration.ZERO);
        traffic.flow(50, 3_000);

        world.store.setCapacity(50 * 6 / factor);
        traffic.flow(50, 20_000);

        assertThat(grant.join().orElseThrow().isValid()).isTrue();
        assertThat(traffic.failures()).isNotEmpty();
    }
}
