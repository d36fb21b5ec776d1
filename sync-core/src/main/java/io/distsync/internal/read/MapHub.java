package io.distsync.internal.read;

import io.distsync.MapListener;
import io.distsync.backend.Change;
import io.distsync.backend.FeedState;
import io.distsync.backend.Scope;
import io.distsync.internal.concurrent.SharedQueue;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.context.ServiceContext;
import io.distsync.internal.context.TopicFormat;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Registers the map listeners of a {@link Replica}, and publishes its commits to them.
 *
 * @param <T> the type of the topic's values
 */
final class MapHub<T> implements ListenerCursor.Source<MapItem<T>> {

    /* Threads. `lock` is the monitor of the replica, as in StateHub. */

    private final Object lock;
    private final ReplicaState<T> state;
    private final TopicFormat<T> format;
    private final FirstLoad firstLoad;
    private final ServiceContext context;
    private final Broadcast<MapItem<T>> commits;

    /** The latest decoding failures by key, for the listeners that are added later. */
    private final Map<String, Throwable> errors = new LinkedHashMap<>(0);

    /** Shared by the listeners that are added between two changes, and collected after they have read it. */
    private @Nullable WeakReference<MapItem.Snapshot<T>> cachedSnapshot;

    /** The reset whose first page has not arrived yet. */
    private MapItem.@Nullable Reset<T> pendingReset;

    private ListenerCursor.@Nullable Start<MapItem<T>> start = new ListenerCursor.Start<>(); // until the first page

    private FeedState viewState = FeedState.RESYNCING;

    MapHub(Object lock, ReplicaState<T> state, TopicFormat<T> format, FirstLoad firstLoad, ServiceContext context) {
        this.lock = lock;
        this.state = state;
        this.format = format;
        this.firstLoad = firstLoad;
        this.context = context;
        this.commits = new Broadcast<>(context);
    }

    // Called by handles and listener tasks, on any thread.

    /** Adds a listener that receives a snapshot of all entries and then every commit. */
    MapListenerTask<T> add(MapListener<T> listener) {
        synchronized (lock) {
            var cursor = new ListenerCursor<>(
                    format.topic().name(), this, itemsUpToNow(), null, start, commits.cursor(), context);
            var task = new MapListenerTask<>(
                    format, Scope.entries(), Version.ABSENT, listener, cursor, firstLoad, context);
            commits.add(task, cursor.inBuffer());
            task.wake();
            return task;
        }
    }

    ReplicaState<T> state() {
        return state;
    }

    TopicFormat<T> format() {
        return format;
    }

    /** Adds a task that reads the items after this call through the returned cursor. */
    SharedQueue<MapItem<T>>.Cursor addReader(SerialTask task) {
        synchronized (lock) {
            SharedQueue<MapItem<T>>.Cursor cursor = commits.cursor();
            commits.add(task, cursor);
            return cursor;
        }
    }

    /** Returns whether the contents show a completed load, and no reset is replacing them. */
    boolean hasContents() {
        synchronized (lock) {
            return state.hasEntries() && state.load() == null && pendingReset == null;
        }
    }

    void remove(SerialTask task) {
        synchronized (lock) {
            commits.remove(task);
        }
    }

    @Override
    public ListenerCursor.Mark<MapItem<T>> skip(SharedQueue<MapItem<T>>.Cursor cursor) {
        synchronized (lock) {
            cursor.skip();
            return new ListenerCursor.Mark<>(state.feedPosition(), statusItems());
        }
    }

    @Override
    public List<MapItem<T>> reset(SharedQueue<MapItem<T>>.Cursor cursor, Version from) {
        synchronized (lock) {
            cursor.skip();
            List<MapItem<T>> items = itemsUpToNow();
            items.add(0, new MapItem.Reset<>(from, state.feedPosition(), ResetCause.OVERFLOW, true));
            return items;
        }
    }

    @Override
    public List<MapItem<T>> itemsOf(List<Change> commit) {
        return List.of(decode(commit));
    }

    @Override
    public @Nullable Version positionAfter(MapItem<T> item, @Nullable Version before) {
        return item.positionAfter(before);
    }

    /** Returns the items that precede a new cursor. */
    private List<MapItem<T>> itemsUpToNow() {
        List<MapItem<T>> items = new ArrayList<>();
        Load<T> load = state.load();
        if (load != null) {
            items.add(load.snapshot());
        } else if (state.hasEntries()) {
            items.add(snapshot());
        }
        items.addAll(statusItems());
        return items;
    }

    private List<MapItem<T>> statusItems() {
        List<MapItem<T>> items = new ArrayList<>();
        if (state.hasEntries() && state.load() == null) {
            items.add(new MapItem.Loaded<>());
        }
        items.add(new MapItem.State<>(viewState));
        if (pendingReset != null) {
            items.add(pendingReset);
        }
        Throwable refusal = firstLoad.refusal();
        if (refusal != null) {
            items.add(new MapItem.Refused<>(refusal));
        }
        return items;
    }

    /** Ignores an own write that is ahead of the feed, because a listener would not learn of its loss. */
    private MapItem.Snapshot<T> snapshot() {
        MapItem.Snapshot<T> snapshot = cachedSnapshot == null ? null : cachedSnapshot.get();
        if (snapshot == null) {
            List<MapItem.Stored<T>> stored = new ArrayList<>();
            if (state.delivered().present()) {
                stored.add(new MapItem.Stored<>("", state.delivered(), null));
            }
            state.contents().forEachOfFeed((key, value) -> stored.add(new MapItem.Stored<>(key, value, null)));
            Set<String> undecodable = Set.copyOf(state.contents().undecodableKeys());
            errors.keySet().retainAll(undecodable);
            snapshot = MapItem.Snapshot.of(
                    state.feedPosition(),
                    new MapItem.Entries<>(
                            stored, undecodable, Map.of(), List.copyOf(errors.values()), state.feedPosition()));
            cachedSnapshot = new WeakReference<>(snapshot);
        }
        return snapshot;
    }

    private MapItem.Changes<T> decode(List<Change> commit) {
        return MapItem.Changes.decode(format, commit, (change, alreadyReported) -> {});
    }

    // Called by the replica, with the lock held.

    void rememberError(String key, Throwable error) {
        errors.remove(key);
        errors.put(key, error);
        if (errors.size() > Limits.MAX_MUTATIONS) {
            errors.remove(errors.keySet().iterator().next());
        }
    }

    void publishCommit(List<Change> changes) {
        cachedSnapshot = null;
        if (commits.hasReaders()) {
            decode(changes).publish(commits, changes);
        }
    }

    /** Publishes the snapshot of a load that has just begun. Listeners wait at it until the load is complete. */
    void publishSnapshot(Load<T> load) {
        MapItem<T> snapshot = load.snapshot();
        if (start != null) {
            start.set(load.position(), pendingReset == null ? List.of(snapshot) : List.of(pendingReset, snapshot));
            start = null;
        }
        pendingReset = null;
        commits.publish(snapshot);
    }

    void publishLoaded(int entries) {
        cachedSnapshot = null;
        MapItem.Loaded.publish(commits, entries);
    }

    void publishReset(Version from, Version to, ResetCause cause) {
        pendingReset = new MapItem.Reset<>(from, to, cause, true);
        commits.publish(pendingReset);
    }

    void publishViewState(FeedState next) {
        viewState = next;
        commits.publish(new MapItem.State<>(next));
    }

    void publishRefusal(Throwable reason) {
        commits.publish(new MapItem.Refused<>(reason));
    }
}
