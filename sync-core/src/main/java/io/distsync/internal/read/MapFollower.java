package io.distsync.internal.read;

import io.distsync.MapListener;
import io.distsync.SyncStatus;
import io.distsync.TopicOwner;
import io.distsync.backend.Change;
import io.distsync.backend.FeedState;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.error.RejectedException;
import io.distsync.error.SkippedChangesException;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.backend.feed.Commits;
import io.distsync.internal.backend.feed.MergingListener;
import io.distsync.internal.concurrent.SharedQueue;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.context.ServiceContext;
import io.distsync.internal.context.TopicFormat;
import io.distsync.internal.context.UndecodableValues;
import io.distsync.internal.value.PayloadDemand;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A map subscription that no replica can serve, because it has a start position, follows keys or the log, or takes the store's
 * snapshot with its lease ids. It decodes the feed and passes the result to one {@link MapListenerTask}.
 */
final class MapFollower<V> implements MergingListener, ListenerCursor.Source<MapItem<V>>, Subscription, ListenerHolder {

    /*
     * Threads. The backend calls the ChangeListener methods one at a time. The monitor orders these calls with the
     * listener's recovery from an overflow.
     *
     * Resets of a slow listener. The load stays current until the listener has passed it, so the traffic during a load never starts
     * another one. Later, this class subscribes again to get a snapshot. The log scope has no snapshot. Its listener receives the
     * missed range and continues at the current position.
     */

    private final TopicFormat<V> format;
    private final ServiceContext context;
    private final Scope scope;
    private final Consumer<AutoCloseable> onClose;
    private final Broadcast<MapItem<V>> items;
    private final MapListenerTask<V> task;
    private final PayloadDemand demand;
    private final FirstLoad firstLoad;
    private final ViewStatus status;
    private final ViewSize size;
    private final long startDeadlineNanos;
    private final Set<String> undecodableKeys = new HashSet<>(0);
    private ListenerCursor.@Nullable Start<MapItem<V>> start; // until the first page
    private @Nullable Load<V> load;
    private Version position;
    private FeedState feedState = FeedState.RESYNCING;
    private @Nullable Subscription subscription;

    /** Whether the caller of {@link #start} waits to learn of a gap, because the listener cannot. */
    private boolean callerAwaitsGap;

    private @Nullable SkippedChangesException gap;
    private boolean wasCurrent;
    private boolean ended;
    private boolean closed;

    MapFollower(
            TopicFormat<V> format,
            ServiceContext context,
            Scope scope,
            Version after,
            MapListener<V> listener,
            Consumer<AutoCloseable> onClose) {
        this.format = format;
        this.context = context;
        this.scope = scope;
        this.position = after;
        this.onClose = onClose;
        this.demand = listener instanceof PayloadDemand own ? own : () -> false;
        this.firstLoad = new FirstLoad(context, "topic", format.givenName());
        this.status = new ViewStatus(context);
        this.size = new ViewSize(context);
        this.startDeadlineNanos = context.deadlineNanos();
        this.items = new Broadcast<>(context);
        this.start = hasSnapshots() && after.isAbsent() ? new ListenerCursor.Start<>() : null;
        var cursor = new ListenerCursor<>(
                format.topic().name(), this, List.of(), start == null ? after : null, start, items.cursor(), context);
        this.task = new MapListenerTask<>(format, scope, after, listener, cursor, firstLoad, context);
        this.callerAwaitsGap =
                task.earlierEntries() != null && !MapListenerForm.of(listener).learnsOfGaps();
        items.add(task, cursor.inBuffer());
        if (listener instanceof FirstLoad.NonBlockingListener own) {
            own.registered(firstLoad, task);
        }
    }

    @Nullable
    EarlierEntries earlierEntries() {
        return task.earlierEntries();
    }

    /** @throws SkippedChangesException if the log lacks the position, and no method of the listener could report that */
    void start(Version after) {
        boolean waits = callerAwaitsGap;
        subscribe(after);
        if (waits) {
            firstLoad.awaitQuietly();
            synchronized (this) {
                callerAwaitsGap = false;
                if (gap != null) {
                    throw gap;
                }
            }
        }
    }

    private void subscribe(Version after) {
        Subscription started = context.backend().follow(format.topic().name(), after, scope, this);
        synchronized (this) {
            if (!ended) {
                subscription = started;
                return;
            }
        }
        started.close();
    }

    /** Must not run under the monitor, because it waits for a callback. */
    private void unsubscribe() {
        Subscription current;
        synchronized (this) {
            current = subscription;
            subscription = null;
        }
        if (current != null) {
            current.close();
        }
    }

    // Called by the subscription.

    @Override
    public synchronized void onSnapshot(Page page) {
        if (ended) {
            return;
        }
        Load<V> pending = load;
        if (pending == null || pending.isComplete()) {
            pending = startLoad(page.head());
        }
        pending.add(page, this::report);
        firstLoad.advance(page.entries().size());
        int entries = pending.entries().size();
        page.entries().forEach(entry -> size.add(entry.key(), entry.payload(), entries));
        RejectedException refusal = size.refusal(format.givenName(), entries);
        if (refusal == null) {
            completeIfDue(pending);
        } else {
            refuse(refusal);
        }
    }

    private Load<V> startLoad(Version head) {
        Load<V> started = new Load<>(format, head);
        load = started;
        position = head;
        List<MapItem<V>> first = firstLoad.started() && !head.isAbsent()
                ? List.of(new MapItem.Reset<>(Version.ABSENT, head, ResetCause.LATE_START, true), started.snapshot())
                : List.of(started.snapshot());
        if (start != null) {
            start.set(head, first);
            start = null;
        }
        first.forEach(items::publish);
        return started;
    }

