package io.distsync.internal.read;

import io.distsync.FeedStatus;
import io.distsync.MapListener;
import io.distsync.MapReplica;
import io.distsync.SyncStatus;
import io.distsync.Versioned;
import io.distsync.backend.Subscription;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.context.ServiceContext;
import io.distsync.version.Version;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A handle on the entries of a {@link Replica}. It owns the listeners that were added through it. */
final class DefaultMapReplica<V> implements ViewReader.MapSource<V>, ListenerHolder, FirstLoad.Holder {

    private final Replica<V> replica;
    private final ServiceContext context;
    private final Consumer<AutoCloseable> onClose;
    private final LazySet<MapListenerTask<V>> tasks = new LazySet<>();
    private final LazySet<ViewReader<V>> readers = new LazySet<>();
    private volatile @Nullable Instant closedAt;

    DefaultMapReplica(Replica<V> replica, ServiceContext context, Consumer<AutoCloseable> onClose) {
        this.replica = replica;
        this.context = context;
        this.onClose = onClose;
    }

    @Override
    public Optional<Versioned<V>> get(String key) {
        replica.firstLoad().await();
        return Optional.ofNullable(replica.entry(key)).map(ViewValue::read);
    }

    @Override
    public Map<String, Versioned<V>> entries() {
        replica.firstLoad().await();
        Map<String, Versioned<V>> entries = new TreeMap<>();
        replica.read(ViewContents::copy).forEach((key, value) -> entries.put(key, value.read()));
        return entries;
    }

    @Override
    public int size() {
        replica.firstLoad().await();
        return replica.read(ViewContents::count);
    }

    @Override
    public Set<String> keys() {
        replica.firstLoad().await();
        List<String> keys = replica.read(ViewContents::keys);
        return new TreeSet<>(keys);
    }

    @Override
    public Version version() {
        replica.firstLoad().await();
        return replica.position();
    }

    @Override
    public FirstLoad firstLoad() {
        return replica.firstLoad();
    }

    CompletableFuture<MapReplica<V>> whenLoaded() {
        return replica.firstLoad().whenLoaded(this);
    }

    @Override
    public FeedStatus status() {
        Instant since = closedAt;
        return since == null ? replica.status() : new FeedStatus.Stale(since);
    }

    @Override
    public Subscription onChange(MapListener<V> listener) {
        MapListenerForm.checkPrevious(listener, true);
        MapListenerTask<V> task = add(listener);
        replica.firstLoad().awaitForListener(listener, task);
        return () -> end(task);
    }

    /** Adds a listener without waiting for the first load. */
    MapListenerTask<V> add(MapListener<V> listener) {
        Objects.requireNonNull(listener, "listener");
        if (closedAt != null) {
            throw new ServiceClosedException("the replica is closed");
        }
        MapListenerTask<V> task = replica.mapListeners().add(listener);
        tasks.add(task);
        if (closedAt != null) {
            end(task);
        }
        return task;
    }

    @Override
    public ViewReader<V> newReader() {
        ViewReader<V> reader = new ViewReader<>(replica, context, readers::remove);
        readers.add(reader);
        if (closedAt != null) {
            reader.onHandleClosed();
        }
        return reader;
    }

    EarlierEntries.Keys keysOfFeed() {
        return replica.keys();
    }

    private void end(MapListenerTask<V> task) {
        tasks.remove(task);
        task.close(); // first, because a running step still uses its cursor
        replica.mapListeners().remove(task);
    }

    @Override
    public List<SyncStatus.ListenerStatus> listeners() {
        return tasks.list().stream().map(ListenerTask::status).toList();
    }

    @Override
    public void close() {
        synchronized (this) {
            if (closedAt != null) {
                return;
            }
            closedAt = context.time().instant();
        }
        tasks.list().forEach(this::end);
        readers.list().forEach(ViewReader::onHandleClosed);
        onClose.accept(this);
    }
}
