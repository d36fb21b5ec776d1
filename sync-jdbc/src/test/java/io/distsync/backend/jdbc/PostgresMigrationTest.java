package io.distsync.backend.jdbc;

import static io.distsync.backend.jdbc.Contention.COUNT;
import static io.distsync.backend.jdbc.Contention.inThread;
import static io.distsync.backend.jdbc.Contention.increment;
import static io.distsync.backend.jdbc.Contention.join;
import static io.distsync.backend.jdbc.Contention.place;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distsync.SyncService;
import io.distsync.backend.Page;
import io.distsync.backend.Turns.Place;
import io.distsync.backend.jdbc.internal.postgres.PostgresScript;
import io.distsync.error.NotAppliedException;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.transaction.jdbc.JdbcTransactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Phaser;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;
import org.slf4j.LoggerFactory;

/** Tests the migration of earlier layouts, by a node and by the script. */
@ServerTest
class PostgresMigrationTest {

    private static final String SLEEPING_SESSIONS =
            "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'PgSleep'";

    /** Selects the different combinations of an owner and privileges in the schema {@code shop}. */
    private static final String PRIVILEGES = """
            SELECT (SELECT array_agg(DISTINCT relowner::regrole || relacl::text) FROM pg_class WHERE relnamespace = shop AND relkind = 'r')
                || (SELECT array_agg(DISTINCT proowner::regrole || proacl::text) FROM pg_proc WHERE pronamespace = shop)
            FROM to_regnamespace('shop') shop""";

    private final PostgresServer server = PostgresServer.shared();
    private final String database = server.createDatabase();
    private final String user = database + "_user";
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.distsync.backend.jdbc");
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @BeforeEach
    void startRecording() {
        lines.list = new CopyOnWriteArrayList<>();
        lines.start();
        logger.addAppender(lines);
    }

    @AfterEach
    void stopRecording() {
        logger.detachAppender(lines);
    }

    @Test
    void concurrentNodesMigrateOnceBesideAnOpenTransaction() throws SQLException {
        create(1);
        String incarnation = server.query(database, "SELECT sync_incarnation()");
        try (Connection open = server.dataSource(database).getConnection();
                Statement statement = open.createStatement()) {
            statement.execute(
                    "BEGIN; SELECT sync_lock('{held}', 600000); LOCK sync_entry, sync_log IN ROW EXCLUSIVE MODE");
            Phaser start = new Phaser(5);

            Stream.generate(() -> inThread(() -> {
                        start.arriveAndAwaitAdvance();
                        return startAndTakeATurn("postgres");
                    }))
                    .limit(5)
                    .toList()
                    .forEach(Contention::join);
        }

        assertThat(logged("Migrated")).isOne();
        assertThat(server.query(database, "SELECT sync_incarnation()")).isEqualTo(incarnation);
    }

    @Test
    void startWaitsForABlockedMigrationWhileOtherSessionsPass() throws SQLException {
        create(2);
        try (Connection open = server.dataSource(database).getConnection();
                Statement statement = open.createStatement()) {
            statement.execute("BEGIN; SELECT FROM sync_staged");
            CompletableFuture<Page> start = inThread(() -> startAndTakeATurn("postgres"));
            eventually().until(() -> server.query(database, SLEEPING_SESSIONS), "1"::equals);

            execute("SELECT sync_heartbeat('{}')");
            assertThat(start).isNotDone();
            statement.execute("COMMIT");

            join(start);
        }
    }

