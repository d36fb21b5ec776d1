package io.distsync.semaphore;

import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.backend.Subscription;
import io.distsync.internal.recipe.queue.Contender;
import io.distsync.internal.recipe.queue.QueueEntry;
import io.distsync.internal.recipe.queue.Waiter;
import io.distsync.version.Version;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A local copy of a semaphore's queue, which exists while this node has waiters. The view may be stale, so it only
 * wakes waiters. Each waiter then reads the store to decide whether it may acquire.
 */
final class QueueView {

    /*
     * Threads. A thread of the service delivers changes, and any thread may add or remove a waiter. The monitor guards
     * all state. Neither the service nor a waiter is called while the monitor is held.
     */

    private final SyncSemaphore semaphore;
    private final Map<String, Waiter> waitersByKey = new HashMap<>();

    /** The current subscription, or {@code null} if there are no waiters. */
    private @Nullable QueueListener listener;

    QueueView(SyncSemaphore semaphore) {
        this.semaphore = semaphore;
    }

    /** Wakes the waiter whenever its entry appears to fit into the capacity, until the subscription is closed. */
    Subscription watch(String key, Waiter waiter) {
        QueueListener opened = null;
        synchronized (this) {
            waitersByKey.put(key, waiter);
            if (listener == null) {
                opened = new QueueListener();
                listener = opened;
            }
        }
        if (opened != null) {
            try {
                opened.open();
            } catch (RuntimeException e) {
                unwatch(key, waiter);
                throw e;
            }
        } else {
            wakeEligible();
        }
        return () -> unwatch(key, waiter);
    }

    private void unwatch(String key, Waiter waiter) {
        QueueListener last = null;
        synchronized (this) {
            waitersByKey.remove(key, waiter); // after data loss, another waiter may have the same key
            if (waitersByKey.isEmpty()) {
                last = listener;
                listener = null;
            }
        }
        if (last != null) {
            last.close();
        }
    }

    private void wakeEligible() {
        List<Waiter> eligible;
        synchronized (this) {
            eligible = listener == null
                    ? List.of()
                    : List.copyOf(listener.eligibleWaiters().values());
        }
        eligible.forEach(Waiter::wake);
    }

    /** One subscription and the queue state that it has delivered. */
    private final class QueueListener implements MapListener<Contender> {

        /** The requested permits by key, in queue order. */
        private final TreeMap<String, Integer> queue = new TreeMap<>();

        private int capacity;
        private boolean hasSnapshot;
        private @Nullable Subscription subscription;
        private boolean closed;

        void open() {
            Subscription opened = semaphore.follow(this);
            synchronized (QueueView.this) {
                subscription = opened;
                if (!closed) {
                    return;
                }
            }
            opened.close();
        }

        void close() {
            Subscription opened;
            synchronized (QueueView.this) {
                closed = true;
                opened = subscription;
            }
            if (opened != null) {
                opened.close();
            }
        }

        @Override
        public void onSnapshot(List<MapEntry<Contender>> entries, Version head) {
            synchronized (QueueView.this) {
                hasSnapshot = true;
                queue.clear();
                capacity = semaphore.declaredPermits();
                entries.forEach(entry -> set(entry.key(), entry.value()));
            }
            wakeEligible();
        }

        @Override
        public void onChanges(List<MapChange<Contender>> changes) {
            boolean mayUnblock = false;
            synchronized (QueueView.this) {
                for (MapChange<Contender> change : changes) {
                    if (change.versioned().present()) {
                        set(change.key(), change.versioned().value());
                        mayUnblock |= change.key().equals(SyncSemaphore.CAPACITY);
                    } else {
                        queue.remove(change.key());
                        mayUnblock = true;
                    }
                }
            }
            if (mayUnblock) {
                wakeEligible();
            }
        }

        private void set(String key, Contender contender) {
            if (key.equals(SyncSemaphore.CAPACITY)) {
                capacity = semaphore.permitsOf(contender);
            } else if (key.startsWith(QueueEntry.KEY_PREFIX)) {
                queue.put(key, contender.permits());
            }
        }

        /**
         * Returns the local waiters whose permits fit into the capacity, together with those of all earlier entries.
         */
        Map<String, Waiter> eligibleWaiters() {
            Map<String, Waiter> eligible = new HashMap<>();
            if (!hasSnapshot) {
                return eligible;
            }
            long taken = 0;
            for (Map.Entry<String, Integer> entry : queue.entrySet()) {
                taken += entry.getValue();
                if (taken > capacity) {
                    break;
                }
                Waiter waiter = waitersByKey.get(entry.getKey());
                if (waiter != null) {
                    eligible.put(entry.getKey(), waiter);
                }
            }
            return eligible;
        }
    }
}
