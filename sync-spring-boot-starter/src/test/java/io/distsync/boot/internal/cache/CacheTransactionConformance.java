package io.distsync.boot.internal.cache;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.boot.internal.cache.Prices.Form;
import io.distsync.boot.internal.cache.Prices.Price;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** The cases for caches in database transactions. Each case has its own row, which starts with the old price. */
abstract class CacheTransactionConformance extends CachingNodes {

    static final Price OLD = new Price(1);
    static final Price NEW = new Price(2);

    private final EmbeddedDatabase database = new EmbeddedDatabaseBuilder()
            .setType(EmbeddedDatabaseType.H2)
            .generateUniqueName(true)
            .build();
    private final JdbcTemplate jdbc = new JdbcTemplate(database);

    UUID key;

    @BeforeAll
    void createTable() {
        closeLater(database::shutdown);
        jdbc.execute("create table price (id uuid primary key, cents bigint)");
    }

    @BeforeEach
    void insertRow() {
        key = UUID.randomUUID();
        jdbc.update("insert into price values (?, ?)", key, OLD.cents());
    }

    @Test
    @DisplayName("N13: the value of a transaction that began before the update expires early")
    void oldSnapshotExpiresEarly() {
        TransactionTemplate snapshot = transaction(TransactionDefinition.PROPAGATION_REQUIRED);
        snapshot.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);
        snapshot.executeWithoutResult(status -> {
            select();
            outside(() -> {
                update(NEW);
                prices(1).evictSettling(key);
                return NEW;
            });
            assertThat(prices(0).readSettling(key, this::select)).isEqualTo(OLD);
        });

