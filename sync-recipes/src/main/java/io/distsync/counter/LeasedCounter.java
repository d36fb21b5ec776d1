package io.distsync.counter;

import io.distsync.SyncMap;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.concurrent.Mailbox;
import io.distsync.internal.concurrent.Randomness;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.Callbacks;
import io.distsync.internal.recipe.CloseAwaiter;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.internal.recipe.lease.EntryCommitter;
import io.distsync.internal.recipe.lease.LeasedEntry;
import io.distsync.internal.recipe.lease.LeasedEntry.Write;
import io.distsync.internal.service.RecipeMap;
import io.distsync.time.Scheduler;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A cluster-wide count of current activity by key, such as calls in flight by instance or users by room. A node's share
 * counts for as long as the node renews its lease. The share is removed when the node closes the counter, or one lease
 * after a crash. Thread-safe.
 *
 * <p>The store holds one entry for each node and key. Nodes therefore never write the same entry, and a repeated write
 * does not count twice. Adding and reading perform no I/O. The local share counts immediately; other nodes see it after
 * the write interval and the delay of the feed. Only the first read waits for the shares of the other nodes, within the
 * timeout of the service.
 */
public final class LeasedCounter implements AutoCloseable {

    /*
     * Threads. The mailbox runs flushes, replies and losses, and guards the entries. Adding never enters the mailbox, so
     * it never performs I/O. The monitor guards the shares, the dirty keys and the flush schedule, and is never held
     * during a call to the store. Reading a total takes no lock.
     */

    private static final Logger log = LoggerFactory.getLogger(LeasedCounter.class);
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private final String name;
    private final SyncMap<Long> map;
    private final Settings settings;
    private final Consumer<LeasedCounter> onClosed;
    private final Scheduler scheduler;
    private final Mailbox mailbox = Mailbox.direct(Callbacks::logFailure);
    private final LeasedEntry.Context<Long> entries;
    private final EntryCommitter<Long> committer;
    private final String node = Randomness.uuid().toString();
    private final RemoteShares remoteShares = new RemoteShares(node, this::onSnapshot);
    private final FirstLoad firstLoad;
    private final Subscription subscription;
    private final ConcurrentHashMap<String, Share> shares = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> lastFlush = new CompletableFuture<>();

    /** The keys whose shares may need a write, oldest first. */
    private final Set<String> dirty = new LinkedHashSet<>();

    /** The timer of the flush that is scheduled or in flight, or {@code null} if there is no such flush. */
    private Scheduler.@Nullable Cancellable flushTimer;

    private volatile long localTotal;
    private boolean closed;

    record Settings(Duration lease, Duration interval) {}

    /** This node's contribution to one key. */
    private final class Share {

        private final String key;
        private final LeasedEntry<Long> entry;
        private volatile long value;
        private long storedValue;

        /** Whether the store may hold a value other than {@link #storedValue}. */
        private boolean unconfirmed;

        Share(String key, String entryKey) {
            this.key = key;
            entry = entries.entry(entryKey, settings.lease(), loss -> rewrite(this));
        }

        boolean isStored() {
            return value == storedValue && !unconfirmed;
        }
    }

    /** A share with the value that one flush writes for it. */
    private record Update(Share share, long value) {

        Write<Long> toWrite() {
            return value == 0 ? share.entry.delete() : share.entry.put(value);
        }
    }

    LeasedCounter(
            String name,
            SyncMap<Long> map,
            RecipeRuntime runtime,
            Settings settings,
            Consumer<LeasedCounter> onClosed) {
        this.onClosed = onClosed;
        this.name = name;
        this.map = map;
        this.settings = settings;
        scheduler = runtime.scheduler();
        entries = new LeasedEntry.Context<>(map, runtime.keeper(), mailbox::post);
        committer = new EntryCommitter<>(entries);
        firstLoad = RecipeMap.of(map).newFirstLoad("counter", name).delayingReadiness();
        subscription = map.follow(Scope.entries(), Version.ABSENT, remoteShares);
    }

    /** Returns the name that was passed to {@link SyncCounters#leased}, without the topic prefix. */
    public String name() {
        return name;
    }

    /**
     * Adds to this node's share of a key. The new share is written in the background.
     *
     * @param key at most 987 characters; may be empty
     * @throws IllegalArgumentException if the key is too long
     * @throws ArithmeticException if this node's share would overflow a {@code long}; nothing was added
     * @throws ServiceClosedException if the counter is closed
     */
    public void add(String key, long delta) {
        String entryKey = Limits.checkKey(key + RemoteShares.SEPARATOR + node);
        synchronized (this) {
            if (closed) {
                throw new ServiceClosedException("counter '" + Text.printable(name) + "' is closed; nothing was added");
            }
            Share share = shares.computeIfAbsent(key, same -> new Share(key, entryKey));
            share.value = Math.addExact(share.value, delta);
            localTotal += delta;
            dirty.add(key);
            scheduleFlush(settings.interval());
        }
    }

