package io.distsync.lock;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.NothingLeftBehind;
import io.distsync.SyncService;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Lease;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.semaphore.Permit;
import io.distsync.semaphore.SyncSemaphore;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.testsupport.tier.SlowTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Verifies that a release does not wake the whole queue. Each wake-up causes a read and a renewal, so the number of
 * store calls measures the wake-ups. The leases outlast the test, so timers cause no calls.
 */
@Timeout(120)
@SlowTest
class LockWakeUpsTest {

    private static final Duration LONG = Duration.ofHours(1);
    private static final LockOptions OPTIONS = LockOptions.defaults().withLease(Duration.ofDays(1));

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final CountingBackend counting = new CountingBackend(store);
    private final SyncService service = SyncService.using(counting);
    private final SyncService other = SyncService.using(counting);

    @AfterEach
    void close() {
        service.close();
        other.close();
        store.close();
    }

    @Test
    void wakeUpsOfOneReleaseDoNotDependOnTheNumberOfWaiters() {
        double few = callsPerRelease(20);
        double many = callsPerRelease(1_000);
        assertThat(few).as("store calls per release with 20 waiters").isBetween(1.0, 3.0);
        assertThat(many).as("store calls per release with 1,000 waiters").isBetween(1.0, 3.0);
    }

    /** The waiters alternate between two nodes, which prevents local hand-offs. */
    private double callsPerRelease(int waiters) {
        try (SyncLocks here = SyncLocks.using(service);
                SyncLocks there = SyncLocks.using(other)) {
            List<Integer> order = new ArrayList<>();
            CompletableFuture<?>[] all = new CompletableFuture<?>[waiters];
            LockGrant first = here.tryLock("x", LONG, OPTIONS).orElseThrow();
            for (int i = 0; i < waiters; i++) {
                int number = i;
                all[i] = (i % 2 == 0 ? there : here)
                        .tryLockAsync("x", LONG, OPTIONS)
                        .thenCompose(grant -> {
                            order.add(number); // guarded by the lock
                            return grant.orElseThrow().releaseAsync();
                        });
            }
            int before = counting.calls();
            first.close();
            CompletableFuture.allOf(all)
                    .orTimeout(BOUND.toSeconds(), TimeUnit.SECONDS)
                    .join();
            assertThat(order).isSorted().hasSize(waiters);
            return (counting.calls() - before) / (double) waiters;
        }
    }

    @Test
    void wakeUpsOfOnePermitDoNotDependOnTheNumberOfWaiters() {
        try (SyncSemaphores semaphores =
                SyncSemaphores.builder(service).lease(Duration.ofDays(1)).build()) {
            SyncSemaphore semaphore = semaphores.semaphore("x", 2);
            Permit first = semaphore.tryAcquire(2, LONG).orElseThrow();
            CompletableFuture<?>[] all = new CompletableFuture<?>[1_000];
            for (int i = 0; i < all.length; i++) {
                all[i] = semaphore
                        .tryAcquireAsync(1, LONG)
                        .thenCompose(permit -> permit.orElseThrow().releaseAsync());
            }
            int before = counting.calls();
            first.close();
            CompletableFuture.allOf(all)
                    .orTimeout(BOUND.toSeconds(), TimeUnit.SECONDS)
                    .join();
            assertThat((counting.calls() - before) / (double) all.length)
                    .as("store calls per permit, two per wake-up")
                    .isBetween(1.0, 6.0);
        }
    }

    /** Counts reads and renewals. */
    private static final class CountingBackend extends ForwardingSyncBackend {

        private final AtomicInteger calls = new AtomicInteger();

        CountingBackend(SyncBackend store) {
            super(store);
        }

        int calls() {
            return calls.get();
        }

        @Override
        public CompletionStage<Page> read(String topic, Selection selection) {
            calls.incrementAndGet();
            return super.read(topic, selection);
        }

        @Override
        public CompletionStage<List<Lease>> keepAlive(Collection<Lease> leases) {
            calls.incrementAndGet();
            return super.keepAlive(leases);
        }
    }
}
