package io.distsync.boot.internal.lock;

import io.distsync.error.NotAppliedException;
import io.distsync.internal.concurrent.TransactionWatch;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.lease.LeaseKeeper;
import io.distsync.lease.Release;
import io.distsync.lock.LockGrant;
import io.distsync.lock.LockNotAcquiredException;
import io.distsync.lock.LockOptions;
import io.distsync.lock.SyncLocks;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import org.jspecify.annotations.Nullable;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;

/**
 * A Spring Integration lock registry backed by {@link SyncLocks}. Locks are reentrant and belong to a thread. Leases
 * are renewed without a task scheduler. The registry retains only locks that are held or referenced, so the number of
 * keys is unlimited.
 */
final class SyncLockRegistry implements RenewableLockRegistry<DistributedLock>, ExpirableLockRegistry<DistributedLock> {

    /*
     * Threads. Each key of `held` includes the holding thread, so only that thread accesses the entry. `lockCache` is
     * guarded by its own monitor.
     */

    private static final String PREFIX = "integration:";

    private static final Duration MAX_WAIT = Duration.ofDays(365);

    /** The transaction that keeps the lock may wait for a row of the waiter's transaction, and no database sees this deadlock. */
    private static final Duration MAX_WAIT_IN_TRANSACTION = Duration.ofMinutes(5);

    private final SyncLocks locks;
    private final LockLifecycle lifecycle;
    private final Map<HoldKey, Hold> held = new ConcurrentHashMap<>();

    /**
     * The referenced locks by name. Each key is the lock's own string instance, so key and lock are garbage-collected
     * together.
     */
    private final Map<String, WeakReference<ThreadBoundLock>> lockCache = new WeakHashMap<>();

    SyncLockRegistry(SyncLocks locks, LockLifecycle lifecycle) {
        this.locks = locks;
        this.lifecycle = lifecycle;
    }

    /** Returns the same lock for the same key for as long as it is referenced. */
    @Override
    public DistributedLock obtain(Object lockKey) {
        String name = name(lockKey);
        synchronized (lockCache) {
            WeakReference<ThreadBoundLock> reference = lockCache.get(name);
            ThreadBoundLock lock = reference == null ? null : reference.get();
            if (lock == null) {
                lock = new ThreadBoundLock(name);
                lockCache.remove(name); // put() would keep the key instance of the collected lock.
                lockCache.put(name, new WeakReference<>(lock));
            }
            return lock;
        }
    }

    /** Does nothing, because unused locks are not retained. */
    @Override
    public void expireUnusedOlderThan(long age) {}

    /**
     * Restarts the lock's time to live. A lock without a time to live is renewed automatically, so this method only
     * verifies that it is still held.
     *
     * @throws IllegalMonitorStateException if the current thread does not hold the lock
     * @throws IllegalStateException if the lock was lost
     */
    @Override
    public void renewLock(Object lockKey) {
        String name = name(lockKey);
        Hold hold = requireHold(name);
        if (hold.ttl() != null) {
            hold.grant().limitHold(hold.ttl());
        } else if (!hold.grant().isValid()) {
            throw new IllegalStateException(describe(name) + " is no longer held");
        }
    }

    /**
     * Replaces the lock's time to live, starting from the current time.
     *
     * @throws IllegalArgumentException if the time is not positive or exceeds one year
     * @throws IllegalMonitorStateException if the current thread does not hold the lock
     * @throws IllegalStateException if the lock was lost
     */
    @Override
    public void renewLock(Object lockKey, Duration ttl) {
        String name = name(lockKey);
        Hold hold = requireHold(name);
        hold.grant().limitHold(ttl);
        held.put(holdKey(name), hold.withTtl(ttl));
    }

    private Hold requireHold(String name) {
        Hold hold = held.get(holdKey(name));
        if (hold == null) {
            throw new IllegalMonitorStateException(describe(name) + " is not held by this thread");
        }
        return hold;
    }

    private static String name(Object lockKey) {
        return PREFIX + NamePart.textOf(lockKey);
    }

    private static String describe(String name) {
        return "lock '" + Text.printable(name) + "'";
    }

    private static HoldKey holdKey(String name) {
        return new HoldKey(name, Thread.currentThread());
    }

    private record HoldKey(String name, Thread thread) {}

