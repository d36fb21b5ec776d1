package io.distsync.boot.autoconfigure.lock;

import io.distsync.internal.recipe.lease.LeaseKeeper;
import io.distsync.lock.LockGrant;
import io.distsync.lock.LockOptions;
import io.distsync.lock.SyncLocks;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * A ShedLock provider backed by {@link SyncLocks}. Each lock has a renewed lease, so the lock of a crashed node can
 * expire before {@code lockAtMostFor}. A live node releases the lock when {@code lockAtMostFor} elapses. {@code
 * lockAtLeastFor} applies even after the node stops.
 */
final class SyncLockProvider implements ExtensibleLockProvider, AutoCloseable {

    /* Threads. The scheduler thread releases locks after lockAtMostFor. Otherwise, only the holder uses a lock. */

    private static final String PREFIX = "shedlock:";

    private final SyncLocks locks;
    private final MinimumHold minimumHold;
    private final LockLifecycle lifecycle;
    private final Duration lease;
    private final Scheduler scheduler = Scheduler.threaded("distsync-shedlock");

    /** @param lease the time after which the lock of a crashed node expires, capped at {@code lockAtMostFor} */
    SyncLockProvider(SyncLocks locks, MinimumHold minimumHold, LockLifecycle lifecycle, Duration lease) {
        this.locks = locks;
        this.minimumHold = minimumHold;
        this.lifecycle = lifecycle;
        this.lease = lease;
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        String name = PREFIX + configuration.getName();
        return locks.tryLock(name, Duration.ZERO, options(configuration))
                .flatMap(granted -> minimumHold.begin(granted, configuration.getLockAtLeastFor()))
                .map(granted -> new AcquiredLock(configuration, granted, lifecycle.awaitAtShutdown(granted)));
    }

    private LockOptions options(LockConfiguration configuration) {
        Duration atMostFor = configuration.getLockAtMostFor();
        Duration cappedLease = atMostFor.compareTo(lease) < 0 ? atMostFor : lease;
        return LockOptions.defaults()
                .withLease(
                        cappedLease.compareTo(LeaseKeeper.SHORTEST_LEASE) < 0
                                ? LeaseKeeper.SHORTEST_LEASE
                                : cappedLease);
    }

    @Override
    public void close() {
        scheduler.close();
    }

    private final class AcquiredLock extends AbstractSimpleLock {

        private final LockGrant grant;
        private final CompletableFuture<Void> ended;
        private final Scheduler.Cancellable releaseTimer;

        AcquiredLock(LockConfiguration configuration, LockGrant grant, CompletableFuture<Void> ended) {
            super(configuration);
            this.grant = grant;
            this.ended = ended;
            this.releaseTimer = scheduler.schedule(
                    () -> {
                        var unused = grant.releaseAsync().thenRun(() -> ended.complete(null));
                    },
                    configuration.getLockAtMostFor());
        }

        @Override
        protected void doUnlock() {
            releaseTimer.cancel();
            grant.close();
            ended.complete(null);
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
            if (!grant.isValid()) {
                return Optional.empty();
            }
            minimumHold.renew(grant.name(), extended.getLockAtLeastFor()); // On failure, the old timer stays.
            releaseTimer.cancel();
            return grant.isValid() ? Optional.of(new AcquiredLock(extended, grant, ended)) : Optional.empty();
        }
    }
}
