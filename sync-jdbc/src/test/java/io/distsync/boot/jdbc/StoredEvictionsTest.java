package io.distsync.boot.jdbc;

import static io.distsync.boot.jdbc.EvictingApplication.CACHE;
import static io.distsync.testsupport.wait.Waits.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.transaction.support.TransactionSynchronizationManager.registerSynchronization;

import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.boot.jdbc.EvictingApplication.Prices;
import io.distsync.cache.CacheMode;
import io.distsync.cache.SyncCaches;
import io.distsync.error.NotAppliedException;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.ServerTest;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.PostPersist;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionTemplate;

/** A trigger copies each row of {@code sync_eviction}, so the tests also see the rows that the node has deleted. */
@ServerTest
class StoredEvictionsTest {

    private static PostgresServer server;
    private static String database;
    private static FaultProxy store;

    @SuppressWarnings("NullAway.Init") // JUnit starts the context before it creates an instance.
    private static AnnotationConfigApplicationContext context;

    private static EvictingApplication.Reader reader;

    private final Prices prices = context.getBean(Prices.class);
    private final Cache cache = cache(CACHE);
    private final JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));

    @Entity(name = "price")
    static class Price {

        @Id
        String id = "flushed";

        @PostPersist
        void evict() {
            cache(CACHE).evict(id);
        }
    }

    static class Beans {

        @Bean
        JdbcSyncBackend backend() {
            return JdbcSyncBackend.builder(PostgresServer.dataSource(store.port(), database))
                    .prefix(EvictingApplication.PREFIX)
                    .build();
        }

        @Bean
        @Primary
        JdbcTransactionManager jdbc(DataSource source) {
            return new JdbcTransactionManager(source);
        }

        @Bean
        LocalContainerEntityManagerFactoryBean entities(DataSource source) {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(source);
            factory.setManagedTypes(PersistenceManagedTypes.of(Price.class.getName()));
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            return factory;
        }

        @Bean
        JpaTransactionManager jpa(EntityManagerFactory entities) {
            return new JpaTransactionManager(entities);
        }

        @Bean
        JdbcTransactionManager otherDatabase() {
            return new JdbcTransactionManager(server.dataSource("postgres"));
        }

        @Bean
        JdbcTransactionManager otherProduct() {
            return new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
        }

        @Bean
        JdbcTransactionManager otherUser() {
            String user = database + "_guest";
            server.execute(database, "CREATE ROLE " + user + " LOGIN");
            return new JdbcTransactionManager(
                    new DriverManagerDataSource(server.url(database).replace("user=postgres", "user=" + user)));
        }
    }

    @BeforeAll
    static void start() {
        server = PostgresServer.shared();
        database = server.createDatabase();
        store = FaultProxy.to(server.port());
        reader = new EvictingApplication.Reader(server.dataSource(database));
        context = EvictingApplication.start(server.url(database), Beans.class);
        context.getBean(JdbcSyncBackend.class).connect();
        // The rows never become due by themselves, so a test can tell a deletion by the node from one by a sweep.
        server.execute(database, EvictingApplication.TABLE + """
                ; CREATE TABLE copied (number serial, payloads bytea[] CHECK (cardinality(payloads) <> 7));
                CREATE FUNCTION copy_row() RETURNS trigger LANGUAGE plpgsql AS $$
                BEGIN
                    INSERT INTO copied (payloads) VALUES (NEW.payloads);
                    NEW.due_at := NEW.due_at + 3600000;
                    RETURN NEW;
                END $$;
                CREATE TRIGGER copy_row BEFORE INSERT ON sync_eviction FOR EACH ROW EXECUTE FUNCTION copy_row()""");
    }

    @AfterAll
    static void stop() {
        context.close();
        reader.close();
        store.close();
    }

    @BeforeEach
    void forgetRows() {
        jdbc.execute("DELETE FROM copied; DELETE FROM sync_eviction");
    }

    @Test
    @DisplayName("N22: another node sends the evictions that the writer could not send after its commit")
    void sweepSendsTheEvictionsOfADisconnectedNode() {
        assertThat(List.of("tea", "rice", "salt"))
                .allMatch(id -> Integer.valueOf(0).equals(reader.price(id)));
        jdbc.update("INSERT INTO price VALUES ('salt', 9)");
        SyncCaches caches = context.getBean(SyncCaches.class);
        store.refuse(true);
        store.cut();
        try {
            eventually().untilAsserted(() -> assertThat(caches.mode()).isEqualTo(CacheMode.LOCAL_ONLY));
            prices.change("tea", 1);
            prices.changeWithJpa("rice", 2);
            assertThat(reader.price("tea")).isZero();

            jdbc.update("UPDATE sync_eviction SET due_at = 0");

            eventually()
                    .untilAsserted(() -> assertThat(List.of(reader.price("tea"), reader.price("rice")))
                            .containsExactly(1, 2));
            awaitEmptyTable();
            assertThat(reader.price("salt")).as("a key that nobody has evicted").isZero();
        } finally {
            store.refuse(false);
            eventually().untilAsserted(() -> assertThat(caches.mode()).isEqualTo(CacheMode.NORMAL));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc", "jpa"})
    void transactionInsertsOneRowThatItsNodeDeletes(String manager) {
        in(manager, status -> {
            cache.evict("evicted");
            cache.put("put", 1);
            cache.evictIfPresent("immediate");
            cache.get("loaded-" + manager, () -> 1);
            cache("brands").clear();
            registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean readOnly) {
                    cache.evict("before-commit");
                }

                @Override
                public void afterCommit() {
                    cache.evict("after-commit");
                }
            });
        });

        assertThat(rows())
                .singleElement()
                .asString()
                .contains("evicted", "put", "immediate", "brands", "before-commit")
                .doesNotContain("loaded", "after-commit");
        awaitEmptyTable();
    }

    @Test
    void methodStoresTheKeysOfItsAnnotationsInItsOwnTransaction() {
        prices.change("plain", 1);
        prices.change("unconditional", 0);
        prices.create("created");
        prices.changeAsync("future", 1).join();
        prices.find("loaded");
        in("jdbc", status -> {
            prices.change("first", 1);
            prices.change("second", 1);
        });
        in("jdbc", status -> {
            prices.changeAlone("alone", 1);
            status.setRollbackOnly();
        });

        assertThat(rows())
                .satisfiesExactly(
                        row -> assertThat(row).contains("plain"),
                        row -> assertThat(row).contains("created-1"),
                        row -> assertThat(row).contains("future"),
                        row -> assertThat(row).contains("first", "second"),
                        row -> assertThat(row).contains("alone"));
        awaitEmptyTable();
    }

    @Test
    void entityListenerEvictsWhileTheCommitFlushes() {
        in(
                "jpa",
                status -> SharedEntityManagerCreator.createSharedEntityManager(
                                context.getBean(EntityManagerFactory.class))
                        .persist(new Price()));

        assertThat(rows()).singleElement().asString().contains("flushed");
        awaitEmptyTable();
    }

    @Test
    void rollbackStoresNothing() {
        in("jdbc", status -> {
            cache.evict("rolled-back");
            status.setRollbackOnly();
        });
        in("jdbc", status -> {
            cache.evict("kept");
            Object savepoint = status.createSavepoint();
            cache.evict("undone");
            status.rollbackToSavepoint(savepoint);
        });

        assertThat(rows()).singleElement().asString().contains("kept").doesNotContain("undone");
    }

    @ParameterizedTest
    @ValueSource(strings = {"otherDatabase", "otherProduct", "otherUser"})
    void transactionThatCannotWriteTheTableStillEvicts(String manager) {
        cache.put(manager, 1);

        in(manager, status -> cache.evict(manager));

        assertThat(cache.get(manager)).isNull();
        assertThat(rows()).isEmpty();
    }

    @Test
    void readOnlyAndAbortedTransactionsStillEvict() {
        List<String> keys = List.of("declared", "set", "aborted");
        keys.forEach(key -> cache.put(key, 1));
        TransactionTemplate readOnly = template("jdbc");
        readOnly.setReadOnly(true);

        readOnly.executeWithoutResult(status -> cache.evict("declared"));
        in("jdbc", status -> {
            jdbc.execute("SET TRANSACTION READ ONLY");
            cache.evict("set");
        });
        in("jdbc", status -> {
            cache.evict("aborted");
            assertThatThrownBy(() -> jdbc.execute("SELECT 1 / 0")).isInstanceOf(DataAccessException.class);
        });

        assertThat(keys).allMatch(key -> cache.get(key) == null);
        assertThat(rows()).isEmpty();
    }

    @Test
    void abortedJpaTransactionCachesNothing() {
        in("jpa", status -> {
            cache.put("uncommitted", 1);
            assertThatThrownBy(() -> jdbc.execute("SELECT 1 / 0")).isInstanceOf(DataAccessException.class);
        });

        assertThat(cache.get("uncommitted")).isNull();
    }

    /** The copy refuses a row with seven messages. */
    @Test
    void failedInsertRollsBackWithAnException() {
        assertThatThrownBy(() -> in("jdbc", status -> {
                    jdbc.update("INSERT INTO price VALUES ('refused', 1)");
                    IntStream.range(0, 7).forEach(i -> cache("cache-" + i).clear());
                }))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("storing the cache invalidations");

        assertThat(prices.find("refused")).isZero();
    }

    @Test
    void commitWaitsNeitherForTheTopicNorForAnotherEviction() throws SQLException {
        cache.evict("creates the topic");
        try (Connection other = server.dataSource(database).getConnection();
                Statement statement = other.createStatement()) {
            other.setAutoCommit(false);
            statement.execute("SELECT FROM sync_topic FOR UPDATE; SELECT sync_store_eviction(1, 'other', '{}', 0)");

            in("jdbc", status -> {
                jdbc.execute("SET LOCAL lock_timeout = 1");
                registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public int getOrder() {
                        return HIGHEST_PRECEDENCE;
                    }

                    @Override
                    public void afterCommit() {
                        try {
                            other.rollback();
                        } catch (SQLException e) {
                            throw new IllegalStateException(e);
                        }
                    }
                });
                cache.evict("concurrent");
            });
        }

        assertThat(rows()).singleElement().asString().contains("concurrent");
    }

    private static Cache cache(String name) {
        return requireNonNull(context.getBean(CacheManager.class).getCache(name));
    }

    private static TransactionTemplate template(String manager) {
        return new TransactionTemplate(context.getBean(manager, PlatformTransactionManager.class));
    }

    private static void in(String manager, Consumer<TransactionStatus> work) {
        template(manager).executeWithoutResult(work);
    }

    /** Returns the messages of each committed row as one text. */
    private List<String> rows() {
        return jdbc.query(
                "SELECT string_agg(encode(payload, 'escape'), ' ') FROM copied, unnest(payloads) payload"
                        + " GROUP BY number ORDER BY number",
                (row, number) -> row.getString(1));
    }

    private void awaitEmptyTable() {
        eventually()
                .untilAsserted(() -> assertThat(jdbc.queryForList("SELECT id FROM sync_eviction"))
                        .isEmpty());
    }
}
