package io.distsync.boot.internal.lock;

import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.SyncException;
import io.distsync.internal.concurrent.TransactionWatch;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.CurrentRun;
import io.distsync.internal.recipe.lease.LeaseKeeper;
import io.distsync.internal.recipe.queue.HoldHandle;
import io.distsync.internal.recipe.queue.MinimumHoldMarkers.Marker;
import io.distsync.lease.LossReason;
import io.distsync.lock.LockGrant;
import io.distsync.lock.LockOptions;
import io.distsync.lock.SyncLocks;
import io.distsync.time.Scheduler;
import io.distsync.version.Limits;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A ShedLock provider backed by {@link SyncLocks}. A task holds a lock with a lease, and a marker that lasts for {@code lockAtMostFor}
 * even if its node stops or loses the store. The unlock shortens the marker to {@code lockAtLeastFor}.
 *
 * <p>In the run of a job, the marker lasts only for {@code lockAtLeastFor}, because another node must repeat a crashed run.
 */
final class SyncLockProvider implements ExtensibleLockProvider, AutoCloseable {

    /* Threads. Only the holder uses a lock. After a failed unlock, the scheduler's thread takes over its marker. */

    private static final Logger log = LoggerFactory.getLogger(SyncLockProvider.class);

    private static final String PREFIX = "shedlock:";
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final SyncLocks locks;
    private final MinimumHold minimumHold;
    private final LockLifecycle lifecycle;
    private final Duration lease;
    private final Scheduler scheduler = Scheduler.threaded("distsync-shedlock");

    /** @param lease the lease of a lock, capped at {@code lockAtMostFor} */
    SyncLockProvider(SyncLocks locks, MinimumHold minimumHold, LockLifecycle lifecycle, Duration lease) {
        this.locks = locks;
        this.minimumHold = minimumHold;
        this.lifecycle = lifecycle;
        this.lease = lease;
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        String name = PREFIX + configuration.getName();
        Duration atMostFor = atMostFor(configuration);
        Duration cappedLease =
                Collections.min(List.of(lease, Collections.max(List.of(atMostFor, LeaseKeeper.SHORTEST_LEASE))));
        LockOptions options = LockOptions.defaults().withLease(cappedLease).withMaximumHold(atMostFor);
        Marker marker = CurrentRun.get() == null ? minimumHold.marker(name) : null;
        return locks.tryLock(name, Duration.ZERO, options.releasedAtOnce())
                .flatMap(granted -> marker == null
                        ? minimumHold.begin(granted, configuration.getLockAtLeastFor())
                        : begin(granted, marker, configuration))
                .map(granted -> {
                    if (TransactionWatch.get().isInTransaction()) {
                        granted.keepForTransaction();
                    }
                    granted.onLost(reason -> {
                        if (marker == null || reason == LossReason.MAXIMUM_HOLD) {
                            HoldHandle.logLoss(
                                    log,
                                    "lock '" + Text.printable(name) + "'",
                                    "its task",
                                    "Raise "
                                            + (reason == LossReason.MAXIMUM_HOLD
                                                    ? "lockAtMostFor"
                                                    : "sync.lock.lease"));
                        }
                    });
                    return new AcquiredLock(configuration, granted, marker, lifecycle.awaitAtShutdown(granted));
                });
    }

    private Optional<LockGrant> begin(LockGrant granted, Marker marker, LockConfiguration configuration) {
        boolean begun = false;
        try {
            begun = marker.begin(atMostFor(configuration));
        } catch (OutcomeUnknownException e) {
            scheduler.schedule(() -> shorten(marker, Instant.MIN, configuration.getLockAtMostUntil()), RETRY_DELAY);
            throw e;
        } finally {
            if (!begun) {
                granted.close();
            }
        }
        return begun ? Optional.of(granted) : Optional.empty();
    }

    /** Lets the marker end at the given time. Repeats the request after a failure, until the marker has expired anyway. */
    private void shorten(Marker marker, Instant end, Instant expiry) {
        Instant now = ClockProvider.now();
        try {
            marker.move(end.isAfter(now) ? storable(Duration.between(now, end)) : Duration.ZERO);
        } catch (SyncException e) {
            log.debug("Failed to unlock a task of ShedLock", e);
            if (now.isBefore(expiry)) {
                scheduler.schedule(() -> shorten(marker, end, expiry), RETRY_DELAY);
            }
        }
    }

    private static Duration atMostFor(LockConfiguration configuration) {
        return storable(configuration.getLockAtMostFor());
    }

    private static Duration storable(Duration time) {
        return Collections.min(List.of(Collections.max(List.of(time, Duration.ofMillis(1))), Limits.MAX_LEASE));
    }

    @Override
    public void close() {
        scheduler.close();
    }

    private final class AcquiredLock extends AbstractSimpleLock {

        private final LockGrant grant;
        private final @Nullable Marker marker;
        private final CompletableFuture<Void> ended;

        AcquiredLock(
                LockConfiguration configuration,
                LockGrant grant,
                @Nullable Marker marker,
                CompletableFuture<Void> ended) {
            super(configuration);
            this.grant = grant;
            this.marker = marker;
            this.ended = ended;
        }

        @Override
        protected void doUnlock() {
            if (marker != null) {
                shorten(marker, lockConfiguration.getLockAtLeastUntil(), lockConfiguration.getLockAtMostUntil());
            }
            var unused = grant.release();
            ended.complete(null);
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
            if (marker == null ? !grant.isValid() : !marker.move(atMostFor(extended))) {
                return Optional.empty();
            }
            if (marker == null) {
                minimumHold.renew(grant.name(), extended.getLockAtLeastFor());
            }
            try {
                grant.limitHold(atMostFor(extended));
            } catch (IllegalStateException lost) {
                if (marker == null) {
                    return Optional.empty();
                }
            }
            return Optional.of(new AcquiredLock(extended, grant, marker, ended));
        }
    }
}
