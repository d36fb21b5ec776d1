package io.distsync.transaction.jdbc;

import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.SyncService;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import io.distsync.event.RecordedEvent;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.transaction.SyncTransaction;
import io.distsync.transaction.TransactionParticipant;
import io.distsync.transaction.jdbc.Bank.Booked;
import io.distsync.version.Version;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;

/** A store without sweeps, so staged events stay staged until a call needs them. */
@ServerTest
abstract class StagingTestBase {

    static final Duration CALL_TIMEOUT = Duration.ofSeconds(40);
    private static final AtomicInteger NAMES = new AtomicInteger();

    static PostgresServer server;
    static String database;
    static JdbcSyncBackend backend;

    final String name = "bank-" + NAMES.incrementAndGet();

    @AutoClose("shutdownNow")
    final ExecutorService threads = Executors.newCachedThreadPool();

    SyncService sync;
    EventStore<Booked> events;

    @BeforeAll
    static void start() {
        server = PostgresServer.shared();
        database = server.createDatabase();
        backend = builder(database).withoutSweeps().build();
        backend.connect();
    }

    @AfterAll
    static void stop() {
        backend.close();
    }

    @BeforeEach
    void open() {
        sync = SyncService.builder(backend).timeout(CALL_TIMEOUT).build();
        events = Bank.open(sync, name);
    }

    @AfterEach
    void close() {
        events.close();
        sync.close();
    }

    static JdbcSyncBackend.Builder builder(String database) {
        return JdbcSyncBackend.builder(server.dataSource(database))
                .prefix("shop")
                .timeout(CALL_TIMEOUT)
                .transactionIdleTimeout(CALL_TIMEOUT);
    }

    static Stream<String> levels() {
        return Stream.of("READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE");
    }

    static List<Booked> booked(int amount) {
        return List.of(new Booked(amount));
    }

    static List<Integer> amounts(List<RecordedEvent<Booked>> recorded) {
        return recorded.stream().map(event -> event.data().amount()).toList();
    }

    List<Integer> all() {
        return amounts(events.readAll(Version.ABSENT, 100_000));
    }

    void awaitBlockedSession() {
        eventually()
                .until(
                        () -> "t"
                                .equals(
                                        server.query(
                                                database,
                                                "SELECT bool_or(wait_event_type = 'Lock') FROM pg_stat_activity WHERE datname = current_database()")));
    }

    /** Commits an append that has not moved yet. */
    long stageAndDie(String stream, int amount) throws SQLException {
        try (Open open = new Open()) {
            long version = open.stage(stream, amount);
            open.commitAndDie();
            return version;
        }
    }

    /** A transaction with a snapshot. It has a service of its own, so one thread can interleave several. */
    final class Open implements AutoCloseable {

        final SyncService service;
        final EventStore<Booked> store;
        final Connection connection;
        final TransactionParticipant participant;
        final SyncTransaction tx;

        Open() throws SQLException {
            this("READ COMMITTED");
        }

        Open(String level) throws SQLException {
            this(level, backend, database);
        }

        Open(String level, JdbcSyncBackend node, String databaseName) throws SQLException {
            service = SyncService.builder(node).timeout(CALL_TIMEOUT).build();
            store = Bank.open(service, name);
            connection = server.dataSource(databaseName).getConnection();
            connection.setAutoCommit(false);
            run("SET TRANSACTION ISOLATION LEVEL " + level + "; SELECT 1");
            participant = TransactionParticipant.join(service, node.join(connection));
            tx = participant.transaction();
        }

        void run(String sql) throws SQLException {
            try (Statement statement = connection.createStatement()) {
                statement.execute(sql);
            }
        }

        long stage(String stream, int amount) {
            return tx.stage(store, stream, Expected.any(), booked(amount));
        }

        void commitAndDie() throws SQLException {
            participant.beforeCommit();
            connection.commit();
        }

        void commit() throws SQLException {
            commitAndDie();
            participant.afterCommit();
        }

        @Override
        public void close() throws SQLException {
            participant.close();
            connection.rollback();
            connection.close();
            store.close();
            service.close();
        }
    }
}
