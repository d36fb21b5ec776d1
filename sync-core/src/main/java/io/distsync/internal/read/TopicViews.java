package io.distsync.internal.read;

import io.distsync.DistributedSync;
import io.distsync.MapListener;
import io.distsync.MapReplica;
import io.distsync.SyncStatus;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.internal.context.CachedEntry;
import io.distsync.internal.context.EntryWrites;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.context.LocalView;
import io.distsync.internal.context.ServiceContext;
import io.distsync.internal.context.TopicFormat;
import io.distsync.internal.log.LogEvent;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The handles and subscriptions of one node for one topic. The handles of the whole topic share one replica, and so do
 * those of one entry. A replica exists while a handle is open.
 *
 * @param <T> the type of the topic's values
 */
public final class TopicViews<T> {

    /*
     * Threads. The monitor guards the creation and removal of the replica. It is never held during a call to the
     * backend or during a callback from the backend.
     */

    /** Connects the views with the topic's writes. An open handle or subscription keeps the owner reachable. */
    public interface Owner {

        /** Throws {@link io.distsync.error.ServiceClosedException} if the service is closing. */
        void requireOpen();

        /** Returns the single state as the writes last saw it, or {@code null} if it is not cached. */
        @Nullable
        CachedEntry cachedState();

        /** Receives the replica while a handle is open, and {@code null} after the last handle has closed. */
        void attach(@Nullable LocalView view);
    }

    private static final Logger log = LoggerFactory.getLogger(TopicViews.class);

    private static final String WHOLE_TOPIC = "";

    private final TopicFormat<T> format;
    private final ServiceContext context;
    private final EntryWrites<T> writes;
    private final Owner owner;
    private final LazySet<AutoCloseable> openHandles = new LazySet<>();
    private final Replicas<T> replicas = new Replicas<>();

    /** Creates the views of a topic, without subscribing to it. */
    public TopicViews(TopicFormat<T> format, ServiceContext context, EntryWrites<T> writes, Owner owner) {
        this.format = format;
        this.context = context;
        this.writes = writes;
        this.owner = owner;
    }

    // --- handles ----------------------------------------------------------------------------------------------------

    /** Opens a handle on the single state. */
    public DistributedSync<T> sync() {
        return openSync(WHOLE_TOPIC, null);
    }

    /** Opens a handle on one entry. The group is that of {@link #replica}. */
    public DistributedSync<T> sync(String key, Set<AutoCloseable> group) {
        return openSync(key, group);
    }

    /** Opens a handle on the single state and completes once it is current. Cancelling the future closes the handle. */
    public CompletableFuture<DistributedSync<T>> syncAsync() {
        return syncAsync(WHOLE_TOPIC, null);
    }

    /** Opens a handle on one entry, as {@link #syncAsync()} does. */
    public CompletableFuture<DistributedSync<T>> syncAsync(String key, @Nullable Set<AutoCloseable> group) {
        DefaultDistributedSync<T> handle = openSync(key, group);
        return closingOnFailure(handle.whenCurrent().thenApply(current -> handle), handle::close);
    }

    private static <H> CompletableFuture<H> closingOnFailure(CompletableFuture<H> opening, Runnable close) {
        var unused = opening.whenComplete((handle, failure) -> {
            if (failure != null) {
                close.run();
            }
        });
        return opening;
    }

    private DefaultDistributedSync<T> openSync(String key, @Nullable Set<AutoCloseable> group) {
        Replica<T> view = acquire(key);
        DefaultDistributedSync<T> handle = new DefaultDistributedSync<>(key, format, view, writes, context, closed -> {
            untrack(closed, group);
            release(key, view);
        });
        track(handle, group);
        return handle;
    }

    /**
     * Opens a handle on all entries.
     *
     * @param group a thread-safe set that contains the handle while it is open; see {@link #closeAll}
     */
    public MapReplica<T> replica(Set<AutoCloseable> group) {
        return openReplica(group);
    }

    /** Opens a {@link #replica} and completes once it has loaded. Cancelling the future closes the handle. */
    public CompletableFuture<MapReplica<T>> replicaAsync(Set<AutoCloseable> group) {
        DefaultMapReplica<T> handle = openReplica(group);
        return closingOnFailure(handle.whenLoaded(), handle::close);
    }

    private DefaultMapReplica<T> openReplica(Set<AutoCloseable> group) {
        Replica<T> view = acquire(WHOLE_TOPIC);
        DefaultMapReplica<T> handle = new DefaultMapReplica<>(view, context, closed -> {
            untrack(closed, group);
            release(WHOLE_TOPIC, view);
        });
        track(handle, group);
        return handle;
    }

