package io.distsync.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests changes of the maximum hold while a lock is held. The lease is long enough to need no renewal. */
@Timeout(60)
class MaximumHoldTest {

    private static final LockOptions OPTIONS = LockOptions.defaults().withLease(Duration.ofHours(1));

    private final VirtualTime time = new VirtualTime();
    private final LocalSyncBackend store =
            LocalSyncBackend.builder().time(time).scheduler(time).build();
    private final SyncService service = SyncService.using(store);
    private final SyncLocks locks =
            SyncLocks.builder(service).time(time).scheduler(time).build();

    @AfterEach
    void close() {
        locks.close();
        service.close();
        store.close();
    }

    private LockGrant acquire(LockOptions options) {
        return locks.tryLock("x", Duration.ZERO, options).orElseThrow();
    }

    private static Duration minutes(int count) {
        return Duration.ofMinutes(count);
    }

    @Test
    void newLimitReplacesTheConfiguredLimit() {
        LockGrant grant = acquire(OPTIONS.withMaximumHold(minutes(3)));
        time.advance(minutes(2));
        grant.limitHold(minutes(3));
        time.advance(minutes(2));
        assertThat(grant.isValid()).isTrue();
        time.advance(minutes(1));
        assertThat(grant.isValid()).isFalse();
        assertThatThrownBy(() -> grant.limitHold(minutes(3)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("lock 'x' is not held any more");
    }

    @Test
    void unlimitedHoldCanBeLimited() {
        LockGrant grant = acquire(OPTIONS);
        grant.limitHold(minutes(1));
        time.advance(minutes(1));
        assertThat(grant.isValid()).isFalse();
    }

    @Test
    void invalidLimitChangesNothing() {
        LockGrant grant = acquire(OPTIONS);
        assertThatThrownBy(() -> grant.limitHold(Duration.ZERO))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("the maximum hold must be positive");
        time.advance(minutes(1));
        assertThat(grant.isValid()).isTrue();
    }
}
