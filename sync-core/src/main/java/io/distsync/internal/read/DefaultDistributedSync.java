package io.distsync.internal.read;

import io.distsync.Delivery;
import io.distsync.DistributedSync;
import io.distsync.FeedStatus;
import io.distsync.SyncListenerCallbacks;
import io.distsync.SyncStatus;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.Subscription;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.backend.LeaseChoice;
import io.distsync.internal.context.EntryWrites;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.context.ListenerActivity;
import io.distsync.internal.context.ServiceContext;
import io.distsync.internal.context.TopicFormat;
import io.distsync.version.Version;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A handle on the single state of a {@link Replica}. It owns the listeners that were added through it. */
final class DefaultDistributedSync<T> implements DistributedSync<T>, ListenerHolder, FirstLoad.Holder {

    private final String key;
    private final TopicFormat<T> format;
    private final Replica<T> replica;
    private final EntryWrites<T> writes;
    private final ViewContents<T> contents;
    private final FirstLoad firstLoad;
    private final ServiceContext context;
    private final Consumer<AutoCloseable> onClose;
    private final AtomicReference<Version> reported;
    private final LazySet<SerialTask> tasks = new LazySet<>();
    private final LazySet<ViewReader<T>> readers = new LazySet<>();
    private volatile @Nullable Instant closedAt;

    /** The version at the time of opening, if the view was still loading then. The first read clears it. */
    private volatile @Nullable Version versionBeforeLoad;

    DefaultDistributedSync(
            String key,
            TopicFormat<T> format,
            Replica<T> replica,
            EntryWrites<T> writes,
            ServiceContext context,
            Consumer<AutoCloseable> onClose) {
        this.key = key;
        this.format = format;
        this.replica = replica;
        this.writes = writes;
        this.contents = replica.contents();
        this.firstLoad = replica.firstLoad();
        this.context = context;
        this.onClose = onClose;
        boolean isLoaded = firstLoad.isLoaded();
        this.reported = new AtomicReference<>(replica.current().version());
        this.versionBeforeLoad = isLoaded ? null : reported.get();
    }

    @Override
    public Topic<T> topic() {
        return format.topic();
    }

    @Override
    public T get() {
        return versioned().value();
    }

    @Override
    public Versioned<T> versioned() {
        firstLoad.await();
        startAtLoadedState();
        return contents.single().read();
    }

    /** The first load is no change for a caller that has never seen the view without it. */
    private void startAtLoadedState() {
        Version before = versionBeforeLoad;
        if (before != null) {
            versionBeforeLoad = null;
            reported.compareAndSet(before, Objects.requireNonNullElse(replica.loadedVersion(), before));
        }
    }

    @Override
    public Versioned<T> update(UnaryOperator<T> update) {
        requireOpen();
        return writes.update(key, update, LeaseChoice.KEEP);
    }

    @Override
    public CompletableFuture<Versioned<T>> updateAsync(UnaryOperator<T> update) {
        requireOpen();
        return writes.updateAsync(key, update, LeaseChoice.KEEP);
    }

    @Override
    public Versioned<T> put(T value) {
        requireOpen();
        return writes.put(key, value, LeaseChoice.NONE);
    }

    @Override
    public CompletableFuture<Versioned<T>> putAsync(T value) {
        requireOpen();
        return writes.putAsync(key, value, LeaseChoice.NONE);
    }

    @Override
    public FirstLoad firstLoad() {
        return firstLoad;
    }

    @Override
    public FeedStatus status() {
        Instant since = closedAt;
        return since == null ? replica.status() : new FeedStatus.Stale(since);
    }

    @Override
    public boolean changed(Duration timeout) throws InterruptedException {
        long end = context.time().nanos() + timeout.toNanos();
        while (closedAt == null) {
            Version seen = Objects.requireNonNull(reported.get());
            if (!replica.awaitChange(seen, end - context.time().nanos(), () -> closedAt != null)) {
                return false;
            }
            if (reported.compareAndSet(seen, replica.current().version())) {
                return true;
            }
        }
        return false;
    }

    @Override
    public Subscription onChange(Delivery delivery, SyncListenerCallbacks<T> callbacks) {
        Objects.requireNonNull(callbacks, "callbacks");
        requireOpen();
        replica.expectState(callbacks.name());
        StateHub<T> hub = replica.stateListeners();
        String topic = format.givenName();
        ListenerTask task = delivery == Delivery.EVERY
                ? hub.addReader(cursor -> new EveryListener<>(hub, cursor, callbacks, topic, firstLoad, context))
                : hub.addWatcher(seen -> new LatestListener<>(hub, seen, callbacks, topic, firstLoad, context));
        ListenerActivity.add(format, context, task);
        Subscription subscription = register(task);
        if (delivery == Delivery.EVERY || callbacks instanceof FirstLoad.NonBlockingListener) {
            firstLoad.awaitForListener(callbacks, task);
        }
        return subscription;
    }

    @Override
    public Flow.Publisher<Versioned<T>> publisher() {
        Flow.Publisher<Versioned<T>> states = subscriber -> {
            Objects.requireNonNull(subscriber, "subscriber");
            StatePublisher<T> publisher = replica.stateListeners()
                    .addReader(cursor -> new StatePublisher<>(replica, cursor, subscriber, this::end, context));
            tasks.add(publisher);
            if (publisher.isClosed()) {
                tasks.remove(publisher); // the subscriber has already cancelled
            } else if (closedAt != null) {
                publisher.complete();
            }
        };
        return new ViewReader.Source<>(states, this::newReader);
    }

    private ViewReader<T> newReader() {
        requireOpen();
        ViewReader<T> reader = new ViewReader<>(replica, context, readers::remove);
        readers.add(reader);
        if (closedAt != null) {
            reader.onHandleClosed();
        }
        return reader;
    }

    /** Returns a future that completes when the view is current. */
    CompletableFuture<Void> whenCurrent() {
        return replica.whenCurrent().thenRun(this::startAtLoadedState);
    }

    private Subscription register(SerialTask task) {
        tasks.add(task);
        if (closedAt != null) {
            end(task);
        }
        return () -> end(task);
    }

    private void end(SerialTask task) {
        tasks.remove(task);
        task.close(); // first, because a running step still uses its cursor
        replica.stateListeners().remove(task);
    }

    @Override
    public List<SyncStatus.ListenerStatus> listeners() {
        return tasks.list().stream()
                .filter(ListenerTask.class::isInstance)
                .map(task -> ((ListenerTask) task).status())
                .toList();
    }

    private void requireOpen() {
        if (closedAt != null) {
            throw new ServiceClosedException("the handle on topic '" + format.givenName() + "' is closed");
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            if (closedAt != null) {
                return;
            }
            closedAt = context.time().instant();
        }
        for (SerialTask task : tasks.list()) {
            if (task instanceof StatePublisher<?> publisher) {
                publisher.complete();
            } else {
                end(task);
            }
        }
        readers.list().forEach(ViewReader::onHandleClosed);
        replica.signalAll();
        onClose.accept(this);
    }
}
