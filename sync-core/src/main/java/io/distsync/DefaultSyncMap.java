package io.distsync;

import io.distsync.backend.Lease;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.error.ServiceClosedException;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Turns each call into an {@link Operation}. The blocking and asynchronous forms share a factory method. */
final class DefaultSyncMap<V> implements SyncMap<V> {

    private final TopicRuntime<V> runtime;
    private final UpdatePipeline<V> pipeline;
    private final Set<AutoCloseable> openHandles = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    DefaultSyncMap(TopicRuntime<V> runtime) {
        this.runtime = runtime;
        this.pipeline = runtime.pipeline();
    }

    ServiceContext context() {
        return runtime.context();
    }

    @Override
    public Topic<V> topic() {
        return runtime.topic();
    }

    @Override
    public Versioned<V> update(String key, UnaryOperator<V> update) {
        return updateOperation(key, update, LeaseRule.keep()).run();
    }

    @Override
    public CompletableFuture<Versioned<V>> updateAsync(String key, UnaryOperator<V> update) {
        return updateOperation(key, update, LeaseRule.keep()).start();
    }

    @Override
    public Versioned<V> update(String key, UnaryOperator<V> update, LeaseOptions lease) {
        return updateOperation(key, update, lease.rule()).run();
    }

    @Override
    public CompletableFuture<Versioned<V>> updateAsync(String key, UnaryOperator<V> update, LeaseOptions lease) {
        return updateOperation(key, update, lease.rule()).start();
    }

    private Operation<V, Versioned<V>> updateOperation(String key, UnaryOperator<V> update, LeaseRule lease) {
        requireOpen();
        return new Operations.Update<>(pipeline, Limits.checkKey(key), update, lease);
    }

    @Override
    public Versioned<V> put(String key, V value) {
        return putOperation(key, value, LeaseRule.none()).run();
    }

    @Override
    public CompletableFuture<Versioned<V>> putAsync(String key, V value) {
        return putOperation(key, value, LeaseRule.none()).start();
    }

    @Override
    public Versioned<V> put(String key, V value, LeaseOptions lease) {
        return putOperation(key, value, lease.rule()).run();
    }

    @Override
    public CompletableFuture<Versioned<V>> putAsync(String key, V value, LeaseOptions lease) {
        return putOperation(key, value, lease.rule()).start();
    }

    private Operation<V, Versioned<V>> putOperation(String key, V value, LeaseRule lease) {
        requireOpen();
        return new Operations.Send<>(pipeline, Limits.checkKey(key), runtime.nonNull(value), lease);
    }

    @Override
    public Optional<Versioned<V>> get(String key) {
        return getOperation(key).run();
    }

    @Override
    public CompletableFuture<Optional<Versioned<V>>> getAsync(String key) {
        return getOperation(key).start();
    }

    private Operation<V, Optional<Versioned<V>>> getOperation(String key) {
        requireOpen();
        return runtime.fetchOperation(Limits.checkKey(key));
    }

    @Override
    public CasResult<V> compareAndSet(String key, Version expected, V value) {
        return compareAndSetOperation(key, expected, value).run();
    }

    @Override
    public CompletableFuture<CasResult<V>> compareAndSetAsync(String key, Version expected, V value) {
        return compareAndSetOperation(key, expected, value).start();
    }

    private Operation<V, CasResult<V>> compareAndSetOperation(String key, Version expected, V value) {
        requireOpen();
        Objects.requireNonNull(expected, "expected");
        return new Operations.CompareAndSet<>(
                pipeline, Limits.checkKey(key), expected, runtime.nonNull(value), LeaseRule.keep());
    }

    @Override
    public boolean remove(String key) {
        return removeOperation(key).run();
    }

    @Override
    public CompletableFuture<Boolean> removeAsync(String key) {
        return removeOperation(key).start();
    }

    private Operation<V, Boolean> removeOperation(String key) {
        requireOpen();
        return new Operations.Delete<>(pipeline, Limits.checkKey(key));
    }

    @Override
    public CommitOutcome<V> commit(Consumer<CommitBuilder<V>> commit) {
        return commitOperation(commit).run();
    }

    @Override
    public CompletableFuture<CommitOutcome<V>> commitAsync(Consumer<CommitBuilder<V>> commit) {
        return commitOperation(commit).start();
    }

    @Override
    @Deprecated
    public CompletableFuture<CommitOutcome<V>> commitAsync(Consumer<CommitBuilder<V>> commit, Executor executor) {
        return commitOperation(commit).start(executor);
    }

    Operation<V, CommitOutcome<V>> commitOperation(Consumer<CommitBuilder<V>> commit) {
        requireOpen();
        CommitBuilder<V> builder = new CommitBuilder<>(runtime.format());
        commit.accept(builder);
        return new CommitOperation<>(pipeline, builder);
    }

    @Override
    public MapPage<V> read(Selection selection) {
        return readOperation(selection).run();
    }

    @Override
    public CompletableFuture<MapPage<V>> readAsync(Selection selection) {
        return readOperation(selection).start();
    }

    @Override
    @Deprecated
    public CompletableFuture<MapPage<V>> readAsync(Selection selection, Executor executor) {
        return readOperation(selection).start(executor);
    }

    @Override
    public CompletableFuture<MapPage<V>> readAllAsync(String prefix) {
        requireOpen();
        return new MapScan<>(runtime, prefix).start();
    }

    Operation<V, MapPage<V>> readOperation(Selection selection) {
        requireOpen();
        Objects.requireNonNull(selection, "selection");
        return new ReadOperation<V, Page, MapPage<V>>(
                pipeline, () -> runtime.context().backend().read(topic().name(), selection), pipeline.format()::page);
    }

    @Override
    public List<Lease> keepAlive(Collection<Lease> leases) {
        return renewOperation(leases).run();
    }

    @Override
    public CompletableFuture<List<Lease>> keepAliveAsync(Collection<Lease> leases) {
        return renewOperation(leases).start();
    }

    @Override
    @Deprecated
    public CompletableFuture<List<Lease>> keepAliveAsync(Collection<Lease> leases, Executor executor) {
        return renewOperation(leases).start(executor);
    }

    Operation<V, List<Lease>> renewOperation(Collection<Lease> leases) {
        requireOpen();
        List<Lease> all = List.copyOf(leases);
        return new ReadOperation<V, List<Lease>, List<Lease>>(
                pipeline, () -> runtime.context().backend().keepAlive(all), gone -> gone);
    }

    @Override
    public Subscription follow(Scope scope, Version after, MapListener<V> listener) {
        requireOpen();
        MapFollower<V> follower = new MapFollower<>(runtime, scope, after, listener, this::untrack);
        openHandles.add(follower);
        runtime.track(follower);
        follower.start(after);
        return follower;
    }

    @Override
    public MapReplica<V> replica() {
        requireOpen();
        Replica<V> view = runtime.acquire();
        DefaultMapReplica<V> replica = new DefaultMapReplica<>(view, runtime.context(), handle -> {
            untrack(handle);
            runtime.release(view);
        });
        openHandles.add(replica);
        return runtime.track(replica);
    }

    private void untrack(AutoCloseable handle) {
        openHandles.remove(handle);
        runtime.untrack(handle);
    }

    private void requireOpen() {
        if (closed) {
            throw new ServiceClosedException("the map of topic '" + topic().givenName() + "' is closed");
        }
    }

    @Override
    public void close() {
        closed = true;
        runtime.closeAll(openHandles);
    }
}
