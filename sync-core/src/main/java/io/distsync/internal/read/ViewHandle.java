package io.distsync.internal.read;

import io.distsync.FeedStatus;
import io.distsync.SyncStatus;
import io.distsync.backend.Subscription;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.context.FirstLoad;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A handle or subscription on a view. It owns the consumers that were added through it. */
class ViewHandle<T, V extends View<T>> implements Subscription {

    final V view;

    private final Consumer<Subscription> onClose;
    private final Set<SerialTask> tasks = ConcurrentHashMap.newKeySet(0);
    private volatile @Nullable Instant closedAt;

    ViewHandle(V view, Consumer<Subscription> onClose) {
        this.view = view;
        this.onClose = onClose;
    }

    public final FirstLoad firstLoad() {
        return view.firstLoad;
    }

    /** Starts a listener without waiting for the first load. */
    final Subscription listen(ListenerTask<T> task) {
        requireOpen();
        add(task);
        task.start();
        return () -> {
            remove(task);
            task.close();
        };
    }

    final void add(SerialTask task) {
        tasks.add(task);
        if (isClosed()) {
            task.onHandleClosed();
        }
    }

    final void remove(SerialTask task) {
        tasks.remove(task);
    }

    final boolean hasConsumers() {
        return !tasks.isEmpty();
    }

    final Stream<SyncStatus.ListenerStatus> listeners() {
        return tasks.stream()
                .flatMap(task ->
                        task instanceof ListenerTask<?> listener ? Stream.of(listener.status()) : Stream.empty());
    }

    final FeedStatus statusOf(ViewStatus ofView) {
        Instant since = closedAt;
        return since == null ? ofView.get() : new FeedStatus.Stale(since);
    }

    final boolean isClosed() {
        return closedAt != null;
    }

    final void requireOpen() {
        if (isClosed()) {
            throw new ServiceClosedException("the handle on topic '" + view.format.givenName() + "' is closed");
        }
    }

    @Override
    public final void close() {
        synchronized (this) {
            if (isClosed()) {
                return;
            }
            closedAt = view.context.time().instant();
        }
        for (SerialTask task : tasks) {
            remove(task);
            task.onHandleClosed();
        }
        onClose.accept(this);
    }
}
