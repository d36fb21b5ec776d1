package io.distsync.internal.read;

import io.distsync.MapListener;
import io.distsync.SyncStatus;
import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.Entry;
import io.distsync.backend.FeedState;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.context.ServiceContext;
import io.distsync.internal.context.TopicFormat;
import io.distsync.internal.context.UndecodableValues;
import io.distsync.internal.value.PayloadDemand;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A map subscription without a replica. It decodes the feed and passes the result to one {@link MapListenerTask}. */
final class MapFollower<V> implements ChangeListener, Subscription, ListenerHolder {

    /*
     * Threads. The backend calls the ChangeListener methods one at a time. The monitor orders these calls with the
     * listener's recovery from an overflow.
     *
     * Overflow. Without a replica, the missed changes cannot be rebuilt from memory, so this class subscribes again to
     * get a snapshot. The log scope has no snapshot. Its listener receives the missed range and continues at the
     * current position. The application can read that range with a new subscription.
     */

    private final TopicFormat<V> format;
    private final ServiceContext context;
    private final Consumer<AutoCloseable> onClose;
    private final Broadcast<MapItem<V>> items;
    private final MapListenerTask<V> task;
    private final PayloadDemand demand;
    private final FirstLoad firstLoad;
    private List<MapItem.Stored<V>> snapshotEntries = new ArrayList<>();
    private List<Throwable> snapshotErrors = new ArrayList<>(0);
    private Set<String> undecodableKeys = new HashSet<>(0);
    private @Nullable Version snapshotHead;
    private final Scope scope;
    private Version position;
    private @Nullable Subscription subscription;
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
        this.items = new Broadcast<>(context.settings().listenerBuffer());
        Broadcast.Cursor<MapItem<V>> cursor = items.cursor();
        this.task = new MapListenerTask<>(
                format,
                scope,
                Objects.requireNonNull(listener, "listener"),
                List.of(),
                cursor,
                after,
                this::recoverFromOverflow,
                context);
        items.addReader(task, cursor);
        this.firstLoad = new FirstLoad(context, "topic", format.givenName());
        if (listener instanceof FirstLoad.NonBlockingListener own) {
            own.registered(firstLoad);
        }
    }

    void start(Version after) {
        Subscription started = context.backend().follow(format.topic().name(), after, scope, this);
        boolean alreadyClosed;
        synchronized (this) {
            subscription = started;
            alreadyClosed = closed;
        }
        if (alreadyClosed) {
            started.close();
        }
    }

    private List<MapItem<V>> recoverFromOverflow(Broadcast.Cursor<MapItem<V>> cursor, Version lastDelivered) {
        Subscription toClose;
        MapItem<V> reset;
        synchronized (this) {
            cursor.skip();
            reset = new MapItem.Reset<>(lastDelivered, position, ResetCause.OVERFLOW);
            if (scope instanceof Scope.Log) {
                return List.of(reset);
            }
            toClose = subscription;
            subscription = null;
        }
        if (toClose != null) {
            toClose.close();
        }
        synchronized (this) {
            cursor.skip();
            clearSnapshot();
        }
        start(Version.ABSENT);
        return List.of(reset);
    }

    @Override
    public synchronized void onSnapshot(Page page) {
        if (snapshotHead == null) {
            snapshotHead = page.head(); // The feed continues from the head of the first page.
        }
        for (Entry entry : page.entries()) {
            try {
                snapshotEntries.add(new MapItem.Stored<>(
                        entry.key(), ViewValue.of(format, entry.payload(), entry.version()), entry.leaseId()));
            } catch (UndecodableStateException e) {
                undecodableKeys.add(entry.key());
                MapItem.Failed.add(snapshotErrors, report(entry.key(), entry.version(), e));
            }
        }
        if (page.more()) {
            return;
        }
        position = snapshotHead;
        if (!snapshotErrors.isEmpty()) {
            items.append(new MapItem.Failed<>(snapshotErrors));
        }
        items.publish(new MapItem.Snapshot<>(snapshotEntries, undecodableKeys, position));
        clearSnapshot();
        firstLoad.loaded();
    }

    private void clearSnapshot() {
        snapshotHead = null;
        undecodableKeys = new HashSet<>(0);
        snapshotEntries = new ArrayList<>();
        snapshotErrors = new ArrayList<>(0);
    }

    @Override
    public synchronized void onChanges(List<Change> changes) {
        position = changes.get(changes.size() - 1).version();
        MapItem.Changes.append(
                items, format, changes, (change, reason) -> report(change.key(), change.version(), reason));
        items.publish();
    }

    private Throwable report(String key, Version version, UndecodableStateException reason) {
        return UndecodableValues.report(context, format, key, version, reason);
    }

    @Override
    public synchronized void onReset(Version from, Version to) {
        clearSnapshot();
        items.publish(new MapItem.Reset<>(from, to, ResetCause.HISTORY_GONE));
    }

    @Override
    public synchronized void onState(FeedState state) {
        items.publish(new MapItem.State<>(state));
    }

    @Override
    public boolean wantsPayloads() {
        return demand.wantsPayloads();
    }

    @Override
    public List<SyncStatus.ListenerStatus> listeners() {
        return List.of(task.status());
    }

    @Override
    public void close() {
        Subscription toClose;
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            toClose = subscription;
            subscription = null;
        }
        if (toClose != null) {
            toClose.close();
        }
        firstLoad.close();
        task.close();
        onClose.accept(this);
    }
}