    @Test
    @FullBuildTest
    void startFailsIfTheMigrationStaysBlocked() throws SQLException {
        create(2);
        try (Connection open = server.dataSource(database).getConnection();
                Statement statement = open.createStatement()) {
            statement.execute("BEGIN; SELECT FROM sync_staged");

            assertStartIsRefused(builder("postgres"), "a dump or a long transaction");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    @DisplayName("S18: a node that may not migrate an earlier layout refuses it, and names the script")
    void nodeThatMayNotMigrateNamesTheScript(int layout) {
        create(layout);
        List<String> before = Catalog.of(server, database);

        assertStartIsRefused(builder("postgres").createSchema(false), "layout " + layout);
        assertStartIsRefused(builder(user), "their migration failed");

        assertThat(Catalog.of(server, database)).isEqualTo(before);
        execute(PostgresScript.text());
        startAndTakeATurn(user);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void scriptRunsTwiceAndGivesTheCatalogOfANewStore(int layout) {
        String fresh = server.createDatabase();
        server.execute(fresh, PostgresScript.text());
        execute(ReleasedLayouts.script(layout));

        execute(PostgresScript.text() + PostgresScript.text());

        assertThat(Catalog.of(server, database)).containsExactlyElementsOf(Catalog.of(server, fresh));
    }

    /** Nodes never run the script on this layout, so a change of a function needs a new one. */
    @Test
    void scriptChangesNothingInAStoreOfItsLayout() {
        create(4);
        execute("GRANT TRIGGER ON sync_staged TO " + user + "; REVOKE ALL ON FUNCTION sync_with_lz4 FROM PUBLIC");
        List<String> before = Catalog.of(server, database);

        execute(PostgresScript.text());

        assertThat(Catalog.of(server, database)).containsExactlyElementsOf(before);
    }

    @Test
    void scriptLeavesALaterLayout() {
        execute(PostgresScript.text() + "UPDATE sync_store SET layout = 5;"
                + "CREATE OR REPLACE FUNCTION sync_now() RETURNS bigint LANGUAGE sql AS 'SELECT 7'");
        List<String> before = Catalog.of(server, database);

        execute(PostgresScript.text());

        assertThat(Catalog.of(server, database)).containsExactlyElementsOf(before);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "TRUNCATE sync_store",
                "ALTER TABLE sync_entry DROP CONSTRAINT sync_entry_pkey; UPDATE sync_store SET incarnation = 0"
            })
    void scriptRefusesARestoreInProgress(String unfinished) {
        create(1);
        execute(unfinished);

        assertThatThrownBy(() -> execute(PostgresScript.text())).hasMessageContaining("tables are incomplete");
    }

    @Test
    void migrationLeavesATableOfTheApplication() {
        create(1);
        execute("CREATE TABLE sync_place (id integer); GRANT ALL ON sync_place TO " + user);

        assertStartIsRefused(builder("postgres"), "sync_place");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void newObjectsHaveTheOwnerAndThePrivilegesOfTheOldOnes(int layout) {
        execute("""
                CREATE USER %1$s; CREATE ROLE "%1$s Owner"; CREATE ROLE %1$s_stranger;
                CREATE SCHEMA shop AUTHORIZATION "%1$s Owner"; SET search_path = shop; SET ROLE "%1$s Owner";
                %2$s
                REVOKE ALL ON ALL FUNCTIONS IN SCHEMA shop FROM PUBLIC;
                GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA shop TO %1$s WITH GRANT OPTION;
                GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA shop TO %1$s;
                RESET ROLE; ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO %1$s_stranger""".formatted(user, ReleasedLayouts.script(layout)));
        String before = server.query(database, PRIVILEGES);

        execute("SET search_path = shop;" + PostgresScript.text());

        assertThat(server.query(database, PRIVILEGES)).isEqualTo(before).contains("Owner");
    }

    @Test
    void truncatedAndPublishedTablesKeepTheirTurns() {
        create(1);
        execute(PostgresScript.text()
                + "ALTER TABLE sync_place SET LOGGED; CREATE PUBLICATION everything FOR ALL TABLES");
        execute(
                "TRUNCATE sync_store, sync_grace, sync_topic, sync_entry, sync_log, sync_fence, sync_eviction, sync_place; SELECT sync_initialize()");

        startAndTakeATurn(user);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    @DisplayName("S18: after the restore of an older dump, a running node applies nothing until the script has run")
    void olderDumpUnderARunningNodeFailsItsCallsUntilTheScriptHasRun(int layout) throws SQLException {
        create(layout);
        String dump = server.dump(database, "--clean", "--if-exists");
        try (JdbcSyncBackend node = builder("postgres").build();
                SyncService service = Contention.service(node);
                Connection application = server.dataSource(database).getConnection()) {
            node.connect();
            application.setAutoCommit(false);

            server.restore(database, dump);

            eventually().untilAsserted(() -> {
                assertThat(node.info().details().get("problem")).contains("layout " + layout, "distsync.sql");
                assertThatThrownBy(() -> node.join(application)).isInstanceOf(RejectedException.class);
            });
            assertThatThrownBy(() -> service.send(COUNT, 1L)).isInstanceOf(NotAppliedException.class);
            assertThat(server.query(database, "SELECT layout FROM sync_store")).isEqualTo(String.valueOf(layout));

            server.restore(database, PostgresScript.text()); // with psql

            takeATurn(node);
            JdbcTransactions.of(service, node).execute(application, tx -> tx.update(COUNT, count -> count + 1));
            assertThat(increment(service)).isEqualTo(2);
        }
    }

    private void create(int layout) {
        execute(ReleasedLayouts.script(layout) + "CREATE USER " + user
                + "; GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO " + user);
    }

    private static void assertStartIsRefused(JdbcSyncBackend.Builder builder, String reason) {
        try (JdbcSyncBackend node = builder.deferConnection().build()) {
            assertThatThrownBy(node::connect)
                    .isInstanceOf(JdbcSetupException.class)
                    .hasMessageContainingAll(reason, "classpath:io/distsync/backend/jdbc/distsync.sql");
        }
    }

    private Page startAndTakeATurn(String role) {
        try (JdbcSyncBackend node = builder(role).build()) {
            node.connect();
            return takeATurn(node);
        }
    }

    private static Page takeATurn(JdbcSyncBackend node) {
        Place place = place(1, UUID.randomUUID().toString());
        return eventually()
                .ignoreExceptions()
                .until(() -> join(node.turns().orElseThrow().request(place)), Optional::isPresent)
                .orElseThrow();
    }

    private JdbcSyncBackend.Builder builder(String role) {
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl(server.url(database));
        source.setUser(role);
        return JdbcSyncBackend.builder(source).sweep(Duration.ofMillis(50));
    }

    private long logged(String text) {
        return lines.list.stream()
                .filter(line -> line.getFormattedMessage().contains(text))
                .count();
    }

    private void execute(String sql) {
        server.execute(database, sql);
    }
}
