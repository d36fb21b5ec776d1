package io.distsync.internal.read;

import io.distsync.MapListener;
import io.distsync.backend.Change;
import io.distsync.backend.Entry;
import io.distsync.backend.FeedState;
import io.distsync.backend.Scope;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.context.ServiceContext;
import io.distsync.internal.context.TopicFormat;
import io.distsync.internal.context.UndecodableValues;
import io.distsync.version.Version;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Registers the listeners of a {@link Replica} and publishes its changes to them. Listeners of the single state share one
 * {@link Broadcast}, and map listeners share another.
 *
 * @param <T> the type of the topic's values
 */
final class ListenerHub<T> implements ReplicaState.Events<T> {

    /*
     * Threads. `lock` is the monitor of the replica. The replica holds it while it changes the state and publishes the
     * change. Registration acquires it too, so a new listener starts with a state and a cursor that match.
     */

    /** The start of a new listener: the delivered state, and a cursor directly after that state. */
    record Start<T>(ViewValue<T> state, Broadcast.Cursor<Object> cursor) {}

    /** The delivered state and the most recent decoding failure. */
    record Latest<T>(
            ViewValue<T> state,
            Map<String, String> headers,
            @Nullable Throwable failure,
            long failures) {}

    /** A state with the tracing headers of its change. */
    record Traced<T>(ViewValue<T> state, Map<String, String> headers) {}

    /** A change of the single state that could not be decoded. */
    record Failure(Throwable reason) {}

    /** The state after a reset of the replica. */
    record Reset<T>(Version to, ViewValue<T> state) {}

    private final Object lock;
    private final ReplicaState<T> state;
    private final TopicFormat<T> format;
    private final ServiceContext context;

    /** Holds {@link ViewValue} without a wrapper, to save an allocation, as well as Traced, Failure and Reset. */
    private final Broadcast<Object> states;

    private final Broadcast<MapItem<T>> commits;
    private @Nullable Throwable lastFailure;
    private long failures;

    /** Shared by the map listeners that are added between two changes, and collected after they have read it. */
    private @Nullable WeakReference<MapItem.Snapshot<T>> cachedSnapshot;

    /** The reset whose snapshot has not arrived yet. */
    private MapItem.@Nullable Reset<T> pendingReset;

    ListenerHub(Object lock, ReplicaState<T> state, TopicFormat<T> format, ServiceContext context) {
        this.lock = lock;
        this.state = state;
        this.format = format;
        this.context = context;
        this.states = new Broadcast<>(context.settings().listenerBuffer());
        this.commits = new Broadcast<>(context.settings().listenerBuffer());
    }

    // Called by handles and listener tasks, on any thread.

    /** Adds a task that reads every change of the single state. */
    <S extends SerialTask> S addReader(Function<Start<T>, S> factory) {
        synchronized (lock) {
            Start<T> start = new Start<>(state.delivered(), states.cursor());
            S task = factory.apply(start);
            states.addReader(task, start.cursor());
            task.wake();
            return task;
        }
    }

    /** Adds a task that is woken after each change and then calls {@link #latest()}. */
    <S extends SerialTask> S addWatcher(Function<Latest<T>, S> factory) {
        synchronized (lock) {
            S task = factory.apply(latest());
            states.add(task);
            task.wake();
            return task;
        }
    }

    /** Adds a listener that receives a snapshot of all entries and then every commit. */
    MapListenerTask<T> addMapListener(MapListener<T> listener) {
        synchronized (lock) {
            Broadcast.Cursor<MapItem<T>> cursor = commits.cursor();
            MapListenerTask<T> task = new MapListenerTask<>(
                    format,
                    Scope.entries(),
                    listener,
                    state.hasSnapshot() ? itemsUpToNow() : List.of(),
                    cursor,
                    Version.ABSENT,
                    this::skipCommits,
                    context);
            commits.addReader(task, cursor);
            task.wake();
            return task;
        }
    }

    void remove(SerialTask task) {
        synchronized (lock) {
            states.remove(task);
            commits.remove(task);
        }
    }

    Latest<T> latest() {
        synchronized (lock) {
            return new Latest<>(state.delivered(), state.deliveredHeaders(), lastFailure, failures);
        }
    }

