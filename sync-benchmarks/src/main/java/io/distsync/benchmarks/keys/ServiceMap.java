package io.distsync.benchmarks.keys;

import io.distsync.Delivery;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.benchmarks.state.AppState;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** The distsync contender. Its service closes the replica. */
public record ServiceMap(SyncMap<AppState> map, boolean hasReplica) implements SharedMap {

    /** The name of the second contender in each comparison of maps. */
    public static final String WITH_REPLICA = "distsync with a replica";

    /** Returns the map of a new service for each node. */
    public static Supplier<SharedMap> of(Supplier<SyncService> services) {
        return () -> new ServiceMap(services.get().map(Topic.of(AppState.class)), false);
    }

    /** As {@link #of}, but each node opens a replica before the measurement. */
    public static Supplier<SharedMap> replicated(Supplier<SyncService> services) {
        return () -> new ServiceMap(services.get().map(Topic.of(AppState.class)), true);
    }

    /** As {@link #of}, but any thread may run the update functions. */
    public static Supplier<SharedMap> onAnyThread(Supplier<SyncService> services) {
        return () -> new ServiceMap(services.get().map(Topic.of(AppState.class).withFunctionsOnAnyThread()), false);
    }

    @Override
    public void preload() {
        if (hasReplica) {
            map.replicaAsync().join();
        }
    }

    @Override
    public void putAll(Map<String, String> entries) {
        map.commit(commit -> entries.forEach((key, json) -> commit.put(key, AppState.parse(json))));
    }

    @Override
    public void increment(String key) {
        map.update(key, AppState::incremented);
    }

    @Override
    public void increment(String key, Runnable work) {
        map.update(key, state -> {
            work.run();
            return state.incremented();
        });
    }

    @Override
    public void transfer(String from, String to) {
        map.updateAll(List.of(from, to), entries -> entries.replaceAll((key, state) -> state.incremented()));
    }

    @Override
    public Collection<String> fetchAll() {
        return map.readAllAsync("").join().entries().stream()
                .map(entry -> entry.value().toJson())
                .toList();
    }

    @Override
    public void listen(String key, LongConsumer listener) {
        map.syncAsync(key)
                .join()
                .onChange(Delivery.EVERY, state -> listener.accept(state.value().counter()));
    }
}
