package io.distsync.benchmarks.cache;

import io.distsync.SyncService;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.cache.SyncCacheAutoConfiguration;
import io.distsync.cache.CacheMode;
import io.distsync.cache.CacheOptions;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import io.distsync.testsupport.redis.RedisServer;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.springframework.cache.CacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** A new Redis server with the nodes and clients of one benchmark. */
final class CacheFixture implements AutoCloseable {

    static final String VALUE = "v".repeat(100);
    static final CacheOptions OPTIONS = CacheOptions.defaults().withTimeToLive(Duration.ofHours(1));

    private static final int IN_FLIGHT = 200;

    final RedisServer redis =
            RedisServer.start(RedisServer.Durability.NONE, "maxmemory 2gb", "maxmemory-policy volatile-lru");
    final RedisClient client = RedisClient.create(redis.uri());
    private final Deque<Runnable> closers = new ArrayDeque<>(List.of(client::shutdown, redis::close));

    CacheFixture() {
        client.setOptions(RedisSyncBackend.safe(ClientOptions.create()));
    }

    /** Returns the cache of a new node. */
    SyncCache<String, String> node(CacheOptions options) {
        SyncService service =
                SyncService.builder(backend()).timeout(Duration.ofSeconds(30)).build();
        onClose(service::close);
        SyncCaches caches = SyncCaches.using(service);
        onClose(caches::close);
        SyncCache<String, String> cache = caches.cache("items", String.class, options);
        awaitCondition("a connected node", () -> cache.mode() == CacheMode.NORMAL);
        return cache;
    }

    /** Starts an application with the starter's cache manager. */
    ApplicationContext nearCacheApplication() {
        ApplicationContext started = application(context -> {
            context.getBeanFactory().registerSingleton("backend", backend());
            context.register(SyncAutoConfiguration.class, SyncCacheAutoConfiguration.class);
        });
        started.getBean(CacheManager.class).getCache("items");
        awaitCondition(
                "a connected node", () -> started.getBean(SyncCaches.class).mode() == CacheMode.NORMAL);
        return started;
    }

    ApplicationContext application(Consumer<AnnotationConfigApplicationContext> provider) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.register(CachedApplication.Items.class);
        provider.accept(context);
        context.refresh();
        onClose(context::close);
        return context;
    }

    private RedisSyncBackend backend() {
        RedisSyncBackend backend = RedisSyncBackend.builder(client, RedisURI.create(redis.uri()))
                .heartbeat(Duration.ofSeconds(10))
                .build();
        onClose(backend::close);
        return backend;
    }

    /** Returns the number in {@code INFO} that follows the pattern. */
    double info(String pattern) {
        Matcher found = Pattern.compile(pattern + "([\\d.]+)").matcher(String.valueOf(redis.call("INFO", "all")));
        return found.find() ? Double.parseDouble(found.group(1)) : 0;
    }

    double serverCpuMicros() {
        return (info("used_cpu_sys:") + info("used_cpu_user:")) * 1e6;
    }

    /** Runs operations with a bounded number in flight, and waits for all of them. */
    static void pipeline(int count, IntFunction<CompletionStage<?>> operation) {
        for (int from = 0; from < count; from += IN_FLIGHT) {
            CompletableFuture.allOf(IntStream.range(from, Math.min(count, from + IN_FLIGHT))
                            .mapToObj(i -> operation.apply(i).toCompletableFuture())
                            .toArray(CompletableFuture[]::new))
                    .join();
        }
    }

    static void awaitCondition(String expected, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (!condition.getAsBoolean()) {
            require(expected, System.nanoTime() < deadline);
            LockSupport.parkNanos(200_000);
        }
    }

    static void require(String expected, boolean condition) {
        if (!condition) {
            throw new IllegalStateException("The measurement is invalid: expected " + expected);
        }
    }

    void onClose(Runnable closer) {
        closers.push(closer);
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }
}