    @Override
    public synchronized void onChanges(List<Change> changes) {
        if (ended) {
            return;
        }
        position = Commits.end(changes);
        if (!undecodableKeys.isEmpty()) {
            changes.forEach(change -> undecodableKeys.remove(change.key()));
        }
        MapItem.Changes.decode(format, changes, (change, reason) -> {
                    undecodableKeys.add(change.key());
                    var unused = report(change.key(), change.version(), reason);
                })
                .publish(items, changes);
        Load<V> pending = load;
        if (pending != null) {
            pending.apply(changes, (key, version, reason) -> reason); // already reported
            completeIfDue(pending);
        } else if (callerAwaitsGap) {
            confirmPosition();
        }
        updateStatus();
    }

    private void completeIfDue(Load<V> pending) {
        if (pending.tryComplete()) {
            undecodableKeys.clear();
            undecodableKeys.addAll(pending.undecodable());
            MapItem.Loaded.publish(items, pending.entries().size());
            firstLoad.loaded();
        }
    }

    private void confirmPosition() {
        callerAwaitsGap = false;
        firstLoad.loaded();
    }

    private Throwable report(String key, Version version, UndecodableStateException reason) {
        return UndecodableValues.report(context, format, key, version, reason);
    }

    @Override
    public synchronized void onReset(Version from, Version to) {
        if (callerAwaitsGap) {
            gap = new SkippedChangesException(from, to);
            ended = true;
            firstLoad.close();
        } else if (!ended) {
            dropLoad();
            position = to;
            items.publish(new MapItem.Reset<>(from, to, ResetCause.HISTORY_GONE, hasSnapshots()));
        }
    }

    @Override
    public synchronized void onState(FeedState state) {
        if (ended) {
            return;
        }
        feedState = state;
        wasCurrent |= state == FeedState.CURRENT;
        items.publish(new MapItem.State<>(state));
        updateStatus();
        if (callerAwaitsGap && state == FeedState.CURRENT) {
            confirmPosition();
        }
    }

    @Override
    public boolean wantsPayloads() {
        return demand.wantsPayloads();
    }

    private void refuse(RejectedException refusal) {
        dropLoad();
        onState(FeedState.STALE);
        ended = true;
        firstLoad.refuse(refusal);
        items.publish(new MapItem.Refused<>(refusal));
        context.dispatcher().execute(this::unsubscribe);
    }

    private void dropLoad() {
        if (load != null) {
            load.abandon();
            load = null;
            size.release();
        }
    }

    private void updateStatus() {
        boolean incomplete = !undecodableKeys.isEmpty() || task.mayKeepRemovedEntries();
        var unused = status.change(feedState == FeedState.CURRENT && incomplete ? FeedState.STALE : feedState);
    }

    private boolean hasSnapshots() {
        return !(scope instanceof Scope.Log);
    }

    // Called by the listener's task.

    @Override
    public synchronized ListenerCursor.Mark<MapItem<V>> skip(SharedQueue<MapItem<V>>.Cursor cursor) {
        cursor.skip();
        return new ListenerCursor.Mark<>(position, statusItems());
    }

    @Override
    public List<MapItem<V>> reset(SharedQueue<MapItem<V>>.Cursor cursor, Version from) {
        List<MapItem<V>> replacement = new ArrayList<>();
        synchronized (this) {
            cursor.skip();
            replacement.add(new MapItem.Reset<>(from, position, ResetCause.OVERFLOW, hasSnapshots()));
            if (load != null) {
                replacement.add(load.snapshot());
            }
            if (load != null || !hasSnapshots() || ended) {
                replacement.addAll(statusItems());
                return replacement;
            }
        }
        unsubscribe();
        synchronized (this) {
            cursor.skip();
            dropLoad();
            onState(FeedState.RESYNCING);
        }
        subscribe(Version.ABSENT);
        return replacement;
    }

    private List<MapItem<V>> statusItems() {
        MapItem<V> state = new MapItem.State<>(feedState);
        return load != null && load.isComplete() ? List.of(new MapItem.Loaded<>(), state) : List.of(state);
    }

    @Override
    public List<MapItem<V>> itemsOf(List<Change> commit) {
        List<Change> changes = scope instanceof Scope.Keys keys ? Commits.ofKeys(commit, keys.keys()) : commit;
        return changes.isEmpty()
                ? List.of()
                : List.of(MapItem.Changes.decode(format, changes, (change, reported) -> {}));
    }

    @Override
    public @Nullable Version positionAfter(MapItem<V> item, @Nullable Version before) {
        if (item instanceof MapItem.Loaded) {
            releaseLoad();
        }
        return item.positionAfter(before);
    }

    private synchronized void releaseLoad() {
        if (load != null && load.isComplete()) {
            load = null;
            size.release();
        }
    }

    // Called by the views of the topic.

    /**
     * Returns whether a recipe has opened this subscription within the timeout, and it has not been current yet. Each waiter for a
     * lock opens one, so the status of a healthy node would otherwise change all the time.
     */
    synchronized boolean isStartingForRecipe() {
        return !wasCurrent
                && context.time().nanos() - startDeadlineNanos < 0
                && TopicOwner.of(format.topic().name()).isPresent();
    }

    synchronized ViewReport report() {
        updateStatus();
        return status.report(position);
    }

    @Override
    public List<SyncStatus.ListenerStatus> listeners() {
        return List.of(task.status());
    }

    @Override
    public void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            ended = true;
            size.release();
        }
        unsubscribe();
        firstLoad.close();
        task.close(); // first, because a running step still uses its cursor
        synchronized (this) {
            items.remove(task);
        }
        onClose.accept(this);
    }
}
