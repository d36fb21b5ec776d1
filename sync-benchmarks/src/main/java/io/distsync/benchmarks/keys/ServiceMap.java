package io.distsync.benchmarks.keys;

import io.distsync.Delivery;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.benchmarks.state.AppState;
import java.util.Collection;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** The distsync contender. */
public record ServiceMap(SyncMap<AppState> map) implements SharedMap {

    /** Returns the map of a new service for each node. */
    public static Supplier<SharedMap> of(Supplier<SyncService> services) {
        return () -> new ServiceMap(services.get().map(Topic.of(AppState.class)));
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
