package io.distsync.boot.internal.cache;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.cache.SyncCacheAutoConfiguration;
import io.distsync.cache.CacheMode;
import io.distsync.cache.SyncCaches;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cache.Cache;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;

/** The base of the suites for Spring's cache abstraction. Each node is an application context on a shared backend. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class CachingNodes {

    final List<AnnotationConfigApplicationContext> nodes = new ArrayList<>();
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    /** Starts the servers and the nodes. */
    abstract void start() throws Exception;

    /** Returns whether the nodes share values. Otherwise, they share only invalidations. */
    boolean sharesValues() {
        return true;
    }

    @BeforeAll
    void startAll() throws Exception {
        start();
        for (String name : List.of(Prices.STRICT, Prices.SETTLING, Drafts.CACHE)) {
            nodes.forEach(node -> node.getBean(SyncCacheManager.class).getCache(name));
        }
        nodes.forEach(node -> eventually()
                .untilAsserted(
                        () -> assertThat(node.getBean(SyncCaches.class).mode()).isEqualTo(CacheMode.NORMAL)));
    }

    @AfterAll
    void closeAll() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    <T extends AutoCloseable> T closeLater(T resource) {
        resources.push(resource);
        return resource;
    }

    void addNodes(int count, Consumer<AnnotationConfigApplicationContext> backend, String... properties) {
        for (int i = 0; i < count; i++) {
            AnnotationConfigApplicationContext node = closeLater(new AnnotationConfigApplicationContext());
            TestPropertyValues.of(
                            "sync.timeout=60s",
                            "sync.heartbeat=10s",
                            "sync.cache.enabled=true",
                            "sync.cache.defaults.time-to-live=1h",
                            "sync.cache.defaults.negative-time-to-live=1h",
                            "sync.cache.defaults.load-wait=3m",
                            "sync.cache.defaults.max-stale=3m",
                            "sync.cache.caches.drafts.copy-values=true",
                            "sync.cache.caches.drafts.settling-time=0",
                            "sync.cache.caches.strict.settling-time=0",
                            "sync.cache.caches.strict.settling-time-to-live=1h",
                            "sync.cache.caches.settling.settling-time=5m",
                            "sync.cache.caches.settling.settling-time-to-live=50ms")
                    .and(properties)
                    .applyTo(node);
            backend.accept(node);
            node.register(
                    Caching.class,
                    Prices.class,
                    Drafts.class,
                    SyncAutoConfiguration.class,
                    SyncCacheAutoConfiguration.class);
            node.refresh();
            nodes.add(node);
        }
    }

    Prices prices(int node) {
        return nodes.get(node).getBean(Prices.class);
    }

    Cache cache(int node) {
        return nodes.get(node).getBean(SyncCacheManager.class).getCache(Prices.STRICT);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableCaching
    static class Caching {}
}
