package io.distsync.benchmarks.state;

import io.distsync.Delivery;
import io.distsync.DistributedSync;
import io.distsync.SyncListenerCallbacks;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.version.Version;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** The distsync contender. Each node is a service. */
public record ServiceStore(Supplier<SyncService> services) implements Store {

    static ServiceStore local(Fixture fixture) {
        SyncService service = fixture.own(SyncService.local());
        return new ServiceStore(() -> service);
    }

    /** Starts a Redis server for the nodes. */
    public static ServiceStore onRedis(Fixture fixture) {
        RedisServer redis = fixture.startRedis();
        return new ServiceStore(() -> fixture.service(fixture.backend(redis)));
    }

    @Override
    public Node connect() {
        SyncService service = services.get();
        Topic<AppState> topic = Topic.of(AppState.class);
        return name -> new State(service, topic.withName(name));
    }

    /** Returns this store with states that are mutable beans. */
    Store withBeans() {
        return () -> {
            SyncService service = services.get();
            return name -> new BeanState(service, Topic.of(name, AppBean.class).withInitial(AppBean::new));
        };
    }

    /** Returns this store with states that are each an entry of a map of their own. */
    public Store withMaps() {
        return () -> {
            SyncService service = services.get();
            return name -> new EntryState(service.map(Topic.of(AppState.class).withName(name)));
        };
    }

    private record BeanState(SyncService service, Topic<AppBean> topic) implements SharedState {

        @Override
        public void increment() {
            service.optimisticUpdate(topic, AppBean::increment);
        }

        @Override
        public long fetch() {
            return service.fetchLatest(topic).orElseThrow().value().counter;
        }
    }

    private record EntryState(SyncMap<AppState> map) implements SharedState {

        @Override
        public void increment() {
            map.update(StateWorkloads.ENTRY, AppState::incremented);
        }

        @Override
        public long fetch() {
            return map.get(StateWorkloads.ENTRY).orElseThrow().value().counter();
        }
    }

    private record State(SyncService service, Topic<AppState> topic) implements SharedState {

        @Override
        public void increment() {
            service.optimisticUpdate(topic, AppState::incremented);
        }

        @Override
        public long fetch() {
            return service.fetchLatest(topic)
                    .map(stored -> stored.value().counter())
                    .orElse(0L);
        }

        @Override
        public void listen(List<LongConsumer> listeners) {
            DistributedSync<AppState> handle = service.syncAsync(topic).join();
            listeners.forEach(listener -> handle.onChange(Delivery.EVERY, new Callbacks(listener)));
        }

        @Override
        public void verify(long updates) {
            SharedState.super.verify(updates);
            service.fetchLatest(topic)
                    .ifPresent(stored ->
                            Checks.requireEqual("revision", stored.version().revision(), updates));
        }
    }

    private record Callbacks(LongConsumer listener) implements SyncListenerCallbacks<AppState> {

        @Override
        public void onChange(Versioned<AppState> state) {
            listener.accept(state.value().counter());
        }

        /** Passes an impossible counter, so that the gap fails the run. */
        @Override
        public void onReset(Version from, Version to, Versioned<AppState> current) {
            listener.accept(-1);
        }
    }
}
