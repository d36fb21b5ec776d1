package io.distsync.boot.internal.cache;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.internal.cache.Items.Operation;
import io.distsync.cache.SyncCache;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.aop.Advice;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.cache.Cache;
import org.springframework.cache.annotation.AnnotationCacheOperationSource;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.cache.RedisCacheWriter;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.interceptor.DefaultTransactionAttribute;
import org.springframework.transaction.interceptor.MatchAlwaysTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/**
 * Runs each cache annotation in each kind of transaction, on a near cache and on a transaction-aware {@link
 * RedisCacheManager}. The annotated method changes a row from "old" to "new" and returns "new".
 */
@ServerTest
class TransactionMatrixTest extends CachingNodes {

    private static final String OLD = "old";
    private static final String NEW = "new";
    private static final EnumSet<Propagation> COMMON = EnumSet.of(Propagation.REQUIRED, Propagation.REQUIRES_NEW);

    private final EmbeddedDatabase database = new EmbeddedDatabaseBuilder()
            .setType(EmbeddedDatabaseType.H2)
            .generateUniqueName(true)
            .build();
    private final JdbcTemplate jdbc = new JdbcTemplate(database);
    private final DataSourceTransactionManager transactions = new DataSourceTransactionManager(database);
    private final CacheInterceptor redisAdvice = new CacheInterceptor();
    private final List<Cache> redisCaches = new ArrayList<>();

    @Override
    void start() {
        closeLater(database::shutdown);
        jdbc.execute("create table item (id varchar primary key, name varchar)");
        RedisServer server = closeLater(RedisServer.start(RedisServer.Durability.NONE));
        addNodes(
                2,
                node -> {
                    node.register(DataRedisAutoConfiguration.class);
                    node.registerBean(DataSourceTransactionManager.class, () -> transactions);
                },
                "sync.mode=redis",
                "spring.data.redis.url=" + server.uri());
        // Spring blocks the I/O thread of one connection while it writes on another, so these share no threads with the
        // nodes.
        LettuceConnectionFactory connections = new LettuceConnectionFactory("127.0.0.1", server.port());
        connections.start();
        closeLater(connections::destroy);
        RedisCacheManager redis = RedisCacheManager.builder(
                        RedisCacheWriter.create(connections, writer -> writer.immediateWrites()))
                .transactionAware()
                .build();
        redisCaches.add(redis.getCache(Prices.STRICT));
        redisAdvice.setCacheOperationSource(new AnnotationCacheOperationSource());
        redisAdvice.setCacheManager(redis);
        redisAdvice.setBeanFactory(nodes.get(0));
        redisAdvice.afterSingletonsInstantiated();
    }

    static Stream<Arguments> methods() {
        return Stream.of(Operation.values())
                .flatMap(operation -> Stream.of(Result.values()).map(result -> Arguments.of(operation, result)));
    }

    @ParameterizedTest
    @MethodSource("methods")
    @FullBuildTest
    void cacheHoldsOnlyCommittedValuesAndOtherwiseEqualsRedis(Operation operation, Result result) {
        checkAll(operation, result, COMMON);
    }

    @FullBuildTest
    @ParameterizedTest
    @MethodSource("methods")
    void otherPropagationsFollowTheSameRules(Operation operation, Result result) {
        checkAll(operation, result, EnumSet.complementOf(COMMON));
    }

    private void checkAll(Operation operation, Result result, EnumSet<Propagation> propagations) {
        SoftAssertions softly = new SoftAssertions();
        for (Propagation propagation : propagations) {
            for (Caller caller : Caller.values()) {
                for (Method method : Method.values()) {
                    for (Outermost advice : Outermost.values()) {
                        check(new Case(operation, result, propagation, caller, method, advice), softly);
                    }
                }
            }
        }
        softly.assertAll();
    }

    @Test
    void callerThatWaitedForARolledBackLoadCallsItsOwnLoader() {
        String key = UUID.randomUUID().toString();
        FutureTask<@Nullable String> waiter = new FutureTask<>(() -> cache(0).get(key, () -> OLD));

        String own = cache(0).get(
                        key,
                        () -> new TransactionTemplate(transactions).execute(status -> {
                            Thread thread = new Thread(waiter);
                            thread.start();
                            eventually()
                                    .untilAsserted(() -> assertThat(thread.getState())
                                            .isIn(Thread.State.WAITING, Thread.State.TIMED_WAITING));
                            status.setRollbackOnly();
                            return NEW;
                        }));

        assertThat(own).isEqualTo(NEW);
        assertThat(waiter).succeedsWithin(BOUND).isEqualTo(OLD);
    }

