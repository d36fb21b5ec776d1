package io.distsync.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls that end before the store has answered. */
@Timeout(60)
class LockTimeoutTest extends InterceptedLocks<LockCommitsTest.SlowStore> {

    LockTimeoutTest() {
        super(LockCommitsTest.SlowStore::new, Duration.ofMillis(500));
    }

    @Test
    @DisplayName("L14: a silent store ends a call that does not wait, and a place that it grants later is given up")
    void silentStoreEndsACallThatDoesNotWaitAndAPlaceThatItGrantsLaterIsGivenUp() {
        between.holdBack();
        assertThat(locks.tryLockAsync("x", Duration.ZERO))
                .failsWithin(LONG)
                .withThrowableThat()
                .withCauseInstanceOf(OutcomeUnknownException.class);

        between.answer();
        eventually()
                .until(() -> otherLocks.tryLock("x", Duration.ZERO), Optional::isPresent)
                .orElseThrow()
                .close();
        assertThat(queue()).isEmpty();
    }

    @Test
    @DisplayName("L7: a lock that is granted after its caller was interrupted is given back")
    void lockThatIsGrantedAfterItsCallerWasInterruptedIsGivenBack() throws Exception {
        between.holdBack();
        AtomicReference<Throwable> failure = new AtomicReference<>();
        Thread caller = new Thread(() -> {
            try {
                locks.tryLock("x", Duration.ZERO);
            } catch (RuntimeException e) {
                failure.set(e);
            }
        });
        caller.start();
        eventually().until(() -> between.sent().size() == 1);
        caller.interrupt();
        caller.join(LONG.toMillis());
        assertThat(failure.get()).isInstanceOf(NotAppliedException.class).hasMessageContaining("interrupted");

        between.answer();
        eventually().until(() -> queue().isEmpty());
    }
}
