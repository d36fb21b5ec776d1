package io.distsync.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.counter.LeasedCounter;
import io.distsync.counter.SyncCounter;
import io.distsync.counter.SyncCounters;
import io.distsync.semaphore.Permit;
import io.distsync.semaphore.SyncSemaphore;
import io.distsync.semaphore.SyncSemaphores;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs the examples in docs/recipes/semaphores-and-counters.md. */
class CounterExamplesTest {

    private final ExampleCluster cluster = new ExampleCluster();
    private final SyncService service = cluster.node();
    private final List<String> exportedOrders = new ArrayList<>();

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void incrementReturnsTheNewSum() {
        SyncCounters counters = SyncCounters.using(service);
        SyncCounter orders = counters.counter("orders");
        long number = orders.increment();

        assertThat(number).isEqualTo(1);
        assertThat(cluster.node(SyncCounters::using).counter("orders").increment())
                .isEqualTo(2);
        counters.close();
    }

    @Test
    void putOnItsTopicResetsACounter() {
        try (SyncCounters counters = SyncCounters.using(service)) {
            counters.counter("orders").add(7);

            try (DistributedSync<Long> orders = service.sync(Topic.of("counter:orders", Long.class))) {
                orders.put(0L);
            }

            assertThat(counters.counter("orders").increment()).isEqualTo(1);
        }
    }

    @Test
    void leasedCounterAddsTheSharesOfAllNodes() {
        cluster.node(SyncCounters::using).leased("jobs").add("printer-1", 2);
        LeasedCounter witness = cluster.node(SyncCounters::using).leased("jobs");
        eventually().until(() -> witness.total() == 2);
        SyncCounters counters = SyncCounters.using(service);

        LeasedCounter jobs = counters.leased("jobs");
        jobs.add("printer-1", 1);
        long clusterTotal = jobs.total("printer-1");
        jobs.add("printer-1", -1);

        assertThat(clusterTotal).isEqualTo(3);
        assertThat(jobs.total("printer-1")).isEqualTo(2);
        counters.close();
    }

    @Test
    void semaphoreGrantsPermitsAndCanBeResized() {
        SyncSemaphores semaphores = SyncSemaphores.using(service);
        SyncSemaphore exports = semaphores.semaphore("exports", 4);
        String exported = exports.withPermit(Duration.ofSeconds(10), permit -> export("42"));

        Optional<Permit> two = exports.tryAcquire(2, Duration.ZERO);
        two.ifPresent(permit -> {
            try (permit) {
                export("43");
            }
        });

        exports.resize(8);

        assertThat(exported).isEqualTo("42");
        assertThat(exportedOrders).containsExactly("42", "43");
        assertThat(cluster.node(SyncSemaphores::using).semaphore("exports", 4).availablePermits())
                .isEqualTo(8);
        semaphores.close();
    }

    private String export(String order) {
        exportedOrders.add(order);
        return order;
    }
}