    @Test
    void publisherThatIsSubscribedToInALaterTransactionIsNotCached() {
        String key = UUID.randomUUID().toString();
        jdbc.update("insert into item values (?, ?)", key, OLD);
        CompletableFuture<String> gate = new CompletableFuture<>();
        SyncCache<?, ?> near = (SyncCache<?, ?>) cache(0).getNativeCache();
        long misses = near.statistics().misses();
        ProxyFactory items = new ProxyFactory(new Items());
        items.addAdvice(nodes.get(0).getBean(CacheInterceptor.class));
        Mono<String> load = ((Items) items.getProxy())
                .loadMono(key, () -> Mono.just(row(key)).delayUntil(value -> Mono.fromFuture(gate)));
        // After the miss, Spring calls the method on the thread of the subscriber.
        eventually().untilAsserted(() -> assertThat(near.statistics().misses()).isGreaterThan(misses));

        new TransactionTemplate(transactions).executeWithoutResult(status -> {
            jdbc.update("update item set name = ? where id = ?", NEW, key);
            finish(gate, load.toFuture());
            status.setRollbackOnly();
        });

        assertThat(cache(0).get(key, String.class)).isNotEqualTo(NEW);
    }

    @ParameterizedTest
    @CsvSource({
        "PLAIN, REQUIRES_NEW, false",
        "PLAIN, REQUIRES_NEW, true",
        "PLAIN, NOT_SUPPORTED, false",
        "FUTURE, REQUIRES_NEW, false",
        "MONO, REQUIRES_NEW, false"
    })
    void putOutsideTheCallersTransactionDoesNotUndoALaterEviction(
            Result result, Propagation propagation, boolean readOnly) {
        Case given = new Case(Operation.PUT, result, propagation, Caller.COMMITS, Method.COMMITS, Outermost.CACHE);
        Items items = proxy(given, nodes.get(0).getBean(CacheInterceptor.class));
        String key = UUID.randomUUID().toString();
        CompletableFuture<String> gate = new CompletableFuture<>();
        TransactionTemplate caller = new TransactionTemplate(transactions);
        caller.setReadOnly(readOnly);

        caller.executeWithoutResult(status -> {
            finish(gate, call(given, items, key, gate));
            Prices.start(() -> cache(1).evictIfPresent(key)).join();
        });

        assertThat(cache(0).get(key)).isNull();
    }

    private void check(Case given, SoftAssertions softly) {
        Outcome near = run(given, nodes.get(0).getBean(CacheInterceptor.class), List.of(cache(0), cache(1)));
        Outcome redis = run(given, redisAdvice, redisCaches);

        softly.assertThat(near.exposedUncommitted())
                .as("dirty read in %s", given)
                .isFalse();
        softly.assertThat(near.isWrong()).as("%s in %s", near, given).isFalse();
        if (!differsOnPurpose(given, near, redis)) {
            softly.assertThat(near)
                    .as("%s", given)
                    .extracting(Outcome::row, Outcome::cached, Outcome::refused)
                    .containsExactly(redis.row(), redis.cached(), redis.refused());
        }
    }

    private static boolean differsOnPurpose(Case given, Outcome near, Outcome redis) {
        boolean asynchronousLoad = given.operation().loads() && given.result() != Result.PLAIN;
        if (asynchronousLoad && (given.caller() != Caller.NONE || given.advice() == Outermost.TRANSACTION)) {
            // Redis calls the method on its I/O thread, outside the transaction. The near cache stays in the
            // transaction, and caches nothing there.
            return true;
        }
        if (!near.row().equals(redis.row()) || near.refused() != redis.refused()) {
            return false;
        }
        // The near cache evicts where Redis may keep a value: after a rollback, for a put whose method has suspended
        // the
        // caller's transaction, and at the commit of a transaction in which Redis has already evicted.
        boolean suspends = given.operation() == Operation.PUT
                && given.advice() == Outermost.CACHE
                && (given.propagation() == Propagation.REQUIRES_NEW
                        || given.propagation() == Propagation.NOT_SUPPORTED);
        boolean rollback = given.caller() == Caller.ROLLS_BACK || given.method() == Method.ROLLS_BACK;
        boolean redisEvictsEarly = given.operation() == Operation.EVICT_FIRST
                || (given.operation() != Operation.PUT && given.result() != Result.PLAIN);
        return redis.isWrong()
                || (near.cached() == null
                        && (rollback || ((suspends || redisEvictsEarly) && given.caller() != Caller.NONE)));
    }

