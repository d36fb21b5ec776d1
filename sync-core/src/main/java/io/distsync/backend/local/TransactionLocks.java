package io.distsync.backend.local;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.NotAppliedException;
import io.distsync.internal.concurrent.LockedTopics.Lock;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The heads and fences that {@link LocalTransaction}s have locked. Thread-safe. */
final class TransactionLocks {

    /** Ends a deadlock between transactions. */
    private static final int MAX_WAIT_SECONDS = 10;

    private final Map<Lock, CountDownLatch> releases = new ConcurrentHashMap<>(0);
    private final WaitingWriters writers;

    TransactionLocks(WaitingWriters writers) {
        this.writers = writers;
    }

    /** Waits until no other transaction holds the lock. The caller must not hold it already. */
    void acquire(Lock lock) {
        CountDownLatch own = new CountDownLatch(1);
        try {
            for (CountDownLatch other; (other = tryAcquire(lock, own)) != null; ) {
                if (!other.await(MAX_WAIT_SECONDS, TimeUnit.SECONDS)) {
                    throw NotAppliedException.transientFailure(
                            "another transaction has locked topic '" + lock.topic() + "' for more than "
                                    + MAX_WAIT_SECONDS + " seconds; this may be a deadlock",
                            null);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NotAppliedException("interrupted while waiting for topic '" + lock.topic() + "'", e);
        }
    }

    /** Returns the latch of the transaction that holds the lock, or {@code null} on success. */
    private @Nullable CountDownLatch tryAcquire(Lock lock, CountDownLatch own) throws InterruptedException {
        CountDownLatch other = releases.get(lock);
        if (other != null) {
            return other;
        }
        if (lock.equals(Lock.head(lock.topic()))) {
            writers.await(lock.topic());
        }
        return releases.putIfAbsent(lock, own);
    }

    void release(Lock lock) {
        CountDownLatch release = releases.remove(lock);
        if (release != null) {
            release.countDown();
        }
    }

    boolean isLocked(String topic) {
        return !releases.isEmpty() && releases.containsKey(Lock.head(topic));
    }

    /** Fails an ordinary request in a way that makes the service retry it, because a backend must not block. */
    void requireFree(String topic) {
        requireFree(Lock.head(topic));
    }

    /** Also lets a refused writer precede the next transaction. */
    void requireFree(String topic, long writer) {
        if (isLocked(topic)) {
            writers.add(topic, writer);
            requireFree(topic);
        }
    }

    void requireFree(Commit commit) {
        if (!releases.isEmpty()) {
            requireFree(commit.topic(), commit.request().sender());
            for (Check check : commit.checks()) {
                if (check instanceof Check.Fence fence) {
                    requireFree(Lock.fence(commit.topic(), fence.name()));
                }
            }
        }
    }

    private void requireFree(Lock lock) {
        if (releases.containsKey(lock)) {
            throw new BackendUnavailableException("an open transaction has locked topic '" + lock.topic() + "'");
        }
    }
}