        assertAllNodesRead(NEW, prices -> prices.readSettling(key, this::select));
    }

    @Test
    @DisplayName("N24: a transaction reads its own writes, and a rollback stores none of its values")
    void rollbackStoresNoValue() {
        read(prices(0));
        inTransaction(status -> {
            update(NEW);
            prices(0).evict(key);
            assertThat(read(prices(0))).isEqualTo(NEW);
            prices(0).put(key, new Price(3));
            assertThat(read(prices(0))).isEqualTo(new Price(3));
            prices(0).clear();
            assertThat(prices(0).sync(key, this::select)).isEqualTo(NEW);
            status.setRollbackOnly();
        });

        assertThat(cache(0).get(key)).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"evict", "put", "clear"})
    @DisplayName("N24: a rollback still invalidates what an inner transaction has committed")
    void rollbackStillInvalidates(String write) {
        assertAllNodesRead(OLD, this::read);
        inTransaction(outer -> {
            inTransaction(inner -> update(NEW));
            switch (write) {
                case "evict" -> prices(0).evict(key);
                case "put" -> prices(0).put(key, NEW);
                default -> prices(0).clear();
            }
            outer.setRollbackOnly();
        });

        assertAllNodesRead(NEW, this::read);
    }

    @Test
    @DisplayName("N24: a rollback evicts only the values that its putIfAbsent has stored")
    void rollbackEvictsInsertedValue() {
        cache(0).put(List.of(key), OLD);
        inTransaction(status -> {
            assertThat(cache(0).putIfAbsent(key, update(NEW))).isNull();
            assertThat(cache(0).putIfAbsent(List.of(key), NEW)).isNotNull();
            status.setRollbackOnly();
        });

        assertThat(cache(0).get(key)).isNull();
        assertThat(cache(0).get(List.of(key), Price.class)).isEqualTo(OLD);
    }

    /** The nodes wait longer for a load than the test may run. */
    @ParameterizedTest
    @EnumSource(names = {"PLAIN", "SYNC"})
    @DisplayName("N24: transactions that load the same keys in opposite order do not wait for each other")
    void transactionsDoNotWaitForEachOther(Form form) {
        List<Object> keys = List.of(key, List.of(key));
        Phaser step = new Phaser(2);
        IntConsumer load = caller -> inTransaction(status -> {
            for (int i = 0; i < 2; i++) {
                form.read(prices(sharesValues() ? caller : 0), keys.get((caller + i) % 2), this::select);
                step.arriveAndAwaitAdvance();
            }
        });
        CompletableFuture<?> other = CompletableFuture.runAsync(() -> load.accept(1), task -> new Thread(task).start());
        load.accept(0);
        other.join();

        assertThat(keys).allMatch(loaded -> cache(0).get(loaded) != null || cache(1).get(loaded) != null);
    }

    @ParameterizedTest
    @ValueSource(strings = {"evict", "beforeInvocation", "put", "clear"})
    @DisplayName("N24: a late commit removes the old value that other callers loaded meanwhile")
    void lateCommitRemovesOldValue(String write) {
        inTransaction(status -> {
            update(NEW);
            switch (write) {
                case "evict" -> prices(0).evict(key);
                case "beforeInvocation" -> prices(0).evictFirst(key, () -> {});
                case "put" -> prices(0).put(key, NEW);
                default -> prices(0).clear();
            }
            assertThat(outside(() -> read(prices(0)))).isEqualTo(OLD);
            assertThat(outside(() -> read(prices(1)))).isEqualTo(OLD);
        });

        assertThat(read(prices(0))).isEqualTo(NEW);
        assertAllNodesRead(NEW, this::read);
    }

    @Test
    @DisplayName("N24: an eviction before the invocation is immediate")
    void evictionBeforeInvocationIsImmediate() {
        read(prices(0));
        inTransaction(status -> prices(0)
                .evictFirst(
                        key, () -> assertThat(outside(() -> cache(0).get(key))).isNull()));
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("N24: an uncommitted row never reaches the cache")
    void uncommittedRowIsNotCached(Form form) {
        inTransaction(status -> {
            Price uncommitted = update(NEW);
            assertThat(form.read(prices(0), key, () -> uncommitted)).isEqualTo(NEW);
            assertThat(outside(() -> cache(0).get(key))).isNull();
            status.setRollbackOnly();
        });

        assertThat(form.read(prices(0), key, this::select)).isEqualTo(OLD);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("N25: a load that may see the uncommitted rows of others is not cached")
    void dirtyReadIsNotCached(Form form) {
        for (boolean readOnly : List.of(true, false)) {
            TransactionTemplate dirty = transaction(TransactionDefinition.PROPAGATION_REQUIRED);
            dirty.setIsolationLevel(TransactionDefinition.ISOLATION_READ_UNCOMMITTED);
            dirty.setReadOnly(readOnly);

            dirty.executeWithoutResult(
                    status -> assertThat(form.read(prices(0), key, () -> NEW)).isEqualTo(NEW));

            assertThat(cache(0).get(key)).isNull();
        }
        assertThat(form.read(prices(0), key, this::select)).isEqualTo(OLD);
    }

    @ParameterizedTest
    @EnumSource(names = {"PLAIN", "SYNC"})
    @DisplayName("N25: a dirty read is not cached if its transaction ends inside the cached method")
    void enclosedDirtyReadIsNotCached(Form form) {
        TransactionTemplate dirty = transaction(TransactionDefinition.PROPAGATION_REQUIRED);
        dirty.setIsolationLevel(TransactionDefinition.ISOLATION_READ_UNCOMMITTED);
        Rollbacks.Listener.addTo(Objects.requireNonNull(dirty.getTransactionManager()));

        assertThat(form.read(prices(0), key, () -> dirty.execute(status -> NEW)))
                .isEqualTo(NEW);

        assertThat(form.read(prices(0), key, this::select)).isEqualTo(OLD);
    }

    @ParameterizedTest(name = "annotation: {0}")
    @ValueSource(booleans = {true, false})
    @DisplayName("N25: a put that may hold the uncommitted rows of others becomes an eviction")
    void dirtyPutEvicts(boolean annotated) {
        TransactionTemplate dirty = transaction(TransactionDefinition.PROPAGATION_REQUIRED);
        dirty.setIsolationLevel(TransactionDefinition.ISOLATION_READ_UNCOMMITTED);
        assertThat(read(prices(0))).isEqualTo(OLD);

        dirty.executeWithoutResult(status -> {
            if (annotated) {
                prices(0).put(key, NEW);
            } else {
                cache(0).put(key, NEW);
            }
        });

        assertThat(cache(0).get(key)).isNull();
    }

    @Test
    @DisplayName("N12: a load does not undo an eviction in a cache that Spring has not read")
    void loadDoesNotUndoAnEvictionInItsSecondCache() {
        Mono<Price> overtaken = prices(0).monoOfTwoCaches(key, () -> {
            Price loaded = select();
            outside(() -> {
                update(NEW);
                prices(1).evict(key);
                return NEW;
            });
            return loaded;
        });

        assertThat(overtaken.block()).isEqualTo(OLD);
        assertThat(read(prices(0))).isEqualTo(NEW);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @DisplayName("N24: a load is cached at the commit, or at once in a read-only transaction")
    void committedLoadIsCached(boolean readOnly) {
        TransactionTemplate transaction = transaction(TransactionDefinition.PROPAGATION_REQUIRED);
        transaction.setReadOnly(readOnly);
        transaction.executeWithoutResult(status -> {
            read(prices(0));

            assertThat(outside(() -> cache(0).get(key, Price.class))).isEqualTo(readOnly ? OLD : null);
        });

        assertThat(cache(0).get(key, Price.class)).isEqualTo(OLD);
    }

    @Test
    @DisplayName("N24: a rollback to a savepoint discards the values that were put")
    void savepointRollbackDiscardsValues() {
        inTransaction(outer -> transaction(TransactionDefinition.PROPAGATION_NESTED)
                .executeWithoutResult(nested -> {
                    prices(0).put(key, update(NEW));
                    nested.setRollbackOnly();
                }));

        assertThat(read(prices(0))).isEqualTo(OLD);
    }

    @Test
    @DisplayName("N24: an independent inner transaction commits its own writes")
    void innerTransactionIsIndependent() {
        inTransaction(outer -> {
            prices(0).put(key, OLD);
            inTransaction(inner -> prices(0).put(key, update(NEW)));
            assertThat(outside(() -> cache(0).get(key, Price.class))).isEqualTo(NEW);
            outer.setRollbackOnly();
        });

        assertThat(read(prices(0))).isEqualTo(NEW);
    }

    @Test
    @DisplayName("N24: a callback after the commit sees the writes and may add its own")
    void callbackAfterCommitMayWrite() {
        inTransaction(status -> {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    assertThat(outside(() -> cache(0).get(key, Price.class))).isEqualTo(OLD);
                    prices(0).evict(key);
                    inTransaction(inner -> update(NEW));
                }
            });
            prices(0).put(key, OLD);
        });

        assertThat(read(prices(0))).isEqualTo(NEW);
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
    }

    @Test
    @DisplayName("N24: a commit with an unknown outcome evicts the keys that it wrote")
    void unknownOutcomeEvicts() {
        read(prices(0));
        TransactionTemplate losesReply = new TransactionTemplate(new DataSourceTransactionManager(database) {
            @Override
            protected void doCommit(DefaultTransactionStatus status) {
                super.doCommit(status);
                throw new TransactionSystemException("no reply");
            }
        });

        assertThatThrownBy(() ->
                        losesReply.executeWithoutResult(status -> prices(0).put(key, update(NEW))))
                .hasMessage("no reply");

        assertThat(cache(0).get(key)).isNull();
    }

    @Test
    @DisplayName("N24: a load of an open transaction neither delays an inner transaction nor hides its eviction")
    void deferredLoadHidesNoEviction() {
        inTransaction(outer -> {
            read(prices(0));
            inTransaction(inner -> {
                read(prices(0));
                update(NEW);
                prices(0).evict(key);
            });
            assertThat(read(prices(0))).isEqualTo(NEW);
        });

        assertAllNodesRead(NEW, this::read);
    }

    @ParameterizedTest
    @ValueSource(strings = {"evict", "put"})
    @DisplayName("N24: a deferred write uses the key as it was at the call")
    void reusedKeyReachesEachEntry(String write) {
        // These texts have one hash code, so only their contents tell the keys apart.
        List<String> names = List.of("AaAa", "AaBB", "BBAa");
        names.forEach(name -> cache(0).put(List.of(key, name), OLD));
        inTransaction(status -> {
            List<Object> reused = new ArrayList<>(List.of(key, ""));
            for (String name : names.subList(0, 2)) {
                reused.set(1, name);
                if (write.equals("put")) {
                    cache(0).put(reused, NEW);
                } else {
                    cache(0).evict(reused);
                }
            }
            reused.set(1, "BBAa");

            assertThat(cache(0).get(List.of(key, "AaAa"), Price.class)).isEqualTo(write.equals("put") ? NEW : null);
        });

        assertThat(names.stream().map(name -> cache(0).get(List.of(key, name), () -> NEW)))
                .containsExactly(NEW, NEW, OLD);
    }

    @Test
    @DisplayName("N24: a deferred load is not cached for a key that has changed")
    void loadOfAChangedKeyIsDropped() {
        inTransaction(status -> {
            List<Object> reused = new ArrayList<>(List.of(key, "Aa"));
            cache(0).get(reused, () -> OLD);
            reused.set(1, "BB");
        });

        assertThat(cache(0).get(List.of(key, "BB"))).isNull();
    }

    @Test
    @DisplayName("N24: a transaction sees its eviction of an equal key with another id")
    void ownEvictionHidesAnotherSpelling() {
        URI cached = URI.create("file:/" + key);
        cache(0).put(cached, OLD);
        inTransaction(status -> {
            cache(0).evict(URI.create("file:///" + key));

            assertThat(cache(0).get(cached)).isNull();
        });
    }

    Price select() {
        return new Price(
                Objects.requireNonNull(jdbc.queryForObject("select cents from price where id = ?", Long.class, key)));
    }

    Price update(Price price) {
        jdbc.update("update price set cents = ? where id = ?", price.cents(), key);
        return price;
    }

    Price read(Prices prices) {
        return prices.plain(key, this::select);
    }

    /** Checks one node at a time, so that the reads of one node cannot repair another. */
    void assertAllNodesRead(Price expected, Function<Prices, Price> read) {
        for (int node = 0; node < nodes.size(); node++) {
            Prices prices = prices(node);
            eventually().untilAsserted(() -> assertThat(read.apply(prices)).isEqualTo(expected));
        }
    }

    void inTransaction(Consumer<TransactionStatus> work) {
        transaction(TransactionDefinition.PROPAGATION_REQUIRES_NEW).executeWithoutResult(work);
    }

    private TransactionTemplate transaction(int propagation) {
        TransactionTemplate template = new TransactionTemplate(new DataSourceTransactionManager(database));
        template.setPropagationBehavior(propagation);
        return template;
    }

    private static <T> T outside(Supplier<T> work) {
        return Prices.start(work).join();
    }
}
