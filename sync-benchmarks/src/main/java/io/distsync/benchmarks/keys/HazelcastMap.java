package io.distsync.benchmarks.keys;

import com.hazelcast.map.IMap;
import com.hazelcast.map.listener.EntryUpdatedListener;
import io.distsync.benchmarks.runner.Fixture;
import java.util.Collection;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** The Hazelcast contenders. Each node is a client of one member, so an entry has no backup. */
public record HazelcastMap(IMap<String, String> map, BiConsumer<IMap<String, String>, String> update)
        implements SharedMap {

    /** Calls {@code IMap.compute}, which runs the function in the client. */
    public static Supplier<SharedMap> computing(Fixture fixture) {
        return start(fixture, (map, key) -> map.compute(key, (same, json) -> SharedMap.next(json)));
    }

    /** Runs an entry processor on the member. */
    public static Supplier<SharedMap> processing(Fixture fixture) {
        return start(fixture, (map, key) -> map.executeOnKey(key, new HazelcastMember.IncrementProcessor()));
    }

    private static Supplier<SharedMap> start(Fixture fixture, BiConsumer<IMap<String, String>, String> update) {
        String name = UUID.randomUUID().toString();
        return () -> {
            IMap<String, String> map = HazelcastMember.get().connect(fixture).getMap(name);
            fixture.onClose(map::destroy);
            return new HazelcastMap(map, update);
        };
    }

    @Override
    public void putAll(Map<String, String> entries) {
        map.putAll(entries);
    }

    @Override
    public void increment(String key) {
        update.accept(map, key);
    }

    @Override
    public Collection<String> fetchAll() {
        return map.values();
    }

    @Override
    public void listen(String key, LongConsumer listener) {
        map.addEntryListener(
                (EntryUpdatedListener<String, String>) event -> listener.accept(SharedMap.counter(event.getValue())),
                key,
                true);
    }
}
