package io.distsync.benchmarks.cache;

import io.distsync.backend.SyncBackend;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.cache.SyncCacheAutoConfiguration;
import io.distsync.cache.CacheMode;
import io.distsync.cache.CacheOptions;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import io.distsync.testsupport.redis.RedisServer;
import java.time.Duration;
import java.util.function.Consumer;
import org.springframework.cache.CacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** Starts nodes that share one cache on a new Redis server. */
final class CacheNodes {

    static final String NAME = "items";
    static final String VALUE = "v".repeat(100);
    static final CacheOptions OPTIONS = CacheOptions.defaults().withTimeToLive(Duration.ofHours(1));

    private final Fixture fixture;
    private final RedisServer redis;

    CacheNodes(Fixture fixture) {
        this.fixture = fixture;
        this.redis = fixture.startRedis("maxmemory 2gb", "maxmemory-policy volatile-lru");
    }

    RedisServer redis() {
        return redis;
    }

    /** Returns the near cache of a new node. */
    SyncCache<String, String> nearCache(CacheOptions options) {
        SyncCaches caches = fixture.own(SyncCaches.using(fixture.service(fixture.backend(redis))));
        SyncCache<String, String> cache = caches.cache(NAME, String.class, options);
        Checks.eventually("the cache is connected", () -> cache.mode() == CacheMode.NORMAL);
        return cache;
    }

    /** Starts an application with the starter's cache manager. */
    ApplicationContext nearCacheApplication() {
        SyncBackend backend = fixture.backend(redis);
        ApplicationContext started = application(context -> {
            context.getBeanFactory().registerSingleton("backend", backend);
            context.register(SyncAutoConfiguration.class, SyncCacheAutoConfiguration.class);
        });
        started.getBean(CacheManager.class).getCache(NAME);
        Checks.eventually(
                "the cache is connected",
                () -> started.getBean(SyncCaches.class).mode() == CacheMode.NORMAL);
        return started;
    }

    /** Starts an application with Spring's {@link RedisCacheManager}. */
    ApplicationContext redisCacheApplication() {
        LettuceConnectionFactory factory = new LettuceConnectionFactory("127.0.0.1", redis.port());
        factory.start();
        fixture.onClose(factory::destroy);
        return application(
                context -> context.registerBean(CacheManager.class, () -> RedisCacheManager.create(factory)));
    }

    private ApplicationContext application(Consumer<AnnotationConfigApplicationContext> cacheManager) {
        AnnotationConfigApplicationContext context = fixture.own(new AnnotationConfigApplicationContext());
        context.register(Items.class);
        cacheManager.accept(context);
        context.refresh();
        return context;
    }
}
