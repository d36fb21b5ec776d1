package io.distsync.internal.backend;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.CacheStore;
import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.FeedState;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.History;
import io.distsync.backend.Lease;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.Turns;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.backend.feed.FeedObserver;
import io.distsync.internal.backend.feed.MergingListener;
import io.distsync.time.Scheduler;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes a store in memory appear remote, for tests. Only bytes pass in either direction. A reply arrives on another thread after
 * a delay. Snapshots and changes take twice as long, so a feed lags behind the reply to a commit.
 *
 * <p>Several connections to one store act as several nodes. Closing a connection leaves the store open.
 */
public final class SimulatedConnection extends ForwardingSyncBackend {

    /*
     * Threads. A request reaches the store on the calling thread. The scheduler's thread delivers all replies and events, as
     * the event loop of a client does. It runs tasks with equal delays in order, which keeps the order of each feed.
     */

    private final boolean acceptsParts;
    private final Duration replyDelay;
    private final Duration feedDelay;
    private final Scheduler scheduler;
    private final Set<CompletableFuture<Void>> inTransit = ConcurrentHashMap.newKeySet();
    private final Set<Subscription> subscriptions = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /** Connects to the store. Each reply takes at least the delay. */
    public SimulatedConnection(SyncBackend store, Duration delay) {
        this(store, delay, Scheduler.threaded("distsync-simulated-connection"));
    }

    SimulatedConnection(SyncBackend store, Duration delay, Scheduler scheduler) {
        super(store);
        this.acceptsParts = store.acceptsParts();
        this.replyDelay = delay;
        this.feedDelay = delay.multipliedBy(2);
        this.scheduler = scheduler;
    }

    @Override
    public CompletionStage<Page> read(String topic, Selection selection) {
        return request(() -> super.read(topic, selection).thenApply(Transfers::page));
    }

    @Override
    public CompletionStage<Page> readKeys(String topic, Selection selection) {
        return read(topic, selection);
    }

    @Override
    public boolean acceptsParts() {
        return acceptsParts;
    }

    @Override
    public CompletionStage<CommitResult> commit(Commit commit) {
        return request(() -> super.commit(Transfers.commit(commit)).thenApply(Transfers::result));
    }

    @Override
    public CompletionStage<History> history(String topic, Version after, int limit) {
        return request(() -> super.history(topic, after, limit).thenApply(Transfers::history));
    }

    @Override
    public CompletionStage<List<Lease>> keepAlive(Collection<Lease> leases) {
        return request(() -> super.keepAlive(leases));
    }

    @Override
    public CompletionStage<Void> catchUp(String topic) {
        return super.catchUp(topic).thenCompose(sent -> whenDelivered());
    }

    @Override
    public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
        DelayedListener delayed = listener instanceof MergingListener merging
                ? new DelayedMergingListener(merging)
                : new DelayedListener(Objects.requireNonNull(listener, "listener"));
        Subscription source = super.follow(topic, after, scope, delayed);
        Subscription subscription = () -> {
            source.close();
            delayed.mute();
        };
        subscriptions.add(subscription); // before the check, so that a concurrent close() cannot miss it
        if (closed) {
            subscription.close();
            throw new ServiceClosedException("the backend is closed; topic '" + topic + "' cannot be followed");
        }
        return () -> {
            subscriptions.remove(subscription);
            subscription.close();
        };
    }

    /** Returns a future that completes when the replies and events that are now in transit have arrived. */
    public CompletableFuture<Void> whenDelivered() {
        return after(feedDelay);
    }

    /** Offers no shared level, because its requests would bypass the delay. */
    @Override
    public Optional<CacheStore> openCacheStore() {
        return Optional.empty();
    }

    @Override
    public Optional<Turns> turns() {
        return super.turns().map(DelayedTurns::new);
    }

    @Override
    public BackendInfo info() {
        BackendInfo info = super.info();
        return new BackendInfo(info.name(), true, info.maxPayloadBytes(), info.unreachableSince(), info.details());
    }

    /** Ends the subscriptions, and delivers the outstanding replies immediately. */
    @Override
    public void close() {
        closed = true;
        subscriptions.forEach(Subscription::close);
        scheduler.close();
        inTransit.forEach(this::arrive);
    }

    private <R> CompletionStage<R> request(Supplier<CompletionStage<R>> request) {
        if (closed) {
            return CompletableFuture.failedFuture(new ServiceClosedException("the backend is closed"));
        }
        CompletionStage<R> reply = request.get();
        return after(replyDelay).thenCompose(arrived -> reply);
    }

    private CompletableFuture<Void> after(Duration delay) {
        CompletableFuture<Void> arrival = new CompletableFuture<>();
        inTransit.add(arrival);
        scheduler.schedule(() -> arrive(arrival), delay);
        if (closed) {
            arrive(arrival);
        }
        return arrival;
    }

    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    private void arrive(CompletableFuture<Void> arrival) {
        inTransit.remove(arrival);
        arrival.complete(null);
    }

    private final class DelayedTurns implements Turns {

        private final Turns store;

        DelayedTurns(Turns store) {
            this.store = store;
        }

        @Override
        public boolean isContended(String topic, String key) {
            return store.isContended(topic, key);
        }

        @Override
        public CompletionStage<Optional<Page>> request(Place place) {
            return SimulatedConnection.this.request(
                    () -> store.request(place).thenApply(page -> page.map(Transfers::page)));
        }

        @Override
        public void leave(Place place) {
            store.leave(place);
        }
    }

    private record DelayedObserver(FeedObserver target, Scheduler scheduler, Duration delay) implements FeedObserver {

        @Override
        public void onPosition(Version position) {
            scheduler.schedule(() -> target.onPosition(position), delay);
        }
    }

    private final class DelayedMergingListener extends DelayedListener implements MergingListener {

        private final MergingListener merging;

        DelayedMergingListener(MergingListener target) {
            super(target);
            this.merging = target;
        }

        @Override
        public String prefix() {
            return merging.prefix();
        }

        @Override
        public @Nullable FeedObserver observer() {
            FeedObserver observer = merging.observer();
            return observer == null ? null : new DelayedObserver(observer, scheduler, feedDelay);
        }

        @Override
        public void onPhase(Phase phase) {
            send(() -> merging.onPhase(phase));
        }
    }

    private class DelayedListener implements ChangeListener {

        private final ChangeListener target;
        private final ReentrantLock delivering = new ReentrantLock();
        private volatile boolean muted;

        DelayedListener(ChangeListener target) {
            this.target = target;
        }

        @Override
        public void onSnapshot(Page page) {
            send(() -> target.onSnapshot(Transfers.page(page)));
        }

        @Override
        public void onChanges(List<Change> changes) {
            List<Change> sent = Transfers.changes(changes);
            send(() -> target.onChanges(sent));
        }

        @Override
        public void onReset(Version from, Version to) {
            send(() -> target.onReset(from, to));
        }

        @Override
        public void onState(FeedState state) {
            send(() -> target.onState(state));
        }

        /** Drops the events in transit, and waits for a callback that is running on another thread. */
        void mute() {
            muted = true;
            deliver(() -> {});
        }

        final void send(Runnable event) {
            scheduler.schedule(() -> deliver(event), feedDelay);
        }

        private void deliver(Runnable event) {
            delivering.lock();
            try {
                if (!muted) {
                    event.run();
                }
            } finally {
                delivering.unlock();
            }
        }
    }
}