    /** Returns the sum of all known shares of the key, or 0 if there are none. Performs no I/O and no allocation. */
    public long total(String key) {
        firstLoad.await();
        return ownShare(key) + remoteShares.total(key);
    }

    /** Returns the part of {@link #total(String)} that this node has added. It is known before the counter has loaded. */
    public long ownShare(String key) {
        Share share = shares.get(key);
        return share == null ? 0 : share.value;
    }

    /** Returns the sum of {@link #ownShare(String)} over all keys. */
    public long ownShare() {
        return localTotal;
    }

    /** Returns the sum of {@link #total(String)} over all keys. */
    public long total() {
        firstLoad.await();
        return localTotal + remoteShares.total();
    }

    /**
     * Returns a future that completes when the shares of the other nodes have loaded, so that no read waits. It has no timeout, and
     * fails with {@link io.distsync.error.ServiceClosedException} if the counter closes first.
     */
    public CompletableFuture<LeasedCounter> whenLoaded() {
        return firstLoad.whenLoaded(this);
    }

    private synchronized void scheduleFlush(Duration delay) {
        if (flushTimer == null) {
            flushTimer = scheduler.schedule(() -> mailbox.post(this::flush), delay);
        }
    }

    private synchronized void rescheduleFlush(Duration delay) {
        cancelFlush();
        scheduleFlush(delay);
    }

    private synchronized void cancelFlush() {
        if (flushTimer != null) {
            flushTimer.cancel();
            flushTimer = null;
        }
    }

    private void flush() {
        if (committer.isInFlight()) {
            return; // The reply schedules the next flush.
        }
        List<Update> batch = takeBatch();
        if (!batch.isEmpty()) {
            committer.commit(
                    commit -> {},
                    batch.stream().map(Update::toWrite).toList(),
                    outcome -> onFlushed(batch),
                    failure -> onFlushFailed(batch, failure));
        }
    }

    private synchronized List<Update> takeBatch() {
        List<Update> batch = new ArrayList<>();
        Iterator<String> keys = dirty.iterator();
        while (keys.hasNext() && batch.size() < Limits.MAX_MUTATIONS) {
            Share share = shares.get(keys.next());
            keys.remove();
            if (share != null && share.isStored()) {
                removeIfZero(share);
            } else if (share != null) {
                share.unconfirmed = true;
                batch.add(new Update(share, share.value));
            }
        }
        if (batch.isEmpty()) {
            cancelFlush();
            if (closed) {
                lastFlush.complete(null);
            }
        }
        return batch;
    }

    private synchronized void onFlushed(List<Update> batch) {
        for (Update update : batch) {
            Share share = update.share();
            share.storedValue = update.value();
            share.unconfirmed = false;
            removeIfZero(share);
        }
        rescheduleFlush(closed || batch.size() == Limits.MAX_MUTATIONS ? Duration.ZERO : settings.interval());
    }

    private void removeIfZero(Share share) {
        if (share.value == 0 && share.isStored()) {
            shares.remove(share.key, share);
        }
    }

    /** Schedules a retry. A retry is safe even after an unknown outcome, because a share is an absolute value. */
    private synchronized void onFlushFailed(List<Update> batch, Throwable failure) {
        log.debug("Counter '{}': failed to write the shares of this node", Text.printable(name), failure);
        batch.forEach(update -> dirty.add(update.share().key));
        if (closed) {
            lastFlush.complete(null);
        } else {
            rescheduleFlush(RETRY_DELAY);
        }
    }

    /** Rewrites each share that differs from the snapshot, because the store may have lost data. */
    private synchronized void onSnapshot(Map<String, Long> stored) {
        firstLoad.loaded();
        for (Share share : shares.values()) {
            if (stored.getOrDefault(share.entry.key(), 0L) != share.storedValue) {
                rewrite(share);
            }
        }
    }

    private synchronized void rewrite(Share share) {
        share.unconfirmed = true;
        dirty.add(share.key);
        scheduleFlush(settings.interval());
    }

    /** Removes this node's shares and waits at most five seconds for the store. Never throws. */
    @Override
    public void close() {
        CloseAwaiter.await(startClose());
        finishClose();
    }

    /** Sets all local shares to zero. The future completes when they are deleted or a flush has failed. */
    synchronized CompletableFuture<Void> startClose() {
        if (!closed) {
            closed = true;
            firstLoad.close();
            shares.forEach((key, share) -> {
                share.value = 0;
                dirty.add(key);
            });
            localTotal = 0;
            rescheduleFlush(Duration.ZERO);
        }
        return lastFlush;
    }

    /** Stops renewing the shares that the store still has, so that they expire. */
    void finishClose() {
        mailbox.post(() -> shares.values().forEach(share -> share.entry.release()));
        subscription.close();
        map.close();
        onClosed.accept(this);
    }
}
