package io.distsync.backend.jdbc;

import static io.distsync.backend.jdbc.Contention.COUNT;
import static io.distsync.backend.jdbc.Contention.increment;
import static io.distsync.backend.jdbc.Contention.join;
import static io.distsync.backend.jdbc.Contention.service;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.DistributedSync;
import io.distsync.FeedStatus;
import io.distsync.SyncService;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.Selection;
import io.distsync.backend.jdbc.internal.postgres.PostgresScript;
import io.distsync.error.NotAppliedException;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

/** Moves a store to another database, as a blue/green deployment does. */
@ServerTest
class PostgresSwitchTest {

    private static final String SCRIPT = PostgresScript.text();

    @Test
    @FullBuildTest
    @DisplayName("F30: a view is not current until the address leaves the read-only server")
    void viewIsNotCurrentUntilTheAddressLeavesTheReadOnlyServer() {
        try (PostgresServer blue = PostgresServer.builder()
                        .setting("wal_level", "logical")
                        .setting("max_wal_senders", "10")
                        .start();
                PostgresServer green = PostgresServer.builder()
                        .setting("wal_retrieve_retry_interval", "100")
                        .start();
                FaultProxy address = FaultProxy.to(blue.port());
                JdbcSyncBackend node = JdbcSyncBackend.builder(PostgresServer.dataSource(address.port(), "postgres"))
                        .createSchema(false)
                        .deferConnection()
                        .build();
                SyncService sync = service(node)) {
            blue.execute(
                    "postgres",
                    SCRIPT + "ALTER TABLE sync_grace SET LOGGED; ALTER TABLE sync_place SET LOGGED;"
                            + "CREATE PUBLICATION everything FOR ALL TABLES");
            green.execute("postgres", SCRIPT);
            DistributedSync<Long> view = join(sync.syncAsync(COUNT));
            increment(sync);
            green.execute(
                    "postgres",
                    "CREATE SUBSCRIPTION blue CONNECTION 'host=127.0.0.1 user=postgres dbname=postgres port="
                            + blue.port() + "' PUBLICATION everything");
            awaitTrue(green, "SELECT bool_and(srsubstate IN ('s', 'r')) FROM pg_subscription_rel");
            increment(sync);
            awaitTrue(green, "SELECT max(revision) = 2 FROM sync_topic");

            blue.execute("postgres", "ALTER SYSTEM SET default_transaction_read_only = on");
            blue.execute("postgres", "SELECT pg_reload_conf()");

            eventually().until(() -> !(view.status() instanceof FeedStatus.Current));
            eventually()
                    .untilAsserted(() ->
                            assertThat(node.info().details().get("problem")).contains("read-only"));
            assertThat(node.info().details()).doesNotContainKey(BackendInfo.REFUSED);
            assertThat(node.info().unreachableSince()).isNotNull();
            assertThatThrownBy(() -> join(node.read(COUNT.name(), Selection.none())))
                    .hasCauseInstanceOf(NotAppliedException.class);

            try (JdbcSyncBackend other = JdbcSyncBackend.builder(green.dataSource("postgres"))
                            .build();
                    SyncService writer = service(other)) {
                assertThat(increment(writer)).isEqualTo(3);
            }
            address.retarget(green.port());
            eventually().until(() -> view.get() == 3 && view.status() instanceof FeedStatus.Current);
        }
    }

    @Test
    @DisplayName("F30: all connections follow the first that reaches another database")
    void allConnectionsFollowTheFirstThatReachesAnotherDatabase() throws SQLException {
        PostgresServer server = PostgresServer.shared();
        String blue = server.createDatabase();
        String green = server.createDatabase();
        server.execute(green, SCRIPT);
        PGSimpleDataSource address = new PGSimpleDataSource();
        address.setUrl(server.url(blue));
        address.setApplicationName(blue);
        try (JdbcSyncBackend node = JdbcSyncBackend.builder(address).build();
                Connection application = server.dataSource(blue).getConnection()) {
            eventually().until(() -> node.info().details().containsKey("feed"));
            application.setAutoCommit(false);
            node.join(application);

            address.setDatabaseName(green);
            node.recreateSchema(); // opens a connection

            awaitTrue(
                    server,
                    "SELECT bool_and(datname = '%s') FROM pg_stat_activity WHERE application_name = '%s'"
                            .formatted(green, blue));
            assertThatIllegalStateException()
                    .isThrownBy(() -> node.join(application))
                    .withMessageContaining("another database");
        }
    }

    @Test
    void sweepStartsTheGracePeriodInAPublishedTable() {
        PostgresServer server = PostgresServer.shared();
        String database = server.createDatabase();
        server.execute(
                database, SCRIPT + "ALTER TABLE sync_grace SET LOGGED; CREATE PUBLICATION listed FOR TABLE sync_grace");

        server.execute(database, "UPDATE sync_store SET incarnation = 0; SELECT sync_sweep(1, 1000, 1000)");

        assertThat(server.query(database, "SELECT sync_needs_grace()")).isEqualTo("f");
    }

    @Test
    void everyTableReceivesAKeyEvenIfItIsPublishedAndHasDuplicates() {
        PostgresServer server = PostgresServer.shared();
        String database = server.createDatabase();
        server.execute(database, ReleasedLayouts.script(1));
        server.execute(
                database,
                "ALTER TABLE sync_grace SET LOGGED; CREATE PUBLICATION listed FOR TABLE sync_grace; INSERT INTO sync_grace VALUES (0)");

        server.execute(database, SCRIPT);

        assertThat(server.query(
                        database,
                        "SELECT count(*) FROM pg_class WHERE relkind = 'r' AND relname ~ '^sync_'"
                                + " AND oid NOT IN (SELECT indrelid FROM pg_index WHERE indisprimary)"))
                .isEqualTo("0");
    }

    private static void awaitTrue(PostgresServer server, String query) {
        eventually().pollInterval(Duration.ofMillis(200)).until(() -> "t".equals(server.query("postgres", query)));
    }
}