    /**
     * Subscribes the listener to the scope. The listeners that receive all entries as changes share the replica and its load.
     *
     * @param group a thread-safe set that contains the subscription while it is open; see {@link #closeAll}
     */
    public Subscription follow(Scope scope, Version after, MapListener<T> listener, Set<AutoCloseable> group) {
        Objects.requireNonNull(scope, "scope");
        Objects.requireNonNull(listener, "listener");
        boolean canHaveReplica = format.topic().options().logPayloads();
        MapListenerForm.checkPrevious(listener, canHaveReplica && after.isAbsent() && !(scope instanceof Scope.Log));
        if (canHaveReplica
                && scope instanceof Scope.Entries
                && after.isAbsent()
                && !MapListenerForm.of(listener).takesSnapshots()) {
            return followReplica(listener, group);
        }
        MapFollower<T> follower =
                new MapFollower<>(format, context, scope, after, listener, closed -> untrack(closed, group));
        EarlierEntries earlier = follower.earlierEntries();
        track(follower, group);
        try {
            follower.start(after);
            if (earlier != null && canHaveReplica) {
                return loadKeys(earlier, follower, group);
            } else if (earlier != null) {
                earlier.provide(EarlierEntries.Keys.UNKNOWN);
            }
        } catch (RuntimeException e) {
            follower.close();
            throw e;
        }
        return follower;
    }

    private Subscription followReplica(MapListener<T> listener, Set<AutoCloseable> group) {
        DefaultMapReplica<T> handle = openReplica(group);
        MapListenerTask<T> task = handle.add(listener);
        if (listener instanceof FirstLoad.NonBlockingListener own) {
            own.registered(handle.firstLoad(), task);
        }
        return handle::close;
    }

    /** Holds the replica until it has loaded. The result ends the load and the follower. */
    private Subscription loadKeys(EarlierEntries earlier, MapFollower<T> follower, Set<AutoCloseable> group) {
        DefaultMapReplica<T> handle = openReplica(group);
        var unused = handle.whenLoaded().whenComplete((loaded, failure) -> {
            earlier.provide(failure == null ? handle.keysOfFeed() : EarlierEntries.Keys.UNKNOWN);
            handle.close();
        });
        return () -> {
            handle.close();
            follower.close();
        };
    }

    private void track(AutoCloseable handle, @Nullable Set<AutoCloseable> group) {
        if (group != null) {
            group.add(handle);
        }
        openHandles.add(handle);
    }

    private void untrack(AutoCloseable handle, @Nullable Set<AutoCloseable> group) {
        if (group != null) {
            group.remove(handle);
        }
        openHandles.remove(handle);
    }

    // --- the replica ------------------------------------------------------------------------------------------------

    /** Returns the replica, and subscribes it on first use. Each call needs one matching {@link #release}. */
    private Replica<T> acquire(String key) {
        if (!format.topic().options().logPayloads()) {
            throw new IllegalArgumentException("topic '" + format.givenName()
                    + "' logs keys only and has no local view; follow keys of it:"
                    + " SyncMap.follow(Scope.keys(...), ...)");
        }
        owner.requireOpen();
        Replica<T> view;
        boolean first;
        synchronized (this) {
            Replica<T> replica = replicas.get(key);
            first = replica == null;
            view = first ? new Replica<>(key, format, context, owner) : Objects.requireNonNull(replica);
            CachedEntry known = owner.cachedState();
            if (first && key.isEmpty() && known != null) {
                view.seed(known);
            }
            replicas.add(key, view);
            owner.attach(replicas);
            view.retain();
        }
        if (first) {
            try {
                view.start();
            } catch (RuntimeException e) {
                release(key, view);
                throw e;
            }
        }
        return view;
    }

    private void release(String key, Replica<T> view) {
        synchronized (this) {
            if (!view.release()) {
                return;
            }
            replicas.remove(key);
            if (replicas.isEmpty()) {
                owner.attach(null);
            }
        }
        view.close();
    }

    // --- status and closing -----------------------------------------------------------------------------------------

    /**
     * Returns the status of the topic.
     *
     * @param head the newest version that the topic's writes have seen
     */
    public SyncStatus.TopicStatus status(Version head, int pendingUpdates) {
        List<ViewReport> reports = new ArrayList<>();
        replicas.forEach(replica -> reports.add(replica.report()));
        List<SyncStatus.ListenerStatus> listeners = new ArrayList<>();
        for (AutoCloseable each : openHandles.list()) {
            if (each instanceof ListenerHolder holder) {
                listeners.addAll(holder.listeners());
            }
            if (each instanceof MapFollower<?> follower && !follower.isStartingForRecipe()) {
                reports.add(follower.report());
            }
        }
        ViewReport worst = reports.stream().min(ViewReport.WORST_FIRST).orElse(null);
        Version position = reports.stream()
                .map(ViewReport::position)
                .max(Comparator.naturalOrder())
                .orElse(null);
        Replica<T> view = replicas.get(WHOLE_TOPIC);
        return new SyncStatus.TopicStatus(
                format.givenName(),
                format.topic().type().getTypeName(),
                position != null && position.isNewerThan(head) ? position : head,
                view == null ? null : view.current().forStatus(),
                worst == null ? null : worst.feed(),
                position,
                worst == null ? null : worst.currentAsOf(),
                pendingUpdates,
                listeners);
    }

    /** Closes all handles and subscriptions. */
    public void close() {
        closeAll(openHandles.list());
    }

    /** Closes each handle and logs any failure. */
    public void closeAll(Collection<AutoCloseable> handles) {
        for (AutoCloseable each : List.copyOf(handles)) {
            try {
                each.close();
            } catch (Exception e) {
                LogEvent.HANDLE_NOT_CLOSED
                        .on(log)
                        .setCause(e)
                        .log("Failed to close a handle of topic '{}'", format.givenName());
            }
        }
    }
}
