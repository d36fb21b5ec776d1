package io.distsync.internal.concurrent;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The topics and fences that the open transactions of each thread have locked. A thread that waits for its own transaction
 * never proceeds, and the store cannot see this deadlock, because the wait uses another connection.
 */
public final class HeldTopics {

    /* Threads. Only a thread itself reads or changes its map of holders. */

    /**
     * A lock in the store.
     *
     * @param fence the name of a fence, or {@code null} for the head of the topic
     */
    public record Lock(String topic, @Nullable String fence) {

        /** Returns the lock that every write to the topic needs. */
        public static Lock head(String topic) {
            return new Lock(topic, null);
        }
    }

    private final Map<Thread, Map<Lock, Holder>> holdersByThread = new ConcurrentHashMap<>(0);
    private volatile boolean used;

    /** Returns whether any transaction has ever started. Otherwise a write can skip its checks. */
    public boolean isUsed() {
        return used;
    }

    /** Throws {@link IllegalStateException} if a transaction of the calling thread holds the lock. */
    public void requireFree(Lock lock) {
        Map<Lock, Holder> holders = holdersByThread.get(Thread.currentThread());
        if (holders != null && holders.containsKey(lock)) {
            throw new IllegalStateException("an open transaction of this thread has locked "
                    + (lock.fence() == null ? "" : "a fence of ") + "topic '" + lock.topic()
                    + "', so this write would wait for its own thread; write through that SyncTransaction, or after it"
                    + " has ended");
        }
    }

    /** Returns a holder for a new transaction of the calling thread. */
    public Holder newHolder() {
        used = true;
        return new Holder();
    }

    /** The locks of one transaction, in the order of their acquisition. */
    public final class Holder {

        private final List<Lock> locks = new ArrayList<>();

        private Holder() {}

        /** Throws {@link IllegalStateException} if another transaction of this thread holds the lock. */
        public void requireAvailable(Lock lock) {
            if (holdersByThread.getOrDefault(Thread.currentThread(), Map.of()).get(lock) != this) {
                requireFree(lock);
            }
        }

        /** Records a lock that the transaction has acquired. */
        public void add(Lock lock) {
            Map<Lock, Holder> holders =
                    holdersByThread.computeIfAbsent(Thread.currentThread(), thread -> new HashMap<>());
            if (holders.putIfAbsent(lock, this) == null) {
                locks.add(lock);
            }
        }

        /** Returns the number of locks. */
        public int count() {
            return locks.size();
        }

        /** Forgets all locks except the given number of earliest ones. */
        public void retainFirst(int count) {
            List<Lock> released = locks.subList(Math.min(count, locks.size()), locks.size());
            holdersByThread.computeIfPresent(Thread.currentThread(), (thread, holders) -> {
                released.forEach(holders::remove);
                return holders.isEmpty() ? null : holders;
            });
            released.clear();
        }
    }
}
