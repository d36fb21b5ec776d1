package io.distsync.boot.jdbc;

import static io.distsync.boot.jdbc.EvictingApplication.CACHE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.transaction.support.TransactionSynchronizationManager.registerSynchronization;

import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.ServerTest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.TransactionSynchronization;

/** The values that a cache keeps after a commit on PostgreSQL, in both orders of the cache and transaction interceptors. */
@ServerTest
class CachedCommitsTest {

    private static final Map<String, AnnotationConfigApplicationContext> contexts = new HashMap<>();

    static class Methods {

        @Transactional
        @CachePut(cacheNames = CACHE, key = "#key")
        public int put(String key, IntSupplier body) {
            return body.getAsInt();
        }

        @Transactional
        @CacheEvict(cacheNames = CACHE, key = "#key")
        public int evict(String key, IntSupplier body) {
            return body.getAsInt();
        }

        @Transactional
        @Cacheable(cacheNames = CACHE, key = "#key")
        public int load(String key, IntSupplier body) {
            return body.getAsInt();
        }

        @Transactional
        @Cacheable(cacheNames = CACHE, key = "#key", sync = true)
        public int syncLoad(String key, IntSupplier body) {
            return body.getAsInt();
        }

        @CachePut(cacheNames = CACHE, key = "#key")
        public int putWithoutTransaction(String key, IntSupplier body) {
            return body.getAsInt();
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public int inNewTransaction(IntSupplier body) {
            return body.getAsInt();
        }
    }

    /** One row and its cache entry. */
    record Row(String key, Methods methods, Cache cache, JdbcTemplate jdbc) {

        int write(int cents) {
            jdbc.update("INSERT INTO price VALUES (?, ?) ON CONFLICT (id) DO UPDATE SET cents = ?", key, cents, cents);
            return cents;
        }

        int writeAndCatchAnError(int cents) {
            write(cents);
            assertThatThrownBy(() -> jdbc.execute("SELECT 1 / 0")).isInstanceOf(DataAccessException.class);
            return cents;
        }

        /** Runs {@code listener} where Spring runs a {@code @TransactionalEventListener} with {@code REQUIRES_NEW}. */
        int writeAndThen(int cents, IntSupplier listener) {
            registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    methods.inNewTransaction(listener);
                }
            });
            return write(cents);
        }

        @Nullable
        Integer cached() {
            return cache.get(key, Integer.class);
        }
    }

    @BeforeAll
    static void start() {
        PostgresServer server = PostgresServer.shared();
        String database = server.createDatabase();
        server.execute(database, EvictingApplication.TABLE);
        for (String mode : List.of("jdbc", "local")) {
            AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
            contexts.put(mode, context);
            TestPropertyValues.of(
                            "sync.mode=" + mode,
                            "sync.cache.enabled=true",
                            "spring.datasource.url=" + server.url(database))
                    .applyTo(context);
            context.register(EvictingApplication.class);
            context.refresh();
        }
    }

    @AfterAll
    static void stop() {
        contexts.values().forEach(AnnotationConfigApplicationContext::close);
    }

    static Stream<Arguments> setups() {
        return Stream.of("jdbc", "local")
                .flatMap(mode -> Stream.of(Arguments.of(mode, true), Arguments.of(mode, false)));
    }

    @ParameterizedTest
    @MethodSource("setups")
    @DisplayName("N24: a commit that PostgreSQL turns into a rollback caches no value")
    void abortedTransactionCachesNothing(String mode, boolean cacheFirst) {
        Row row = row(mode, cacheFirst);
        Methods methods = row.methods();
        IntSupplier aborts = () -> row.writeAndCatchAnError(9);
        List<@Nullable Integer> cached = new ArrayList<>();

        for (Runnable call : List.<Runnable>of(
                () -> methods.put(row.key(), aborts),
                () -> methods.load(row.key(), aborts),
                () -> methods.syncLoad(row.key(), aborts),
                () -> methods.inNewTransaction(() -> methods.put(row.key(), () -> row.write(9)) + aborts.getAsInt()),
                () -> methods.inNewTransaction(() -> methods.load(row.key(), () -> row.write(9)) + aborts.getAsInt()),
                () -> row.cache().get(row.key(), () -> methods.inNewTransaction(aborts)))) {
            row.cache().evict(row.key());
            call.run();
            cached.add(row.cached());
        }

        assertThat(cached).containsOnlyNulls();
    }

    @ParameterizedTest
    @MethodSource("setups")
    void abortedTransactionStillEvicts(String mode, boolean cacheFirst) {
        Row row = row(mode, cacheFirst);
        row.cache().put(row.key(), 1);

        row.methods().put(row.key(), () -> row.writeAndCatchAnError(9));

        assertThat(row.cached()).isNull();
    }

    @ParameterizedTest
    @MethodSource("setups")
    @DisplayName("N23: a put does not undo the write of a listener that follows its commit")
    void putDoesNotUndoTheWriteOfAListener(String mode, boolean cacheFirst) {
        Row row = row(mode, cacheFirst);
        Methods methods = row.methods();
        List<@Nullable Integer> cached = new ArrayList<>();

        for (Runnable invalidation : List.<Runnable>of(
                () -> methods.evict(row.key(), () -> 3),
                () -> methods.put(row.key(), () -> 3),
                () -> row.cache().evictIfPresent(row.key()),
                () -> row.cache().clear())) {
            methods.put(
                    row.key(),
                    () -> row.writeAndThen(2, () -> {
                        invalidation.run();
                        return row.write(3);
                    }));
            cached.add(row.cached());
        }

        assertThat(cached).doesNotContain(2);
    }

    @ParameterizedTest
    @MethodSource("setups")
    void otherNestedWritesLeaveAPut(String mode, boolean cacheFirst) {
        Row row = row(mode, cacheFirst);
        Methods methods = row.methods();

        methods.put(row.key(), () -> methods.evict(row.key(), () -> row.write(1)));
        assertThat(row.cached()).isEqualTo(1);

        methods.putWithoutTransaction(row.key(), () -> methods.evict(row.key(), () -> row.write(2)));
        assertThat(row.cached()).isEqualTo(2);

        methods.put(row.key(), () -> row.writeAndThen(3, () -> methods.evict("another key", () -> 0)));
        assertThat(row.cached()).isEqualTo(3);
    }

    @ParameterizedTest
    @MethodSource("setups")
    void listenerSeesTheEvictionOnlyIfTheTransactionIsOutermost(String mode, boolean cacheFirst) {
        Row row = row(mode, cacheFirst);
        row.cache().put(row.key(), 1);
        int[] seen = {0};

        row.methods()
                .evict(
                        row.key(),
                        () -> row.writeAndThen(2, () -> seen[0] = row.methods().load(row.key(), () -> 2)));

        assertThat(seen[0]).isEqualTo(cacheFirst ? 1 : 2);
    }

    private static Row row(String mode, boolean cacheFirst) {
        AnnotationConfigApplicationContext context = requireNonNull(contexts.get(mode));
        ProxyFactory factory = new ProxyFactory(new Methods());
        factory.addAdvice(context.getBean(TransactionInterceptor.class));
        factory.addAdvice(cacheFirst ? 0 : 1, context.getBean(CacheInterceptor.class));
        return new Row(
                UUID.randomUUID().toString(),
                (Methods) factory.getProxy(),
                requireNonNull(context.getBean(CacheManager.class).getCache(CACHE)),
                new JdbcTemplate(context.getBean(DataSource.class)));
    }
}