    /** @param ttl the time to live, or {@code null} to hold the lock until it is released */
    private record Hold(
            LockGrant grant,
            CompletableFuture<Void> ended,
            int count,
            @Nullable Duration ttl) {

        Hold plus(int delta) {
            return new Hold(grant, ended, count + delta, ttl);
        }

        Hold withTtl(Duration value) {
            return new Hold(grant, ended, count, value);
        }
    }

    private final class ThreadBoundLock implements DistributedLock {

        private final String name;

        ThreadBoundLock(String name) {
            this.name = name;
        }

        @Override
        public void lock() {
            require(acquireUninterruptibly(longestWait(), null));
        }

        @Override
        public void lock(Duration ttl) {
            require(acquireUninterruptibly(longestWait(), ttl));
        }

        @Override
        public void lockInterruptibly() throws InterruptedException {
            require(acquireInterruptibly(longestWait(), null));
        }

        private static Duration longestWait() {
            return TransactionWatch.get().isInTransaction() ? MAX_WAIT_IN_TRANSACTION : MAX_WAIT;
        }

        private void require(boolean acquired) {
            if (!acquired) {
                throw new LockNotAcquiredException(this + " was not acquired within " + Text.of(longestWait()));
            }
        }

        @Override
        public boolean tryLock() {
            return acquireUninterruptibly(Duration.ZERO, null);
        }

        @Override
        public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
            return acquireInterruptibly(Duration.ofNanos(unit.toNanos(time)), null);
        }

        @Override
        public boolean tryLock(Duration waitTime, Duration ttl) throws InterruptedException {
            return acquireInterruptibly(waitTime, ttl);
        }

        /** Uses the time to live as both maximum hold and lease, so that it also applies after a crash. */
        private static LockOptions options(Duration ttl) {
            return LockOptions.defaults()
                    .withLease(ttl.compareTo(LeaseKeeper.SHORTEST_LEASE) < 0 ? LeaseKeeper.SHORTEST_LEASE : ttl)
                    .withMaximumHold(ttl);
        }

        private boolean acquireInterruptibly(Duration wait, @Nullable Duration ttl) throws InterruptedException {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            try {
                return acquire(wait, ttl);
            } catch (NotAppliedException e) {
                if (e.getCause() instanceof InterruptedException && Thread.interrupted()) {
                    throw (InterruptedException) new InterruptedException(e.getMessage()).initCause(e);
                }
                throw e;
            }
        }

        private boolean acquireUninterruptibly(Duration wait, @Nullable Duration ttl) {
            boolean interrupted = Thread.interrupted();
            try {
                while (true) {
                    try {
                        return acquire(wait, ttl);
                    } catch (NotAppliedException e) {
                        if (!(e.getCause() instanceof InterruptedException)) {
                            throw e;
                        }
                        interrupted |= Thread.interrupted(); // The retry joins the end of the queue.
                    }
                }
            } finally {
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }

        private boolean acquire(Duration wait, @Nullable Duration ttl) {
            HoldKey holdKey = holdKey(name);
            Hold hold = held.get(holdKey);
            if (hold != null) {
                if (!hold.grant().isValid()) {
                    throw lost();
                }
                held.put(holdKey, hold.plus(1));
                return true;
            }
            Duration bounded = wait.isNegative() ? Duration.ZERO : wait.compareTo(MAX_WAIT) > 0 ? MAX_WAIT : wait;
            Optional<LockGrant> grant =
                    ttl == null ? locks.tryLock(name, bounded) : locks.tryLock(name, bounded, options(ttl));
            grant.ifPresent(
                    granted -> held.put(holdKey, new Hold(granted, lifecycle.awaitAtShutdown(granted), 1, ttl)));
            return grant.isPresent();
        }

        @Override
        public void unlock() {
            HoldKey holdKey = holdKey(name);
            Hold hold = requireHold(name);
            if (hold.count() > 1) {
                held.put(holdKey, hold.plus(-1));
                return;
            }
            held.remove(holdKey);
            Release release = hold.grant().release();
            hold.ended().complete(null);
            if (release == Release.ALREADY_LOST) {
                throw lost();
            }
        }

        private ConcurrentModificationException lost() {
            return new ConcurrentModificationException(
                    this + " was lost; another holder may have changed the protected data");
        }

        @Override
        public Condition newCondition() {
            throw new UnsupportedOperationException("distributed locks do not support conditions");
        }

        @Override
        public String toString() {
            return describe(name);
        }
    }
}
