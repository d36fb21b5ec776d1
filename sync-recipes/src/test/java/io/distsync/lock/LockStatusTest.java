package io.distsync.lock;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.NothingLeftBehind;
import io.distsync.SyncService;
import io.distsync.lease.HoldMetrics;
import io.distsync.lease.HoldStatus;
import io.distsync.lease.LossReason;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the status report and the metrics of locks. */
@Timeout(60)
class LockStatusTest {

    /** Shorter than the default lease, so that an expiring lease cannot end a wait. */
    private static final Duration WITHIN_LEASE = Duration.ofSeconds(20);

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private final SyncService service = SyncService.local();
    private final RecordingMetrics recorded = new RecordingMetrics();
    private final SyncLocks locks = SyncLocks.builder(service).metrics(recorded).build();

    @AfterEach
    void close() {
        locks.close();
        service.close();
    }

    @Test
    void requestWithoutOptionsUsesTheDefaults() {
        Duration lease = Duration.ofSeconds(3);
        try (SyncLocks shortLeased = SyncLocks.builder(service)
                .defaults(LockOptions.defaults().withLease(lease))
                .build()) {
            try (LockGrant a = shortLeased.tryLock("a", WITHIN_LEASE).orElseThrow();
                    LockGrant b =
                            shortLeased.tryLockAsync("b", WITHIN_LEASE).join().orElseThrow()) {
                assertThat(a.remaining()).isBetween(Duration.ZERO, lease);
                assertThat(b.remaining()).isBetween(Duration.ZERO, lease);
            }
        }
    }

    @Test
    void statusListsHoldersAndWaitersByName() {
        Instant before = Instant.now().minusSeconds(5);
        LockGrant b = locks.tryLock("b", WITHIN_LEASE).orElseThrow();
        LockGrant a = locks.tryLock("a", WITHIN_LEASE).orElseThrow();
        var waiting = locks.tryLockAsync("a", WITHIN_LEASE);

        List<HoldStatus> status = locks.status();
        assertThat(status).extracting(HoldStatus::name).containsExactly("a", "b");
        assertThat(status).extracting(HoldStatus::waiting).containsExactly(1, 0);
        assertThat(status.get(0).grants()).singleElement().satisfies(grant -> {
            assertThat(grant.token()).isEqualTo(a.token());
            assertThat(grant.remaining()).isBetween(Duration.ofSeconds(10), Duration.ofSeconds(30));
            assertThat(grant.since()).isAfter(before);
        });

        b.close();
        a.close();
        LockGrant next = waiting.join().orElseThrow();
        assertThat(locks.status()).singleElement().satisfies(it -> {
            assertThat(it.waiting()).isZero();
            assertThat(it.grants())
                    .extracting(HoldStatus.Grant::token)
                    .containsExactly(next.token())
                    .doesNotContain(a.token());
        });
        next.close();
        assertThat(locks.status()).isEmpty();
    }

    @Test
    void sharedHoldersAreListedOldestFirst() {
        LockOptions shared = LockOptions.defaults().shared();
        LockGrant first = locks.tryLock("a", WITHIN_LEASE, shared).orElseThrow();
        LockGrant second = locks.tryLock("a", WITHIN_LEASE, shared).orElseThrow();

        assertThat(locks.status().get(0).grants())
                .extracting(HoldStatus.Grant::token)
                .containsExactly(first.token(), second.token());
        first.close();
        second.close();
    }

    @Test
    void everyOutcomeIsRecorded() {
        LockGrant held = locks.tryLock("a", WITHIN_LEASE).orElseThrow();
        assertThat(locks.tryLock("a", Duration.ZERO)).isEmpty();
        CompletableFuture<Optional<LockGrant>> waiting = locks.tryLockAsync("a", WITHIN_LEASE);
        eventually()
                .atMost(WITHIN_LEASE)
                .untilAsserted(() -> assertThat(recorded.events).containsExactly("GRANTED", "BUSY"));

        held.close();
        waiting.join().orElseThrow().close();
        LockGrant inUse = locks.tryLock("b", WITHIN_LEASE).orElseThrow();
        var last = locks.tryLockAsync("b", WITHIN_LEASE);
        locks.close();

        eventually().atMost(WITHIN_LEASE).until(last::isCompletedExceptionally);
        inUse.close();
        eventually()
                .atMost(WITHIN_LEASE)
                .untilAsserted(() -> assertThat(recorded.events)
                        .containsExactlyInAnyOrder(
                                "GRANTED", "BUSY", "GRANTED", "GRANTED", "FAILED", "held", "held", "held"));
    }

    @Test
    void lossIsRecordedWithItsReason() {
        LockGrant held = locks.tryLock("a", WITHIN_LEASE, LockOptions.defaults().withMaximumHold(Duration.ofMillis(50)))
                .orElseThrow();

        eventually()
                .atMost(WITHIN_LEASE)
                .untilAsserted(
                        () -> assertThat(recorded.events).containsExactlyInAnyOrder("GRANTED", "MAXIMUM_HOLD", "held"));
        held.close();
    }

    private static final class RecordingMetrics implements HoldMetrics {

        private final List<String> events = new CopyOnWriteArrayList<>();

        @Override
        public void acquired(Outcome outcome, Duration waited) {
            events.add(outcome.name());
        }

        @Override
        public void held(Duration elapsed) {
            events.add("held");
        }

        @Override
        public void lost(LossReason reason) {
            events.add(reason.name());
        }
    }
}
