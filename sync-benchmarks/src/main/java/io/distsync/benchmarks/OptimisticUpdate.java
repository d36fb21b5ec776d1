package io.distsync.benchmarks;

import io.distsync.Delivery;
import io.distsync.DistributedSync;
import io.distsync.SyncListenerCallbacks;
import io.distsync.SyncService;
import io.distsync.Versioned;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The distsync contender: a service on the given backend. */
final class OptimisticUpdate implements SharedState {

    private final SyncBackend backend;
    private final SyncService service;
    private @Nullable DistributedSync<AppState> handle;

    OptimisticUpdate(SyncBackend backend) {
        this(backend, true);
    }

    private OptimisticUpdate(SyncBackend backend, boolean yields) {
        this.backend = backend;
        this.service = SyncService.builder(backend).yieldBeforeParking(yields).build();
    }

    static OptimisticUpdate local() {
        return new OptimisticUpdate(LocalSyncBackend.create());
    }

    static OptimisticUpdate on(String uri) {
        return new OptimisticUpdate(
                RedisSyncBackend.builder(RedisURI.create(uri)).build());
    }

    /** Returns a contender with its own keys. Its callers do not yield, as at low rates or with a distant Redis. */
    static OptimisticUpdate parking(String uri) {
        return new OptimisticUpdate(
                RedisSyncBackend.builder(RedisURI.create(uri))
                        .prefix("parking:")
                        .build(),
                false);
    }

    /** Opens a handle, so that the service knows the state before it updates it. */
    OptimisticUpdate following() {
        handle = service.syncAsync(AppState.class).join();
        return this;
    }

    @Override
    public void awaitConnected() {
        Checks.eventually("the backend is connected", () -> backend.info().unreachableSince() == null);
    }

    @Override
    public void increment() {
        service.optimisticUpdate(AppState.class, AppState::incremented);
    }

    CompletableFuture<?> incrementAsync() {
        return service.optimisticUpdateAsync(AppState.class, AppState::incremented);
    }

    @Override
    public void incrementWithNote(String note) {
        service.optimisticUpdate(AppState.class, state -> state.incremented(note));
    }

    @Override
    public long localCounter() {
        return Objects.requireNonNull(handle, "No handle is open").get().counter();
    }

    @Override
    public long fetchCounter() {
        return Checks.stored(service);
    }

    @Override
    public void check(long updates) {
        Versioned<AppState> stored = service.fetchLatest(AppState.class).orElseThrow();
        Checks.requireEqual("counter", stored.value().counter(), updates);
        Checks.requireEqual("revision", stored.version().revision(), updates);
    }

    @Override
    public void listen(LongConsumer listener) {
        listen(List.of(listener));
    }

    @Override
    public void listen(List<LongConsumer> listeners) {
        DistributedSync<AppState> view = service.syncAsync(AppState.class).join();
        listeners.forEach(listener -> view.onChange(Delivery.EVERY, callbacks(listener)));
    }

    private static SyncListenerCallbacks<AppState> callbacks(LongConsumer listener) {
        return new SyncListenerCallbacks<>() {
            @Override
            public void onChange(Versioned<AppState> state) {
                listener.accept(state.value().counter());
            }

            @Override
            public void onReset(Version from, Version to, Versioned<AppState> current) {
                listener.accept(-1); // reports a gap
            }
        };
    }

    @Override
    public void close() {
        service.close();
        backend.close();
    }
}
