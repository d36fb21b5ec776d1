package io.distsync.lock;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.testsupport.tier.SlowTest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests calls that end before the store replies. */
@Timeout(60)
@SlowTest
class LockTimeoutTest extends InterceptedLocks<LockCommitsTest.PausableStore> {

    LockTimeoutTest() {
        super(LockCommitsTest.PausableStore::new, Duration.ofMillis(500));
    }

    @Test
    @DisplayName("L14: a zero-wait call fails without a reply, and an entry that is written later is deleted")
    void entryWrittenAfterTheTimeoutIsDeleted() {
        interceptor.pause();
        assertThat(locks.tryLockAsync("x", Duration.ZERO))
                .failsWithin(WITHIN_LEASE)
                .withThrowableThat()
                .withCauseInstanceOf(OutcomeUnknownException.class);

        interceptor.resume();
        eventually()
                .atMost(WITHIN_LEASE)
                .until(() -> otherLocks.tryLock("x", Duration.ZERO), Optional::isPresent)
                .orElseThrow()
                .close();
        assertThat(queue()).isEmpty();
    }

    @Test
    @DisplayName("L7: a lock that is granted after its caller was interrupted is released")
    void entryWrittenAfterAnInterruptIsDeleted() throws Exception {
        interceptor.pause();
        AtomicReference<Throwable> failure = new AtomicReference<>();
        Thread caller = new Thread(() -> {
            try {
                locks.tryLock("x", Duration.ZERO);
            } catch (RuntimeException e) {
                failure.set(e);
            }
        });
        caller.start();
        eventually().until(() -> interceptor.sent().size() == 1);
        caller.interrupt();
        caller.join(WITHIN_LEASE.toMillis());
        assertThat(failure.get()).isInstanceOf(NotAppliedException.class).hasMessageContaining("interrupted");

        interceptor.resume();
        eventually().atMost(WITHIN_LEASE).until(() -> queue().isEmpty());
    }
}