    /** Moves a cursor to the end after an overflow, and returns the state at that point. */
    ViewValue<T> skipStates(Broadcast.Cursor<Object> cursor) {
        synchronized (lock) {
            cursor.skip();
            return state.delivered();
        }
    }

    private List<MapItem<T>> skipCommits(Broadcast.Cursor<MapItem<T>> cursor, Version lastDelivered) {
        synchronized (lock) {
            cursor.skip();
            List<MapItem<T>> items = new ArrayList<>(itemsUpToNow());
            items.add(0, new MapItem.Reset<>(lastDelivered, state.position(), ResetCause.OVERFLOW));
            return items;
        }
    }

    /** Returns the items that precede a new cursor. */
    private List<MapItem<T>> itemsUpToNow() {
        return pendingReset == null ? List.of(snapshot()) : List.of(snapshot(), pendingReset);
    }

    private MapItem.Snapshot<T> snapshot() {
        MapItem.Snapshot<T> snapshot = cachedSnapshot == null ? null : cachedSnapshot.get();
        if (snapshot == null) {
            List<MapItem.Stored<T>> entries = new ArrayList<>();
            state.contents().keys().forEach(key -> addDelivered(entries, key, null));
            snapshot = new MapItem.Snapshot<>(entries, Set.of(), state.position());
            cachedSnapshot = new WeakReference<>(snapshot);
        }
        return snapshot;
    }

    // Called by the replica, with the lock held.

    @Override
    public void onStateChange(ViewValue<T> next, Map<String, String> headers) {
        boolean traced = !headers.isEmpty() && context.tracing().isEnabled();
        states.append(traced ? new Traced<>(next, headers) : next);
    }

    @Override
    public Throwable onUndecodable(String key, Version version, UndecodableStateException reason) {
        Throwable error = UndecodableValues.report(context, format, key, version, reason);
        if (key.isEmpty()) {
            lastFailure = error;
            failures++;
            states.append(new Failure(error));
        }
        return error;
    }

    /** Publishes the changes of the single state from one commit together. */
    void publishStates() {
        states.publish();
    }

    void publishCommit(List<Change> changes) {
        invalidateSnapshot();
        if (commits.hasReaders()) {
            MapItem.Changes.append(commits, format, changes, (change, reason) -> {}); // already reported
            commits.publish();
        }
    }

    void publishSnapshot(ReplicaState.AppliedSnapshot snapshot) {
        invalidateSnapshot();
        pendingReset = null;
        if (snapshot.afterReset()) {
            states.append(new Reset<>(state.position(), state.delivered()));
        } else if (state.delivered().present()) {
            states.append(state.delivered());
        }
        states.publish();
        if (commits.hasReaders()) {
            if (!snapshot.errors().isEmpty()) {
                commits.append(new MapItem.Failed<>(snapshot.errors()));
            }
            commits.publish(new MapItem.Snapshot<>(deliveredEntries(snapshot.entries()), Set.of(), state.position()));
        }
    }

    /** Notifies map listeners. Listeners of the single state receive the reset with the snapshot that follows. */
    void publishReset(Version from, Version to) {
        pendingReset = new MapItem.Reset<>(from, to, ResetCause.HISTORY_GONE);
        commits.publish(pendingReset);
    }

    void publishViewState(FeedState viewState) {
        commits.publish(new MapItem.State<>(viewState));
    }

    private void invalidateSnapshot() {
        cachedSnapshot = null;
    }

    private List<MapItem.Stored<T>> deliveredEntries(Collection<Entry> stored) {
        List<MapItem.Stored<T>> entries = new ArrayList<>(stored.size());
        stored.forEach(entry -> addDelivered(entries, entry.key(), entry.leaseId()));
        return entries;
    }

    /** Ignores an own write that is ahead of the feed, because a listener would not learn of its loss. */
    private void addDelivered(List<MapItem.Stored<T>> entries, String key, @Nullable String leaseId) {
        ViewValue<T> value =
                key.isEmpty() ? state.delivered() : state.contents().entryOfFeed(key);
        if (value != null && value.present()) {
            entries.add(new MapItem.Stored<>(key, value, leaseId));
        }
    }
}
