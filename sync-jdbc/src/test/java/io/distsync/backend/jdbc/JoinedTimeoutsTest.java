package io.distsync.backend.jdbc;

import static io.distsync.backend.jdbc.Contention.COUNT;
import static io.distsync.backend.jdbc.Contention.increment;
import static io.distsync.backend.jdbc.Contention.join;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.backend.jdbc.internal.postgres.PostgresDialect;
import io.distsync.error.NotAppliedException;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.ServerTest;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests the limits for a joined transaction, and for the writes that wait behind it. */
@ServerTest
class JoinedTimeoutsTest {

    private static final String LIMIT = "idle_in_transaction_session_timeout";

    @Test
    @DisplayName("T16: only an explicit timeout replaces a chosen or short limit")
    void onlyAnExplicitTimeoutReplacesAChosenOrShortLimit() {
        try (PostgresServer server = PostgresServer.start();
                JdbcSyncBackend byDefault =
                        JdbcSyncBackend.builder(server.dataSource("postgres")).build();
                JdbcSyncBackend explicit = JdbcSyncBackend.builder(server.dataSource("postgres"))
                        .transactionIdleTimeout(Duration.ofMinutes(7))
                        .build()) {
            record Case(String scope, String limit, String expected) {}
            for (Case each : List.of(
                    new Case("SYSTEM", "0", "10s"),
                    new Case("SYSTEM", "299s", "299s"),
                    new Case("SYSTEM", "5min", "10s"),
                    new Case("SYSTEM", "1d", "10s"),
                    new Case("DATABASE postgres", "2h", "2h"),
                    new Case("ROLE postgres", "3h", "3h"))) {
                server.execute("postgres", "ALTER %s SET %s = '%s'".formatted(each.scope(), LIMIT, each.limit()));
                server.execute("postgres", "SELECT pg_reload_conf()");
                eventually().until(() -> each.limit().equals(server.query("postgres", "SHOW " + LIMIT)));

                assertThat(limitOf(server, byDefault, "DEFAULT")).as("%s", each).isEqualTo(each.expected());
                assertThat(limitOf(server, explicit, "DEFAULT")).as("%s", each).isEqualTo("7min");
            }
            assertThat(limitOf(server, byDefault, "'4h'")).isEqualTo("4h");
            assertThat(limitOf(server, explicit, "'4h'")).isEqualTo("7min");
        }
    }

    @Test
    @DisplayName("T15: writes behind a joined transaction fail as not applied")
    void writesBehindAJoinedTransactionFailAsNotApplied() throws SQLException {
        PostgresServer server = PostgresServer.shared();
        DataSource source = server.dataSource(server.createDatabase());
        try (JdbcSyncBackend node = JdbcSyncBackend.builder(source)
                        .transactionIdleTimeout(Duration.ofHours(1))
                        .build();
                SyncService sync = SyncService.builder(node)
                        .timeout(Duration.ofMillis(1700))
                        .build();
                Connection application = source.getConnection()) {
            application.setAutoCommit(false);
            node.join(application).lock(List.of(COUNT.name()));

            assertThatThrownBy(() -> increment(sync)).isInstanceOf(NotAppliedException.class);
            assertThatThrownBy(() -> join(sync.sendAsync(COUNT, 7L))).hasCauseInstanceOf(NotAppliedException.class);

            application.commit();
            assertThat(join(node.commit(Contention.put(1, 1))).head().revision())
                    .isOne();
        }
    }

    private static String limitOf(PostgresServer server, JdbcSyncBackend node, String sessionLimit) {
        try (Connection application = server.dataSource("postgres").getConnection();
                Statement statement = application.createStatement()) {
            statement.execute("SET " + LIMIT + " = " + sessionLimit);
            application.setAutoCommit(false);
            node.join(application).lock(List.of(COUNT.name()));
            return PostgresDialect.only(statement.executeQuery("SHOW " + LIMIT)).getString(1);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
