package io.distsync.benchmarks.keys;

import io.distsync.benchmarks.runner.Fixture;
import io.distsync.testsupport.redis.RedisServer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.redisson.api.RLocalCachedMap;
import org.redisson.api.RMap;
import org.redisson.api.RTopic;
import org.redisson.api.RedissonClient;
import org.redisson.api.listener.LocalCacheUpdateListener;
import org.redisson.api.options.LocalCachedMapOptions;

/** The Redisson contenders. Those without a local cache publish each value, and do not wait for that call. */
public abstract class RedissonMap implements SharedMap {

    private static final String NAME = "map";

    final RMap<String, String> stored;
    private final RTopic changes;

    private RedissonMap(RedissonClient client) {
        stored = client.getMap(NAME);
        changes = client.getTopic("changes");
    }

    /** Calls {@code RMap.compute}, which locks the key. */
    public static Supplier<SharedMap> computing(Fixture fixture) {
        return start(fixture, client -> new RedissonMap(client) {
            @Override
            public void increment(String key, Runnable work) {
                publish(stored.compute(key, (same, json) -> {
                    work.run();
                    return SharedMap.next(json);
                }));
            }
        });
    }

    /** Reads the entry, and replaces it if it is unchanged. */
    public static Supplier<SharedMap> replacing(Fixture fixture) {
        return start(fixture, client -> new RedissonMap(client) {
            @Override
            public void increment(String key, Runnable work) {
                publish(replaceIn(stored, key, work));
            }
        });
    }

    /** Replaces the entry of an {@code RLocalCachedMap}, which sends each value to the caches of all nodes. */
    public static Supplier<SharedMap> cached(Fixture fixture) {
        return start(fixture, client -> new RedissonMap(client) {
            private final RLocalCachedMap<String, String> cache =
                    client.getLocalCachedMap(LocalCachedMapOptions.<String, String>name(NAME)
                            .syncStrategy(LocalCachedMapOptions.SyncStrategy.UPDATE));

            @Override
            public void preload(List<String> keys) {
                cache.preloadCache(1_000);
            }

            @Override
            public void increment(String key, Runnable work) {
                replaceIn(cache, key, work);
            }

            @Override
            public void listen(String key, LongConsumer listener) {
                // Redisson reports each remote update twice.
                AtomicReference<String> last = new AtomicReference<>();
                cache.addListener((LocalCacheUpdateListener<String, String>) (same, json) -> {
                    if (!json.equals(last.getAndSet(json))) {
                        listener.accept(SharedMap.counter(json));
                    }
                });
            }
        });
    }

    private static Supplier<SharedMap> start(Fixture fixture, Function<RedissonClient, SharedMap> node) {
        RedisServer redis = fixture.startRedis();
        return () -> node.apply(fixture.redisson(redis));
    }

    /** Returns the new value. A retry reads from Redis, because a cache may stay stale. */
    final String replaceIn(RMap<String, String> map, String key, Runnable work) {
        for (String expected = map.get(key); ; expected = stored.get(key)) {
            work.run();
            String next = SharedMap.next(expected);
            if (map.replace(key, expected, next)) {
                return next;
            }
        }
    }

    final void publish(String json) {
        var unused = changes.publishAsync(json);
    }

    @Override
    public void increment(String key) {
        increment(key, () -> {});
    }

    @Override
    public void putAll(Map<String, String> entries) {
        stored.putAll(entries);
    }

    @Override
    public Collection<String> fetchAll() {
        return stored.readAllValues();
    }

    @Override
    public void listen(String key, LongConsumer listener) {
        changes.addListener(String.class, (channel, json) -> listener.accept(SharedMap.counter(json)));
    }
}
