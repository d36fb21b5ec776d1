package io.distsync.boot.internal.event;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.mockito.Mockito.mock;

import io.distsync.SyncService;
import io.distsync.boot.SqlReadModels;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.event.SyncEventAutoConfiguration;
import io.distsync.election.SyncElections;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.event.Expected;
import io.distsync.event.FailurePolicy;
import io.distsync.event.Projection;
import io.distsync.event.ProjectionStatus.State;
import io.distsync.event.RecordedEvent;
import io.distsync.event.SqlReadModel;
import io.distsync.testsupport.tier.SlowTest;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.dao.QueryTimeoutException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionTimedOutException;
import org.springframework.transaction.support.DefaultTransactionStatus;

/** Projects a batch with one failing event, so each write outside the checkpoint's transaction leaves a duplicate row. */
@SlowTest
class ReadModelTransactionsTest {

    private final DataSource database = database();
    private final JdbcTemplate jdbc = new JdbcTemplate(database);
    private final JdbcTransactionManager manager = new JdbcTransactionManager(database);
    private final Writer withTemplate = new Writer(amount -> jdbc.update("INSERT INTO booking VALUES (?)", amount));
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncEventAutoConfiguration.class))
            .withUserConfiguration(Amounts.class);

    static class Amounts {

        @Bean
        EventStore<Integer> store(SyncService service) {
            return EventStore.open(
                    service, "amounts", EventTypes.of(Integer.class).with("amount", Integer.class));
        }
    }

    record Writer(IntConsumer write) implements SqlReadModel.Handler<Integer> {

        @Override
        public void apply(Connection connection, long generation, RecordedEvent<Integer> event) {
            write.accept(event.data());
        }

        @Override
        public void deleteBefore(Connection connection, long generation) {}
    }

    @BeforeEach
    void createTables() {
        jdbc.execute(SqlReadModel.SCHEMA + "; CREATE TABLE booking (amount INT CHECK (amount <> 0))");
    }

    @AfterEach
    void dropDatabase() {
        jdbc.execute("SHUTDOWN");
    }

    @Test
    void jdbcTemplateWritesWithTheCheckpoint() {
        assertExactlyOnce(runner, SqlReadModels.of(database, manager, "bookings", withTemplate));
    }

    @Test
    void jdbcClientWritesWithTheCheckpointThroughAProxy() {
        DataSource proxy = new TransactionAwareDataSourceProxy(database);
        JdbcClient client = JdbcClient.create(proxy);
        Writer writer = new Writer(amount ->
                client.sql("INSERT INTO booking VALUES (?)").param(amount).update());

        assertExactlyOnce(runner, SqlReadModels.of(proxy, manager, "bookings", writer));
    }

    @Test
    void refusesManagerOfAnotherResource() {
        for (PlatformTransactionManager other :
                List.of(new JdbcTransactionManager(database()), mock(PlatformTransactionManager.class))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> SqlReadModels.of(database, other, "bookings", withTemplate))
                    .withMessageContainingAll(other.getClass().getName(), "does not manage");
        }
    }

    @Test
    void plainDataSourceGetsSpringsTransactions() {
        assertExactlyOnce(
                runner.withBean(PlatformTransactionManager.class, () -> new JdbcTransactionManager(database())),
                SqlReadModel.of(database, "bookings", withTemplate));
    }

    @Test
    void plainDataSourceUsesTheApplicationsManager() {
        AtomicInteger transactions = new AtomicInteger();
        manager.addListener(new TransactionExecutionListener() {
            @Override
            public void beforeBegin(TransactionExecution transaction) {
                transactions.incrementAndGet();
            }
        });

        assertExactlyOnce(
                runner.withBean(PlatformTransactionManager.class, () -> manager),
                SqlReadModel.of(database, "bookings", withTemplate));

        assertThat(transactions).hasPositiveValue();
    }

    @Test
    void transactionTimeoutSkipsNoEvent() {
        Writer tooSlow = new Writer(amount -> {
            throw new TransactionTimedOutException("too slow");
        });

        project(runner, SqlReadModels.of(database, manager, "bookings", tooSlow), projection -> {
            eventually().until(() -> projection.status().state() == State.RETRYING);
            assertThat(projection.status().active().skipped()).isZero();
        });
    }

    @Test
    void failedRollbackDoesNotHideATimeout() {
        PlatformTransactionManager losingItsConnection = new JdbcTransactionManager(database) {
            @Override
            protected void doRollback(DefaultTransactionStatus status) {
                super.doRollback(status);
                throw new IllegalStateException("the pool has closed the connection");
            }
        };
        Writer blocked = new Writer(amount -> {
            throw new QueryTimeoutException("the row is locked");
        });

        project(runner, SqlReadModels.of(database, losingItsConnection, "bookings", blocked), projection -> {
            eventually().until(() -> projection.status().state() == State.RETRYING);
            assertThat(projection.status().active().skipped()).isZero();
        });
    }

    @Test
    void applicationNeedsNoJdbc() {
        runner.withClassLoader(new FilteredClassLoader("org.springframework.jdbc"))
                .run(context -> assertThat(context).doesNotHaveBean(ReadModelTransactions.class));
    }

    @Test
    void nativeImageFindsTheDataSourceOfAManager() {
        RuntimeHints hints = new RuntimeHints();

        new ReadModelTransactions.Hints().registerHints(hints, getClass().getClassLoader());

        assertThat(RuntimeHintsPredicates.reflection()
                        .onMethodInvocation(DataSourceTransactionManager.class, "getDataSource"))
                .accepts(hints);
    }

    private void assertExactlyOnce(ApplicationContextRunner application, SqlReadModel<Integer> model) {
        project(
                application,
                model,
                projection -> eventually()
                        .until(() -> jdbc.queryForList("SELECT amount FROM booking", Integer.class)
                                .contains(4)));
        assertThat(jdbc.queryForList("SELECT amount FROM booking", Integer.class))
                .containsExactlyInAnyOrder(1, 2, 4);
    }

    private static void project(
            ApplicationContextRunner application, SqlReadModel<Integer> model, Consumer<Projection> check) {
        application.run(context -> {
            @SuppressWarnings("unchecked") // the only event store has this type
            EventStore<Integer> store = context.getBean(EventStore.class);
            store.append("a", Expected.any(), List.of(1, 2, 0, 4));
            check.accept(store.projection("bookings", model, FailurePolicy.SKIP, Duration.ZERO)
                    .start(context.getBean(SyncElections.class)));
        });
    }

    private static DataSource database() {
        JdbcDataSource source = new JdbcDataSource();
        source.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        return source;
    }
}
