package io.distsync.benchmarks.runner;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.testsupport.net.Protocol;
import io.distsync.testsupport.redis.RedisServer;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;
import org.springframework.util.FileSystemUtils;

/** Owns the servers and clients of one comparison, and closes them in reverse order. All servers use loopback. */
public class Fixture implements AutoCloseable {

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final Map<Class<?>, Object> shared = new HashMap<>();

    /** Returns the resource, which the fixture closes later. */
    public <T extends AutoCloseable> T own(T resource) {
        onClose(resource);
        return resource;
    }

    /** Registers an action that runs when the fixture closes. */
    public void onClose(AutoCloseable action) {
        resources.push(action);
    }

    /** Returns the instance that all contenders share. The first call creates it. */
    public <T> T shared(Class<T> type, Supplier<T> factory) {
        if (!shared.containsKey(type)) {
            shared.put(type, factory.get());
        }
        return type.cast(Objects.requireNonNull(shared.get(type)));
    }

    /** Starts an empty Redis server without persistence. */
    public RedisServer startRedis(String... settings) {
        return own(RedisServer.start(RedisServer.Durability.NONE, settings));
    }

    /** Returns the port through which a new node reaches a server. */
    public int route(int port, Protocol protocol) {
        return port;
    }

    /** Returns the builder for the backend of a new node. */
    public RedisSyncBackend.Builder builder(RedisServer redis) {
        return RedisSyncBackend.builder(RedisURI.create(redis.uri()));
    }

    /** Returns a backend with its own connections and the default settings. */
    public SyncBackend backend(RedisServer redis) {
        SyncBackend backend = own(builder(redis).build());
        Checks.eventually("the backend is connected", () -> backend.info().unreachableSince() == null);
        return backend;
    }

    /** Returns a service with the default settings, except for a longer timeout. */
    public SyncService service(SyncBackend backend) {
        return own(SyncService.builder(backend).timeout(Checks.TIMEOUT).build());
    }

    /** Returns a Lettuce client for a hand-written contender. */
    public RedisClient lettuce(RedisServer redis) {
        return own(RedisClient.create(redis.uri()));
    }

    /** Returns a Redisson client with the default settings, except that it stores strings, waits longer and allows many subscriptions. */
    public RedissonClient redisson(RedisServer redis) {
        Config config = new Config();
        config.setCodec(StringCodec.INSTANCE);
        config.useSingleServer()
                .setAddress("redis://127.0.0.1:" + route(redis.port(), Protocol.REDIS))
                .setTimeout((int) Checks.TIMEOUT.toMillis())
                .setSubscriptionsPerConnection(100_000);
        RedissonClient client = Redisson.create(config);
        onClose(client::shutdown);
        return client;
    }

    /** Creates a temporary directory. */
    public Path directory() {
        Path directory = Checks.unchecked(() -> Files.createTempDirectory("distsync-benchmark-"));
        onClose(() -> FileSystemUtils.deleteRecursively(directory));
        return directory;
    }

    /** Runs the action, and closes the resources that it has passed to this fixture. */
    public void runAndClose(Runnable action) {
        int kept = resources.size();
        action.run();
        closeAllBut(kept);
    }

    /** Closes every resource, even if some of them fail. */
    @Override
    public void close() {
        closeAllBut(0);
    }

    private void closeAllBut(int kept) {
        IllegalStateException failure = new IllegalStateException("Could not close the servers and clients");
        while (resources.size() > kept) {
            try {
                resources.pop().close();
            } catch (Exception e) {
                failure.addSuppressed(e);
            }
        }
        if (failure.getSuppressed().length > 0) {
            throw failure;
        }
    }
}
