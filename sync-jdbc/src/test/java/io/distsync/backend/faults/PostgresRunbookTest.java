package io.distsync.backend.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

/** Runs every SQL statement of the runbook, in its order, and checks that each finds what the page describes. */
@FullBuildTest
class PostgresRunbookTest {

    private static final Topic<String> TOPIC = Topic.of("app_state", String.class);

    private final PostgresServer server = PostgresServer.shared();
    private final String database = server.createDatabase();
    private final ManualCommands runbook = new ManualCommands(List.of(new Procedure("Runbook", statements())));

    @Test
    void statementsFindWhatThePageDescribes() throws SQLException {
        try (JdbcSyncBackend backend = JdbcSyncBackend.builder(server.dataSource(database))
                        .prefix("shop:")
                        .transactionIdleTimeout(Duration.ofMinutes(5))
                        .build();
                SyncService service = SyncService.using(backend)) {
            backend.connect();
            server.execute(database, "TRUNCATE sync_topic, sync_entry, sync_log, sync_fence, sync_store");
            rows("SELECT sync_initialize");
            service.send(TOPIC, "value");

            findAndEndTheHolder(backend);
            service.send(TOPIC, "unlocked");
            findTheOldSnapshot();
            assertThat(rows("SELECT relname")).anyMatch(row -> row.startsWith("sync_entry "));
            assertThat(rows("SELECT application_name")).anyMatch(row -> row.endsWith(" 300"));
        }
        runbook.assertAllTaken();
    }

    private void findAndEndTheHolder(JdbcSyncBackend backend) throws SQLException {
        try (Connection holder = begin();
                Connection other = begin()) {
            backend.join(other).lock(List.of("other"));
            backend.join(holder).lock(List.of(TOPIC.name()));

            assertThat(rows("SELECT DISTINCT pid"))
                    .anyMatch(row -> row.startsWith(pid(other) + " f "))
                    .anyMatch(row -> row.startsWith(pid(holder) + " t "));
            server.execute(
                    database,
                    runbook.next("SELECT pg_terminate").with("PID", pid(holder)).line());
            server.execute(database, "SELECT FROM sync_topic WHERE topic = 'shop:|app_state' FOR UPDATE");
            assertThatThrownBy(holder::commit).isInstanceOf(SQLException.class);
        }
    }

    private void findTheOldSnapshot() throws SQLException {
        try (Connection old = begin();
                Statement statement = old.createStatement()) {
            statement.execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SELECT 1");
            server.execute(database, "SELECT pg_current_xact_id()");

            assertThat(rows("SELECT pid")).anyMatch(row -> row.startsWith(pid(old) + " "));
        }
        rows("SELECT slot_name");
        server.execute(database, runbook.next("VACUUM").line());
    }

    /** Runs the next statement of the runbook, and returns its rows with spaces between the columns. */
    private List<String> rows(String beginning) throws SQLException {
        try (Connection connection = server.dataSource(database).getConnection();
                Statement statement = connection.createStatement();
                ResultSet result =
                        statement.executeQuery(runbook.next(beginning).line())) {
            List<String> rows = new ArrayList<>();
            while (result.next()) {
                List<String> columns = new ArrayList<>();
                for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
                    columns.add(result.getString(column));
                }
                rows.add(String.join(" ", columns));
            }
            return rows;
        }
    }

    private Connection begin() throws SQLException {
        Connection connection = server.dataSource(database).getConnection();
        connection.setAutoCommit(false);
        return connection;
    }

    private static int pid(Connection connection) {
        return ((PGConnection) connection).getBackendPID();
    }

    private static List<String> statements() {
        return Procedure.otherSections()
                .map(section -> section.replace("```bash", "```"))
                .flatMap(text -> Procedure.commandsIn(text).stream())
                .toList();
    }
}
