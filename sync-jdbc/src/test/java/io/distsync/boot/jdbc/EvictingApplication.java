package io.distsync.boot.jdbc;

import io.distsync.SyncService;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.cache.SyncCacheAutoConfiguration;
import io.distsync.cache.CacheOptions;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** An application with cached prices, and with Spring Boot's order of the cache and transaction interceptors. */
@EnableCaching
@ImportAutoConfiguration({
    DataSourceAutoConfiguration.class,
    DataSourceTransactionManagerAutoConfiguration.class,
    TransactionAutoConfiguration.class,
    SyncAutoConfiguration.class,
    SyncCacheAutoConfiguration.class,
    SyncTransactionsAutoConfiguration.class
})
class EvictingApplication {

    static final String PREFIX = "shop";
    static final String CACHE = "prices";
    static final String TABLE = "CREATE TABLE price (id varchar(255) PRIMARY KEY, cents integer)";
    static final String COMMITTED = "The transaction has committed";

    @Bean
    Prices prices(DataSource source) {
        return new Prices(new JdbcTemplate(source));
    }

    static AnnotationConfigApplicationContext start(String url, Class<?>... others) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of(
                        "sync.mode=jdbc",
                        "sync.prefix=" + PREFIX,
                        "sync.cache.enabled=true",
                        "spring.datasource.url=" + url)
                .applyTo(context);
        for (Class<?> other : others) {
            context.register(other);
        }
        context.register(EvictingApplication.class);
        context.refresh();
        return context;
    }

    /** Changes the price of tea, and stops directly after the commit until the parent process ends. */
    public static void main(String[] arguments) {
        AnnotationConfigApplicationContext context = start(arguments[0]);
        context.getBean(JdbcTransactionManager.class).addListener(new TransactionExecutionListener() {
            @Override
            public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
                System.out.println(COMMITTED);
                try {
                    Runtime.getRuntime().halt(System.in.read());
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        });
        context.getBean(Prices.class).change("tea", 2);
    }

    static class Prices {

        private final JdbcTemplate jdbc;

        Prices(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @Transactional
        @Cacheable(CACHE)
        public int find(String id) {
            return jdbc.queryForList("SELECT cents FROM price WHERE id = ?", Integer.class, id).stream()
                    .findAny()
                    .orElse(0);
        }

        @Transactional
        @CacheEvict(cacheNames = CACHE, key = "#id", condition = "#cents > 0")
        public void change(String id, int cents) {
            jdbc.update("INSERT INTO price VALUES (?, ?) ON CONFLICT (id) DO UPDATE SET cents = ?", id, cents, cents);
        }

        @Transactional("jpa")
        @CacheEvict(cacheNames = CACHE, key = "#id")
        public void changeWithJpa(String id, int cents) {
            change(id, cents);
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        @CacheEvict(cacheNames = CACHE, key = "#id")
        public void changeAlone(String id, int cents) {
            change(id, cents);
        }

        @Transactional
        @CacheEvict(cacheNames = CACHE, key = "#id")
        public CompletableFuture<Integer> changeAsync(String id, int cents) {
            change(id, cents);
            return CompletableFuture.completedFuture(cents);
        }

        @Transactional
        @CachePut(cacheNames = CACHE, key = "#result")
        public String create(String name) {
            change(name + "-1", 1);
            return name + "-1";
        }
    }

    /** Another node, which only reads. */
    static final class Reader implements AutoCloseable {

        private final JdbcTemplate jdbc;
        private final JdbcSyncBackend backend;
        private final SyncService service;
        private final SyncCaches caches;
        private final SyncCache<String, Integer> cache;

        Reader(DataSource source) {
            jdbc = new JdbcTemplate(source);
            backend = JdbcSyncBackend.builder(source).prefix(PREFIX).build();
            service = SyncService.builder(backend).build();
            caches = SyncCaches.using(service);
            cache = caches.cache(CACHE, Integer.class, CacheOptions.defaults());
        }

        @Nullable
        Integer price(String id) {
            return cache.get(id, missing -> new Prices(jdbc).find(id));
        }

        @Override
        public void close() {
            caches.close();
            service.close();
            backend.close();
        }
    }
}
