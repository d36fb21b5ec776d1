package io.distsync;

import io.distsync.backend.LeaseRule;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.log.LogEvent;
import io.distsync.version.Version;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A service's state for one topic: the update pipeline and, while a handle is open, the replica. */
final class TopicRuntime<T> {

    /*
     * Threads. The monitor guards the creation and removal of the replica. It is never held during a call to the
     * backend or during a callback from the backend.
     */

    private static final Logger log = LoggerFactory.getLogger(TopicRuntime.class);
    private static final String STATE_KEY = "";

    private final UpdatePipeline<T> pipeline;
    private final LazySet<AutoCloseable> openHandles = new LazySet<>();
    private @Nullable Replica<T> replica;

    TopicRuntime(Topic<T> topic, ServiceContext context) {
        this.pipeline = new UpdatePipeline<>(
                new TopicFormat<>(topic, context.formats().format(topic.type()), context.limits()), context, this);
    }

    Topic<T> topic() {
        return pipeline.topic();
    }

    TopicFormat<T> format() {
        return pipeline.format();
    }

    UpdatePipeline<T> pipeline() {
        return pipeline;
    }

    ServiceContext context() {
        return pipeline.context();
    }

    // --- the single state -------------------------------------------------------------------------------------------

    Versioned<T> update(UnaryOperator<T> update) {
        return new Operations.Update<>(pipeline, STATE_KEY, update, LeaseRule.keep()).run();
    }

    CompletableFuture<Versioned<T>> updateAsync(UnaryOperator<T> update) {
        return new Operations.Update<>(pipeline, STATE_KEY, update, LeaseRule.keep()).start();
    }

    Versioned<T> send(T state) {
        return sendOperation(state).run();
    }

    CompletableFuture<Versioned<T>> sendAsync(T state) {
        return sendOperation(state).start();
    }

    private Operation<T, Versioned<T>> sendOperation(T state) {
        return new Operations.Send<>(pipeline, STATE_KEY, nonNull(state), LeaseRule.none());
    }

    CasResult<T> compareAndSet(Version expected, T state) {
        return compareAndSetOperation(expected, state).run();
    }

    CompletableFuture<CasResult<T>> compareAndSetAsync(Version expected, T state) {
        return compareAndSetOperation(expected, state).start();
    }

    private Operation<T, CasResult<T>> compareAndSetOperation(Version expected, T state) {
        Objects.requireNonNull(expected, "expected");
        return new Operations.CompareAndSet<>(pipeline, STATE_KEY, expected, nonNull(state), LeaseRule.keep());
    }

    boolean delete() {
        return new Operations.Delete<>(pipeline, STATE_KEY).run();
    }

    CompletableFuture<Boolean> deleteAsync() {
        return new Operations.Delete<>(pipeline, STATE_KEY).start();
    }

    Optional<Versioned<T>> fetch() {
        return fetchOperation(STATE_KEY).run();
    }

    CompletableFuture<Optional<Versioned<T>>> fetchAsync() {
        return fetchOperation(STATE_KEY).start();
    }

    // --- shared with maps -------------------------------------------------------------------------------------------

    Operation<T, Optional<Versioned<T>>> fetchOperation(String key) {
        return new ReadOperation<T, Page, Optional<Versioned<T>>>(
                pipeline,
                () -> context().backend().read(topic().name(), Selection.keys(key)),
                page -> page.entries().stream().findFirst().map(pipeline.format()::versioned));
    }

    T nonNull(T value) {
        return Objects.requireNonNull(
                value, () -> "a state of topic '" + topic().givenName() + "' must not be null; delete it instead");
    }

    // --- handles ----------------------------------------------------------------------------------------------------

    DefaultDistributedSync<T> sync() {
        Replica<T> view = acquire();
        return track(new DefaultDistributedSync<>(topic(), view, context(), handle -> {
            untrack(handle);
            release(view);
        }));
    }

    CompletableFuture<DistributedSync<T>> syncAsync() {
        DefaultDistributedSync<T> handle = sync();
        CompletableFuture<DistributedSync<T>> ready = handle.whenCurrent().thenApply(current -> handle);
        CompletableFuture<?> unused = ready.exceptionally(cancelled -> {
            handle.close();
            return handle;
        });
        return ready;
    }

    SyncMap<T> map() {
        return new DefaultSyncMap<>(this);
    }

    /** Registers a handle to be closed with the service. */
    <C extends AutoCloseable> C track(C closeable) {
        openHandles.add(closeable);
        return closeable;
    }

    void untrack(AutoCloseable closeable) {
        openHandles.remove(closeable);
    }

    /** Returns the replica, and subscribes it on first use. Each call needs one matching {@link #release}. */
    Replica<T> acquire() {
        if (!topic().options().logPayloads()) {
            throw new IllegalArgumentException("topic '" + topic().givenName()
                    + "' logs keys only and cannot be followed as a whole; follow keys of it:"
                    + " SyncMap.follow(Scope.keys(...), ...)");
        }
        pipeline.requireOpen();
        Replica<T> view;
        boolean first;
        synchronized (this) {
            first = replica == null;
            view = first ? new Replica<>(format(), context(), this) : Objects.requireNonNull(replica);
            CachedEntry known = pipeline.cache().singleState();
            if (first && known != null) {
                view.seed(known);
            }
            replica = view;
            pipeline.planner().attach(view);
            view.retain();
        }
        if (first) {
            try {
                view.start();
            } catch (RuntimeException e) {
                release(view);
                throw e;
            }
        }
        return view;
    }

    void release(Replica<T> view) {
        synchronized (this) {
            if (!view.release()) {
                return;
            }
            if (replica == view) {
                replica = null;
                pipeline.planner().attach(null);
            }
        }
        view.close();
    }

    private synchronized @Nullable Replica<T> replica() {
        return replica;
    }

    // --- status and closing -----------------------------------------------------------------------------------------

    SyncStatus.TopicStatus status() {
        Replica<T> view = replica();
        Version version = pipeline.cache().head();
        Object value = null;
        FeedStatus feed = null;
        Version position = null;
        Instant asOf = null;
        if (view != null) {
            position = view.position();
            version = position.isNewerThan(version) ? position : version;
            value = view.current().value();
            feed = view.status();
            asOf = view.currentAsOf();
        }
        List<SyncStatus.ListenerStatus> listeners = new ArrayList<>();
        for (AutoCloseable each : openHandles.list()) {
            if (each instanceof ListenerHolder holder) {
                listeners.addAll(holder.listeners());
            }
        }
        return new SyncStatus.TopicStatus(
                topic().givenName(),
                topic().type().getTypeName(),
                version,
                value,
                feed,
                position,
                asOf,
                pipeline.pendingCount(),
                listeners);
    }

    void rejectNewOperations() {
        pipeline.rejectNewOperations();
    }

    void awaitIdle(long endNanos) {
        pipeline.awaitIdle(endNanos);
    }

    void close() {
        pipeline.close();
        closeAll(openHandles.list());
    }

    /** Closes each handle and logs any failure. */
    void closeAll(Collection<AutoCloseable> handles) {
        for (AutoCloseable each : List.copyOf(handles)) {
            try {
                each.close();
            } catch (Exception e) {
                LogEvent.HANDLE_NOT_CLOSED
                        .on(log)
                        .setCause(e)
                        .log("Failed to close a handle of topic '{}'", topic().givenName());
            }
        }
    }
}
