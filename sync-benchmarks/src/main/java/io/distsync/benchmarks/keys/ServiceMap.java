package io.distsync.benchmarks.keys;

import io.distsync.Delivery;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import io.distsync.benchmarks.fleet.Fleet;
import io.distsync.benchmarks.state.AppState;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** The distsync contender. */
public final class ServiceMap implements SharedMap {

    /** The name of the second contender in each comparison of maps. */
    public static final String COLD = "distsync, cold";

    private static final Topic<AppState> TOPIC = Topic.of(AppState.class);

    private final boolean isWarm;
    private volatile SyncMap<AppState> map;

    private ServiceMap(SyncMap<AppState> map, boolean isWarm) {
        this.map = map;
        this.isWarm = isWarm;
    }

    /** Returns the map of a new service for each node. The node has cached each entry before the measurement. */
    public static Supplier<SharedMap> of(Supplier<SyncService> services) {
        return () -> new ServiceMap(services.get().map(TOPIC), true);
    }

    /** As {@link #of}, but any thread may run the update functions. */
    public static Supplier<SharedMap> onAnyThread(Supplier<SyncService> services) {
        return () -> new ServiceMap(services.get().map(TOPIC.withFunctionsOnAnyThread()), true);
    }

    /** Each node starts each turn with a new service, which has cached nothing. */
    public static Supplier<SharedMap> cold(Fleet fleet, Supplier<? extends SyncBackend> backends) {
        return () -> {
            SyncBackend backend = backends.get();
            ServiceMap node = new ServiceMap(fleet.service(backend).map(TOPIC), false);
            fleet.beforeEachTurn(() -> node.map = fleet.service(backend).map(TOPIC));
            return node;
        };
    }

    /** An update without effect caches its entries. */
    @Override
    public void preload(List<String> keys) {
        for (int from = 0; isWarm && from < keys.size(); from += CHUNK) {
            map.updateAll(keys.subList(from, Math.min(keys.size(), from + CHUNK)), entries -> {});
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
