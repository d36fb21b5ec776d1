package io.distsync.boot.jdbc;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.transaction.TransactionDefinition.ISOLATION_REPEATABLE_READ;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NESTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;
import static org.springframework.transaction.support.TransactionSynchronizationManager.registerSynchronization;

import io.distsync.CasResult;
import io.distsync.DistributedSync;
import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.error.NotAppliedException;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.event.Expected;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.transaction.SyncTransaction;
import io.distsync.version.Version;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.dao.QueryTimeoutException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionTimedOutException;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

@ServerTest
@ExtendWith(OutputCaptureExtension.class)
class SyncTransactionsTest {

    @SuppressWarnings("NullAway.Init") // JUnit starts the context before it creates an instance.
    private static AnnotationConfigApplicationContext context;

    private final String id = UUID.randomUUID().toString();
    private final Topic<Integer> stock = Topic.of(id, Integer.class).withInitial(() -> 0);
    private final SyncService sync = context.getBean(SyncService.class);
    private final SyncTransactions transactions = context.getBean(SyncTransactions.class);
    private final JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));

    record Noted(int number) {}

    @Entity(name = "note")
    static class Note {

        @Id
        String id = "";

        Note() {}

        Note(String id) {
            this.id = id;
        }
    }

    @ImportAutoConfiguration({
        DataSourceAutoConfiguration.class,
        SyncAutoConfiguration.class,
        SyncTransactionsAutoConfiguration.class
    })
    static class Managers {

        @Bean
        JdbcTransactionManager jdbc(DataSource source) {
            return new JdbcTransactionManager(source);
        }

        @Bean
        DataSourceTransactionManager aware(DataSource source) {
            return new DataSourceTransactionManager(new TransactionAwareDataSourceProxy(source));
        }

        @Bean
        JdbcTransactionManager lazy(DataSource source) {
            return new JdbcTransactionManager(new LazyConnectionDataSourceProxy(source));
        }

        @Bean
        JdbcTransactionManager otherDatabase() {
            return new JdbcTransactionManager(PostgresServer.shared().dataSource("postgres"));
        }

        @Bean
        LocalContainerEntityManagerFactoryBean entities(DataSource source) {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(source);
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            factory.setManagedTypes(PersistenceManagedTypes.of(Note.class.getName()));
            return factory;
        }

        @Bean
        JpaTransactionManager jpa(EntityManagerFactory entities) {
            return new JpaTransactionManager(entities);
        }
    }

    @BeforeAll
    static void start() {
        PostgresServer server = PostgresServer.shared();
        String database = server.createDatabase();
        server.execute(database, "CREATE TABLE note (id varchar(255) PRIMARY KEY)");
        context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of("sync.mode=jdbc", "sync.timeout=1m", "spring.datasource.url=" + server.url(database))
                .applyTo(context);
        context.register(Managers.class);
        context.refresh();
    }

    @AfterAll
    static void stop() {
        context.close();
    }

    private static TransactionTemplate template(String manager) {
        return new TransactionTemplate(context.getBean(manager, PlatformTransactionManager.class));
    }

    private static void in(String manager, Consumer<TransactionStatus> work) {
        template(manager).executeWithoutResult(work);
    }

    private static void in(int propagation, Consumer<TransactionStatus> work) {
        TransactionTemplate template = template("jdbc");
        template.setPropagationBehavior(propagation);
        template.executeWithoutResult(work);
    }

    private int stored() {
        return sync.fetchLatest(stock).map(Versioned::value).orElse(0);
    }

    private int rows() {
        return jdbc.queryForList("SELECT id FROM note WHERE id = ?", id).size();
    }

    private void increment() {
        transactions.current().update(stock, n -> n + 1);
    }

    private static EntityManager entityManager() {
        return SharedEntityManagerCreator.createSharedEntityManager(context.getBean(EntityManagerFactory.class));
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc", "aware", "jpa"})
    @DisplayName("T1: rows and topics commit and roll back together in a Spring transaction")
    void rowsAndTopicsCommitTogether(String manager) {
        Consumer<TransactionStatus> work = status -> {
            jdbc.update("INSERT INTO note VALUES (?)", id);
            increment();
        };

        in(manager, work.andThen(TransactionStatus::setRollbackOnly));
        assertThatThrownBy(() -> in(manager, work.andThen(status -> in(manager, TransactionStatus::setRollbackOnly))))
                .isInstanceOf(UnexpectedRollbackException.class);
        assertThat(List.of(rows(), stored())).containsOnly(0);

        in(manager, work);
        assertThat(List.of(rows(), stored())).containsOnly(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"update", "async", "map", "append"})
    void ordinaryWriteThatSurvivesARollbackIsReportedOnce(String kind, CapturedOutput output) {
        try (EventStore<Noted> events =
                        EventStore.open(sync, id, EventTypes.of(Noted.class).with("noted", Noted.class));
                SyncMap<Integer> map = sync.map(stock)) {
            Consumer<TransactionStatus> work = status -> {
                switch (kind) {
                    case "update" -> sync.optimisticUpdate(stock, n -> n + 1);
                    case "async" ->
                        sync.optimisticUpdateAsync(stock, n -> n + 1).join();
                    case "map" -> map.put("key", 1);
                    default -> events.append("stream", Expected.any(), List.of(new Noted(1)));
                }
                status.setRollbackOnly();
            };
            in("jdbc", work);
            in("jpa", work);
        }

        assertThat(output).containsOnlyOnce("did not undo").contains(id, "SyncTransactions.current()");
    }

    @Test
    void rollbackToASavepointReportsOnlyLaterWrites(CapturedOutput output) {
        in("jdbc", status -> {
            sync.send(stock, 1);
            in(PROPAGATION_NESTED, TransactionStatus::setRollbackOnly);
            assertThat(output).doesNotContain("did not undo");

            in(PROPAGATION_NESTED, nested -> {
                sync.send(stock, 2);
                nested.setRollbackOnly();
            });
        });

        assertThat(output).containsOnlyOnce("did not undo");
    }

    @Test
    void rollbackWithoutAnOrdinaryWriteReportsNothing(CapturedOutput output) {
        in("jdbc", status -> sync.send(stock, 1));
        try (EventStore<Noted> events =
                EventStore.open(sync, id, EventTypes.of(Noted.class).with("noted", Noted.class))) {
            in("jdbc", status -> {
                in(PROPAGATION_NOT_SUPPORTED, none -> sync.send(stock, 2));
                assertThat(sync.compareAndSet(stock, Version.ABSENT, 3)).isInstanceOf(CasResult.Conflict.class);
                context.getBean(SyncLocks.class).runWithLock(id, Duration.ZERO, grant -> increment());
                transactions.current().append(events, "stream", Expected.any(), List.of(new Noted(1)));
                status.setRollbackOnly();
            });
        }

        assertThat(output).doesNotContain("did not undo");
    }

    @Test
    void lazyConnectionJoins() {
        in("lazy", status -> {
            increment();
            status.setRollbackOnly();
        });
        in("lazy", status -> increment());

        assertThat(stored()).isEqualTo(1);
    }

    @Test
    @DisplayName("T10: JPA is flushed before the first topic is locked")
    void entitiesAreFlushedBeforeTheFirstHead() {
        in("jpa", status -> {
            entityManager().persist(new Note(id));
            transactions.current().get(stock);
            assertThat(rows()).isZero();

            transactions.current().update(stock, n -> rows());
        });

        assertThat(stored()).isEqualTo(1);
    }

    @Test
    void failedFlushRollsTheTopicBack() {
        jdbc.update("INSERT INTO note VALUES (?)", id);
        DistributedSync<Integer> view = sync.sync(stock);

        assertThatThrownBy(() -> in("jpa", status -> {
                    increment();
                    entityManager().persist(new Note(id));
                }))
                .isInstanceOf(DataIntegrityViolationException.class);
        assertThatThrownBy(() -> in("jpa", status -> {
                    entityManager().persist(new Note(id));
                    increment();
                }))
                .isInstanceOf(DataIntegrityViolationException.class);

        assertThat(List.of(view.get(), stored())).containsOnly(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc", "jpa"})
    @DisplayName("T7: a caught SQL error fails the commit of a Spring transaction")
    void abortedTransactionNeverLooksCommitted(String manager) {
        DistributedSync<Integer> view = sync.sync(stock);

        assertThatThrownBy(() -> in(manager, status -> {
                    increment();
                    assertThatThrownBy(() -> jdbc.execute("SELECT 1 / 0"));
                }))
                .isInstanceOf(NotAppliedException.class);

        assertThat(view.get()).isZero();
        assertThat(sync.optimisticUpdate(stock, n -> n + 1).value()).isEqualTo(1);
    }

    @Test
    @DisplayName("T12: a nested rollback undoes its changes and releases its topics")
    void nestedRollbackUndoesOnlyItsChanges() {
        MapReplica<Integer> replica = sync.map(stock).replica();

        in("jdbc", outer -> {
            in(PROPAGATION_NESTED, nested -> {
                transactions.current().map(stock).put("undone", 1);
                nested.setRollbackOnly();
            });
            sync.map(stock).put("ordinary", 1);
            in(PROPAGATION_NESTED, nested -> transactions.current().map(stock).put("kept", 1));
            assertThatThrownBy(() -> in(PROPAGATION_NESTED, nested -> {
                transactions.current().map(stock).put("failed", 1);
                jdbc.execute("SELECT 1 / 0");
            }));
            assertThatIllegalStateException().isThrownBy(() -> sync.send(stock, 1));
        });

        assertThat(replica.entries()).containsOnlyKeys("ordinary", "kept");
    }

    @Test
    @DisplayName("T9: a new inner transaction is independent, and cannot write the topics of the outer one")
    void requiresNewIsIndependent() {
        Topic<Integer> audit = stock.withName(id + "-audit");

        in("jdbc", status -> {
            SyncTransaction outer = transactions.current();
            increment();
            in(PROPAGATION_REQUIRES_NEW, inner -> {
                assertThatIllegalStateException().isThrownBy(this::increment).withMessageContaining("its own thread");
                assertThatThrownBy(() -> outer.send(audit, 2)).hasMessageContaining("suspended");
                transactions.current().send(audit, 1);
            });
            assertThat(transactions.current()).isSameAs(outer);
            increment();
            status.setRollbackOnly();
        });

        assertThat(stored()).isZero();
        assertThat(sync.fetchLatest(audit).orElseThrow().value()).isEqualTo(1);
    }

    @Test
    @DisplayName("T3: callbacks may join before the commit, and see the changes after it")
    void callbacksRunInTheRightPhase() {
        DistributedSync<Integer> view = sync.sync(stock);
        List<Integer> seen = new ArrayList<>();

        in(
                "jdbc",
                status -> registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void beforeCommit(boolean readOnly) {
                        increment();
                        seen.add(view.get());
                    }

                    @Override
                    public void afterCommit() {
                        seen.add(view.get());
                        seen.add(sync.optimisticUpdate(stock, n -> n + 1).value());
                        in(PROPAGATION_REQUIRES_NEW, inner -> increment());
                    }
                }));

        assertThat(seen).containsExactly(0, 1, 2);
        assertThat(stored()).isEqualTo(3);
    }

    @Test
    @DisplayName("T11: only an active read-write transaction on the database of the store can be joined")
    void unsuitableTransactionIsRefused() {
        TransactionTemplate readOnly = template("jdbc");
        readOnly.setReadOnly(true);
        TransactionTemplate noBean =
                new TransactionTemplate(new JdbcTransactionManager(context.getBean(DataSource.class)));

        assertRefused("no active transaction");
        in("jdbc", outer -> in(PROPAGATION_NOT_SUPPORTED, inner -> assertRefused("no active transaction")));
        readOnly.executeWithoutResult(status -> assertRefused("read-only"));
        noBean.executeWithoutResult(status -> assertRefused("not a bean"));
        in("jdbc", outer -> in("otherDatabase", inner -> assertRefused("another database")));
        in(
                "jdbc",
                status -> registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        assertRefused("has ended");
                    }
                }));
    }

    private void assertRefused(String reason) {
        assertThatThrownBy(this::increment)
                .isInstanceOf(IllegalTransactionStateException.class)
                .hasMessageContaining(reason);
    }

    @Test
    @DisplayName("T10: a serialization failure loses no update and can be retried")
    void serializationFailureIsTransient() {
        TransactionTemplate repeatable = template("jdbc");
        repeatable.setIsolationLevel(ISOLATION_REPEATABLE_READ);
        sync.send(stock, 1);

        assertThatThrownBy(() -> repeatable.executeWithoutResult(status -> {
                    transactions.current().get(stock);
                    sync.send(stock, 10);
                    increment();
                }))
                .isInstanceOf(ConcurrencyFailureException.class);
        repeatable.executeWithoutResult(status -> increment());

        assertThat(stored()).isEqualTo(11);
    }

    @Test
    @DisplayName("T10: a deadlock fails one transaction with an exception that can be retried")
    void deadlockIsTransient() {
        Topic<Integer> other = stock.withName(id + "-other");
        CyclicBarrier bothLocked = new CyclicBarrier(2);
        ExecutorService threads = Executors.newFixedThreadPool(2);

        List<CompletableFuture<Boolean>> failures = List.of(List.of(stock, other), List.of(other, stock)).stream()
                .map(order -> CompletableFuture.runAsync(
                                () -> in("jdbc", status -> {
                                    jdbc.execute("SET LOCAL deadlock_timeout = 50");
                                    transactions.current().update(order.get(0), n -> n + 1);
                                    assertThatCode(bothLocked::await).doesNotThrowAnyException();
                                    transactions.current().update(order.get(1), n -> n + 1);
                                }),
                                threads)
                        .handle((result, failure) ->
                                failure != null && failure.getCause() instanceof ConcurrencyFailureException))
                .toList();
        threads.shutdown();

        assertThat(failures).map(CompletableFuture::join).containsExactlyInAnyOrder(true, false);
        assertThat(stored()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc", "jpa"})
    @DisplayName("T4: the timeout of the transaction ends the wait for a topic")
    void timeoutEndsTheWaitForATopic(String manager) {
        TransactionTemplate limited = template(manager);
        limited.setTimeout(1);
        in(manager, status -> transactions.current().get(stock)); // A cold start must not use up the second.

        in("jdbc", holder -> {
            increment();
            assertThat(CompletableFuture.runAsync(() -> limited.executeWithoutResult(status -> increment())))
                    .failsWithin(BOUND)
                    .withThrowableThat()
                    .withCauseInstanceOf(QueryTimeoutException.class);
        });

        assertThat(stored()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc", "jpa"})
    void deadlineRefusesFurtherCallsButNotTheCommit(String manager) {
        Consumer<TransactionStatus> work = status -> {
            increment();
            ((ConnectionHolder) requireNonNull(
                            TransactionSynchronizationManager.getResource(context.getBean(DataSource.class))))
                    .setTimeoutInMillis(-1);
        };

        assertThatThrownBy(() -> in(manager, work.andThen(status -> increment())))
                .isInstanceOf(TransactionTimedOutException.class);
        assertThat(stored()).isZero();

        in(manager, work);
        assertThat(stored()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"jdbc, true", "jdbc, false", "jpa, true", "jpa, false"})
    void callerLearnsThatTheTransactionWasIdleForTooLong(String manager, boolean writesAgain) {
        assertThatThrownBy(() -> in(manager, status -> {
                    increment();
                    Integer pid = jdbc.queryForObject("SELECT pg_backend_pid()", Integer.class);
                    jdbc.execute("SET LOCAL idle_in_transaction_session_timeout = 1");
                    eventually()
                            .until(() -> jdbc.queryForList("SELECT 1 FROM pg_stat_activity WHERE pid = ?", pid)
                                    .isEmpty());
                    if (writesAgain) {
                        increment();
                    }
                }))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContainingAll("was idle", "sync.jdbc.transaction-idle-timeout");

        assertThat(stored()).isZero();
    }

    @Test
    void applicationStartsInAnotherModeButCannotJoin() {
        new ApplicationContextRunner()
                .withPropertyValues("sync.mode=local")
                .withConfiguration(
                        AutoConfigurations.of(SyncAutoConfiguration.class, SyncTransactionsAutoConfiguration.class))
                .run(local -> assertThatIllegalStateException()
                        .isThrownBy(local.getBean(SyncTransactions.class)::current)
                        .withMessageContainingAll("sync.mode=jdbc", "'local'", "@AutoConfigureSync"));
    }
}
