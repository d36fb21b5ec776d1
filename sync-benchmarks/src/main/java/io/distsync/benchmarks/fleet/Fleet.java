package io.distsync.benchmarks.fleet;

import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.testsupport.net.CountingProxy;
import io.distsync.testsupport.net.Protocol;
import io.distsync.testsupport.redis.RedisServer;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.resource.ClientResources;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The fixture of one contender whose nodes reach their servers through proxies that delay and count. The nodes have
 * their own connections, but share the threads of the Redis client.
 */
public final class Fleet extends Fixture {

    private final Fixture comparison;
    private final int size;
    private final Map<Integer, CountingProxy> proxies = new HashMap<>();
    private final Meter meter = new Meter(proxies.values());
    private final Duration delay;

    Fleet(Fixture comparison, int size, Duration delay) {
        this.comparison = comparison;
        this.size = size;
        this.delay = delay;
    }

    /** Returns the number of nodes. */
    public int size() {
        return size;
    }

    Meter meter() {
        return meter;
    }

    /** Registers an action that runs before each turn, and is not measured. */
    public void beforeEachTurn(Runnable action) {
        meter.preparations.add(action);
    }

    /** Creates something for each node. */
    <T> List<T> each(Supplier<T> node) {
        return Stream.generate(node).limit(size).toList();
    }

    @Override
    public int route(int port, Protocol protocol) {
        CountingProxy proxy = proxies.computeIfAbsent(port, route -> own(CountingProxy.to(port, protocol)));
        proxy.delay(delay);
        return proxy.port();
    }

    @Override
    public <T> T shared(Class<T> type, Supplier<T> factory) {
        return comparison.shared(type, factory);
    }

    @Override
    public RedisSyncBackend.Builder builder(RedisServer redis) {
        RedisClient client = lettuce(redis);
        client.setOptions(RedisSyncBackend.safe(client.getOptions()));
        return RedisSyncBackend.builder(client, uri(redis));
    }

    @Override
    public RedisClient lettuce(RedisServer redis) {
        ClientResources threads =
                shared(RedisClient.class, () -> own(RedisClient.create())).getResources();
        return own(RedisClient.create(threads, uri(redis)));
    }

    private RedisURI uri(RedisServer redis) {
        return RedisURI.create("127.0.0.1", route(redis.port(), Protocol.REDIS));
    }
}