    private Outcome run(Case given, Advice caching, List<Cache> caches) {
        String key = UUID.randomUUID().toString();
        jdbc.update("insert into item values (?, ?)", key, OLD);
        if (!given.operation().loads()) {
            caches.get(0).put(key, OLD);
        }
        CompletableFuture<String> gate = new CompletableFuture<>();
        TransactionStatus caller = given.caller() == Caller.NONE ? null : transactions.getTransaction(null);
        CompletableFuture<?> result = call(given, proxy(given, caching), key, gate);
        if (given.result() != Result.LATE_FUTURE) {
            finish(gate, result);
        }
        boolean exposed = Prices.start(() -> caches.stream().anyMatch(cache -> NEW.equals(cache.get(key, String.class)))
                        && row(key).equals(OLD))
                .join();
        if (!given.operation().loads()) {
            // A concurrent reader undoes an eviction that comes too early.
            Prices.start(() -> caches.get(0).get(key, () -> row(key))).join();
        }
        if (caller != null && (given.caller() == Caller.ROLLS_BACK || caller.isRollbackOnly())) {
            transactions.rollback(caller);
        } else if (caller != null) {
            transactions.commit(caller);
        }
        boolean refused = finish(gate, result);
        String cached = caches.get(0).get(key, String.class);
        eventually()
                .untilAsserted(() -> assertThat(caches)
                        .allSatisfy(cache ->
                                assertThat(cache.get(key, String.class)).isEqualTo(cached)));
        return new Outcome(row(key), cached, exposed, refused);
    }

    private CompletableFuture<?> call(Case given, Items items, String key, CompletableFuture<String> gate) {
        Runnable change = () -> {
            jdbc.update("update item set name = ? where id = ?", NEW, key);
            if (given.method() == Method.ROLLS_BACK && TransactionSynchronizationManager.isActualTransactionActive()) {
                rollBackIfIntercepted();
            }
        };
        try {
            return switch (given.result()) {
                case PLAIN ->
                    CompletableFuture.completedFuture(given.operation().plain(items, key, after(change, NEW)));
                case FUTURE, LATE_FUTURE -> given.operation().future(items, key, after(change, gate));
                case MONO ->
                    given.operation()
                            .mono(items, key, after(change, Mono.fromFuture(gate)))
                            .toFuture();
            };
        } catch (IllegalTransactionStateException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Spring calls a cached method that returns a publisher at the subscription, after the inner advice has ended. */
    private static void rollBackIfIntercepted() {
        try {
            TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
        } catch (NoTransactionException outsideTheAdvice) {
            // The change belongs to the caller's transaction.
        }
    }

    /** Completes the method's result on another thread, and returns whether the propagation refused the call. */
    private static boolean finish(CompletableFuture<String> gate, CompletableFuture<?> result) {
        Prices.start(() -> gate.complete(NEW)).join();
        try {
            result.join();
            return false;
        } catch (CompletionException e) {
            assertThat(e).hasRootCauseInstanceOf(IllegalTransactionStateException.class);
            return true;
        }
    }

    private Items proxy(Case given, Advice caching) {
        MatchAlwaysTransactionAttributeSource attributes = new MatchAlwaysTransactionAttributeSource();
        attributes.setTransactionAttribute(
                new DefaultTransactionAttribute(given.propagation().value()));
        ProxyFactory factory = new ProxyFactory(new Items());
        factory.addAdvice(new TransactionInterceptor((TransactionManager) transactions, attributes));
        factory.addAdvice(given.advice() == Outermost.CACHE ? 0 : 1, caching);
        return (Items) factory.getProxy();
    }

    private String row(String key) {
        return Objects.requireNonNull(jdbc.queryForObject("select name from item where id = ?", String.class, key));
    }

    private static <T> Supplier<T> after(Runnable change, T result) {
        return () -> {
            change.run();
            return result;
        };
    }

    private record Case(
            Operation operation,
            Result result,
            Propagation propagation,
            Caller caller,
            Method method,
            Outermost advice) {}

    private record Outcome(String row, @Nullable String cached, boolean exposedUncommitted, boolean refused) {

        boolean isWrong() {
            return cached != null && !cached.equals(row);
        }
    }

    /** An asynchronous result completes on another thread, and a late one after the caller's transaction. */
    enum Result {
        PLAIN,
        FUTURE,
        LATE_FUTURE,
        MONO
    }

    private enum Caller {
        NONE,
        COMMITS,
        ROLLS_BACK
    }

    /** A method that rolls back marks its transaction and returns normally. */
    private enum Method {
        COMMITS,
        ROLLS_BACK
    }

    private enum Outermost {
        CACHE,
        TRANSACTION
    }
}
