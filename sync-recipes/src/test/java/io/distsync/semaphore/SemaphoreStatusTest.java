package io.distsync.semaphore;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.lease.HoldMetrics;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class SemaphoreStatusTest {

    /** Shorter than the default lease, so that an expiring lease cannot end a wait. */
    private static final Duration WITHIN_LEASE = Duration.ofSeconds(20);

    @Test
    void holdersAndWaitersAppearInStatusAndMetrics() {
        List<HoldMetrics.Outcome> outcomes = new CopyOnWriteArrayList<>();
        HoldMetrics metrics = new HoldMetrics() {
            @Override
            public void acquired(Outcome outcome, Duration waited) {
                outcomes.add(outcome);
            }
        };
        try (SyncService service = SyncService.local();
                SyncSemaphores semaphores =
                        SyncSemaphores.builder(service).metrics(metrics).build()) {
            SyncSemaphore exports = semaphores.semaphore("exports", 1);
            assertThat(semaphores.status()).isEmpty();
            Permit held = exports.tryAcquire(WITHIN_LEASE).orElseThrow();
            var waiting = exports.tryAcquireAsync(WITHIN_LEASE);

            assertThat(semaphores.status()).singleElement().satisfies(status -> {
                assertThat(status.name()).isEqualTo("exports");
                assertThat(status.grants()).hasSize(1);
                assertThat(status.waiting()).isEqualTo(1);
            });
            held.close();
            assertThat(waiting).succeedsWithin(WITHIN_LEASE);
            waiting.toCompletableFuture().join().orElseThrow().close(); // an open permit keeps its threads running
            assertThat(outcomes).containsOnly(HoldMetrics.Outcome.GRANTED).isNotEmpty();
        }
    }
}
