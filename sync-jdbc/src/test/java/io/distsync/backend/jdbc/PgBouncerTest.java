package io.distsync.backend.jdbc;

import static io.distsync.backend.Answers.answer;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Selection;
import io.distsync.error.NotAppliedException;
import io.distsync.testsupport.postgres.PgBouncer;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/** Runs nodes behind PgBouncer, with the driver's default settings. */
@FullBuildTest
class PgBouncerTest {

    /** Shorter than the heartbeat interval, so that a heartbeat cannot end a wait. */
    private static final Duration BEFORE_HEARTBEAT = Duration.ofSeconds(30);

    private static final Topic<Integer> COUNT = Topic.of("count", Integer.class).withInitial(() -> 0);
    private static final Duration RARELY = Duration.ofMinutes(1);

    /** The driver names a statement at its fifth use. */
    private static final int CALLS = 20;

    /** PgBouncer itself sets the excluded names for each client. */
    private static final String SESSION_STATE = """
            SELECT concat_ws(', ',
                (SELECT string_agg('LISTEN ' || channel, ', ') FROM pg_listening_channels() channel),
                (SELECT string_agg('SET ' || name, ', ') FROM pg_settings
                    WHERE source = 'session' AND name NOT IN ('application_name', 'DateStyle', 'TimeZone')),
                (SELECT string_agg('PREPARE ' || name, ', ') FROM pg_prepared_statements))""";

    private final PostgresServer server = PostgresServer.shared();
    private final String database = server.createDatabase();

    @ParameterizedTest
    @ValueSource(strings = {"default_pool_size = 1", "default_pool_size = 3", "server_round_robin = 1"})
    void transactionModePollsAndLeavesNothingInTheSessions(String option) throws SQLException {
        try (PgBouncer bouncer = PgBouncer.start(server, option)) {
            assertChangesArrive(bouncer, "polling");

            assertThat(statesOfAllSessions(bouncer)).isNotEmpty().containsOnly("");
        }
    }

    @Test
    void sessionModeUsesNotifications() {
        try (PgBouncer bouncer = PgBouncer.start(server, "pool_mode = session")) {
            assertChangesArrive(bouncer, "notifications");
        }
    }

    /** The driver gives the statements of each connection the same names, so one client could run another's statement. */
    @Test
    void namedStatementsOfTheApplicationDoNotDisturbANode() throws SQLException {
        try (PgBouncer bouncer = PgBouncer.start(server, "default_pool_size = 1");
                Connection application = bouncer.dataSource(database).getConnection();
                PreparedStatement statement = application.prepareStatement("SELECT 1")) {
            for (int i = 0; i < CALLS; i++) {
                statement.execute();
            }

            assertChangesArrive(bouncer, "polling");
        }
    }

    @Test
    void joinedCallsLeaveNoStatementInTheSession() throws SQLException {
        try (PgBouncer bouncer = PgBouncer.start(server);
                JdbcSyncBackend backend = open(bouncer);
                Connection application = bouncer.dataSource(database).getConnection()) {
            application.setAutoCommit(false);
            for (int i = 0; i < CALLS; i++) {
                backend.join(application).read("count", Selection.none());
            }

            assertThat(query(application, "SELECT count(*) FROM pg_prepared_statements WHERE statement LIKE '%sync_%'"))
                    .isEqualTo("0");
        }
    }

    /** The driver also names the {@code BEGIN} of an application that has chosen to name every statement. */
    @Test
    void clashOfNamesInATransactionOfTheApplicationNamesTheCure() throws SQLException {
        try (PgBouncer bouncer = PgBouncer.start(server, "default_pool_size = 1");
                JdbcSyncBackend backend = open(bouncer);
                Connection other = bouncer.dataSource(database).getConnection();
                Connection application = DriverManager.getConnection(bouncer.url(database) + "&prepareThreshold=-1")) {
            other.setAutoCommit(false);
            query(other, "SELECT 1");
            other.commit();
            application.setAutoCommit(false);

            assertThatThrownBy(() -> backend.join(application).read("count", Selection.none()))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("prepareThreshold=0");
        }
    }

    /** With rare heartbeats, only notifications or polling can deliver the changes in time. */
    private void assertChangesArrive(PgBouncer bouncer, String feed) {
        try (JdbcSyncBackend writing = open(bouncer);
                JdbcSyncBackend reading = open(bouncer);
                SyncService writer = SyncService.using(writing);
                SyncService reader = SyncService.using(reading)) {
            // The first subscription must also be polled if it starts while the node is idle.
            eventually()
                    .atMost(BEFORE_HEARTBEAT)
                    .until(() -> !reading.info().details().isEmpty());
            DistributedSync<Integer> view = reader.sync(COUNT);
            eventually()
                    .atMost(BEFORE_HEARTBEAT)
                    .until(() -> view.status().isCurrent()
                            && !writing.info().details().isEmpty());
            assertThat(reading.info().details()).containsEntry("feed", feed);

            for (int i = 1; i <= CALLS; i++) {
                assertThat(writer.optimisticUpdate(COUNT, count -> count + 1).value())
                        .isEqualTo(i);
                assertThat(answer(writing.readClock())).isPresent();
            }

            eventually().atMost(BEFORE_HEARTBEAT).until(() -> view.get() == CALLS);
        }
    }

    private JdbcSyncBackend open(PgBouncer bouncer) {
        JdbcSyncBackend backend = JdbcSyncBackend.builder(bouncer.dataSource(database))
                .heartbeat(RARELY)
                .sweep(RARELY)
                .build();
        backend.connect();
        return backend;
    }

    /** Occupies each server connection with a transaction, and asks it for its state. */
    private List<String> statesOfAllSessions(PgBouncer bouncer) throws SQLException {
        int sessions = Integer.parseInt(Objects.requireNonNull(
                server.query("postgres", "SELECT count(*) FROM pg_stat_activity WHERE datname = '" + database + "'")));
        List<Connection> clients = new ArrayList<>();
        List<String> states = new ArrayList<>();
        try {
            while (clients.size() < sessions) {
                Connection client = bouncer.dataSource(database).getConnection();
                clients.add(client);
                client.unwrap(PGConnection.class).setPrepareThreshold(0);
                client.setAutoCommit(false);
                states.add(query(client, SESSION_STATE));
            }
        } finally {
            for (Connection client : clients) {
                client.close();
            }
        }
        return states;
    }

    private static String query(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            row.next();
            return row.getString(1);
        }
    }
}
