package io.distsync.internal.concurrent;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The topics, fences and streams that the open transactions of each thread have locked. A thread that waits for its own transaction
 * never proceeds, and the store cannot see this deadlock, because the wait uses another connection.
 */
public final class LockedTopics {

    /* Threads. Only a thread itself reads or changes its map of holders. */

    /**
     * A lock in the store.
     *
     * @param name the name of the fence or the stream
     */
    public record Lock(Kind kind, String topic, String name) {

        /** Returns the lock that every write to the topic needs. */
        public static Lock head(String topic) {
            return new Lock(Kind.HEAD, topic, "");
        }

        public static Lock fence(String topic, String name) {
            return new Lock(Kind.FENCE, topic, name);
        }

        public static Lock stream(String topic, String name) {
            return new Lock(Kind.STREAM, topic, name);
        }

        /** Returns the mark of a transaction that has locked any stream. No other transaction can then lock the whole topic. */
        public static Lock anyStream(String topic) {
            return stream(topic, "");
        }
    }

    /** The part of a topic that a lock covers. */
    public enum Kind {
        HEAD,
        FENCE,
        STREAM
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
                    + (lock.kind() == Kind.HEAD ? "" : lock.kind() == Kind.FENCE ? "a fence of " : "a stream of ")
                    + "topic '" + lock.topic()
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
            if (!holds(lock)) {
                requireFree(lock);
            }
        }

        /** Returns whether this transaction has acquired the lock. */
        public boolean holds(Lock lock) {
            return holdersByThread
                            .getOrDefault(Thread.currentThread(), Map.of())
                            .get(lock)
                    == this;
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
