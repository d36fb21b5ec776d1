package io.distsync.transaction.jdbc;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.distsync.LeaseOptions;
import io.distsync.MapReplica;
import io.distsync.SyncService;
import io.distsync.backend.BackendTransaction;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.error.NotAppliedException;
import io.distsync.error.StaleTokenException;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.transaction.SyncTransaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

@ServerTest
class JdbcTransactionsTest extends JoinedFinishContract {

    private static PostgresServer server;
    private static String database;
    private static HikariDataSource pool;
    private static JdbcSyncBackend backend;

    @BeforeAll
    static void start() {
        server = PostgresServer.shared();
        database = server.createDatabase();
        server.execute(database, "CREATE TABLE note (text text)");
        backend = JdbcSyncBackend.builder(server.dataSource(database)).build();
        pool = new HikariDataSource();
        pool.setDataSource(server.dataSource(database));
        pool.setAutoCommit(false);
        pool.setMinimumIdle(0);
    }

    @AfterAll
    static void stop() {
        pool.close();
        backend.close();
    }

    @Override
    SyncBackend backend() {
        return backend;
    }

    @Override
    void commit(SyncService service, Consumer<SyncTransaction> work) {
        try (Connection connection = pool.getConnection()) {
            JdbcTransactions.of(service, backend).execute(connection, tx -> {
                work.accept(tx);
                return tx;
            });
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    private static boolean run(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return statement.execute(sql);
        }
    }

    @Test
    @DisplayName("T1: rows and topics commit and roll back together on a plain connection")
    void rowsAndTopicsCommitTogether() throws SQLException {
        JdbcTransactions transactions = JdbcTransactions.of(sync, backend);
        try (Connection connection = pool.getConnection()) {
            assertThatThrownBy(() -> transactions.execute(connection, tx -> {
                        run(connection, "INSERT INTO note VALUES ('lost')");
                        tx.send(stock, 1);
                        return run(connection, "SELECT 1 / 0");
                    }))
                    .isInstanceOf(SQLException.class);
            transactions.execute(connection, tx -> {
                run(connection, "INSERT INTO note VALUES ('kept')");
                return tx.update(stock, n -> n + 2);
            });
        }

        assertThat(server.query(database, "SELECT string_agg(text, ',') FROM note"))
                .isEqualTo("kept");
        assertThat(stored(stock)).isEqualTo(2);
    }

    @Test
    @DisplayName("T7: an aborted transaction fails its commit, even if the application has caught the error")
    void abortedTransactionNeverLooksCommitted() throws SQLException {
        MapReplica<Integer> replica = sync.map(stock).replica();
        try (Connection connection = pool.getConnection()) {
            assertThatThrownBy(() -> JdbcTransactions.of(sync, backend).execute(connection, tx -> {
                        tx.send(stock, 1);
                        return assertThatThrownBy(() -> run(connection, "SELECT 1 / 0"));
                    }))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("cannot commit");
        }

        assertThat(replica.entries()).isEmpty();
    }

    @Test
    @DisplayName("T12: a rollback to a savepoint of the connection hides the later changes from the views")
    void savepointHidesLaterChanges() throws SQLException {
        try (Connection connection = pool.getConnection();
                SyncService deaf = withoutFeed()) {
            MapReplica<Integer> replica = deaf.map(stock).replica();

            JdbcTransactions.of(deaf, backend).execute(connection, tx -> {
                tx.map(stock).put("first", 1);
                Savepoint savepoint = connection.setSavepoint();
                tx.map(stock).put("replaced", 1);
                connection.rollback(savepoint);
                tx.map(stock).put("second", 1);
                savepoint = connection.setSavepoint();
                tx.map(stock).put("last", 1);
                connection.rollback(savepoint);
                return tx;
            });

            assertThat(immediately(replica::entries)).containsOnlyKeys("first", "second");
        }
    }

    @Test
    @DisplayName("T8: a holder waits for the transaction that has checked the fence, and then sees its token")
    void fenceStaysLockedUntilTheEnd() {
        CompletableFuture<?>[] older = new CompletableFuture<?>[1];

        commit(tx -> {
            tx.fence(stock.name(), NEW);
            older[0] = CompletableFuture.runAsync(() -> commit(other -> other.fence(stock.name(), OLD)), threads);
            eventually()
                    .until(
                            () -> "1"
                                    .equals(
                                            server.query(
                                                    database,
                                                    "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'")));
        });

        assertThatThrownBy(older[0]::join).hasCauseInstanceOf(StaleTokenException.class);
    }

    @Test
    void deadConnectionAfterALongPauseNamesTheIdleTimeout() throws SQLException {
        try (JdbcSyncBackend strict = JdbcSyncBackend.builder(server.dataSource(database))
                        .transactionIdleTimeout(Duration.ofMillis(100))
                        .build();
                Connection connection = server.dataSource(database).getConnection()) {
            connection.setAutoCommit(false);
            String sessions = "SELECT count(*) FROM pg_stat_activity WHERE pid = "
                    + connection.unwrap(PGConnection.class).getBackendPID();
            BackendTransaction transaction = strict.join(connection);
            transaction.lock(List.of(stock.name()));
            eventually()
                    .pollDelay(Duration.ofMillis(
                            100)) // The server's idle time starts before this thread has read the reply.
                    .until(() -> "0".equals(server.query(database, sessions)));
            connection.abort(Runnable::run); // The server's last message is never read.

            assertThatThrownBy(() -> transaction.lock(List.of(stock.name())))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContainingAll("probably", "sync.jdbc.transaction-idle-timeout (100 ms)");
        }
    }

    @Test
    void entryExpiresWhileItsTopicIsLocked() {
        sync.map(stock).put("a", 1, LeaseOptions.ttl(Duration.ofMillis(200)));

        commit(tx -> {
            tx.lock(stock);
            eventually().pollInSameThread().until(() -> tx.map(stock).get("a").isEmpty());
        });

        assertThat(sync.map(stock).get("a")).isEmpty();
    }

    @Test
    @DisplayName("T11: a connection in auto-commit mode or to another database is refused")
    void unsuitableConnectionIsRefused() throws SQLException {
        JdbcTransactions transactions = JdbcTransactions.of(sync, backend);
        String otherDatabase = server.createDatabase();
        try (Connection automatic = server.dataSource(database).getConnection();
                Connection other = server.dataSource(otherDatabase).getConnection();
                JdbcSyncBackend otherBackend = JdbcSyncBackend.builder(server.dataSource(otherDatabase))
                        .build();
                SyncService otherService = SyncService.using(otherBackend)) {
            otherService.send(stock, 1);
            other.setAutoCommit(false);

            assertThatIllegalStateException()
                    .isThrownBy(() -> transactions.execute(automatic, tx -> tx.send(stock, 2)))
                    .withMessageContaining("auto-commit");
            assertThatIllegalStateException()
                    .isThrownBy(() -> transactions.execute(other, tx -> tx.send(stock, 2)))
                    .withMessageContaining("another database");
            assertThatIllegalArgumentException().isThrownBy(() -> JdbcTransactions.of(sync, otherBackend));
            assertThat(otherService.fetchLatest(stock).orElseThrow().value()).isEqualTo(1);
        }
    }
}
