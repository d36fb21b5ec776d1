package io.distsync.backend.jdbc;

import static io.distsync.backend.jdbc.Contention.COUNT;
import static io.distsync.backend.jdbc.Contention.inThread;
import static io.distsync.backend.jdbc.Contention.increment;
import static io.distsync.backend.jdbc.Contention.join;
import static io.distsync.backend.jdbc.Contention.place;
import static io.distsync.backend.jdbc.Contention.put;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distsync.SyncService;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Page;
import io.distsync.backend.Turns.Place;
import io.distsync.backend.jdbc.internal.postgres.PostgresScript;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.transaction.jdbc.JdbcTransactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Phaser;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;
import org.slf4j.LoggerFactory;

/** Tests the steps from layout 1 to the current layout. */
@ServerTest
class PostgresMigrationTest {

    private final PostgresServer server = PostgresServer.shared();
    private final String database = server.createDatabase();
    private final String user = database + "_user";
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.distsync.backend.jdbc");
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @BeforeEach
    void createLayoutOne() {
        execute(PostgresScript.LAYOUT_1.text() + "CREATE USER " + user
                + "; GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO " + user);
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
    void blockedMigrationLetsTheNodeStartAndIsRepeated() throws SQLException {
        try (Connection open = server.dataSource(database).getConnection();
                Statement statement = open.createStatement();
                JdbcSyncBackend node = builder("postgres").deferConnection().build()) {
            statement.execute("BEGIN; SELECT FROM sync_store FOR UPDATE");

            node.connect();

            assertThat(node.turns()).isEmpty();
            assertThat(join(node.commit(put(1, 7)))).isInstanceOf(CommitResult.Committed.class);
            statement.execute("COMMIT");
            takeATurn(node);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nodeThatMayNotMigrateNamesTheScriptOnceAndNeedsNoRestart(boolean createSchema) throws SQLException {
        try (JdbcSyncBackend node = builder(createSchema ? user : "postgres")
                        .createSchema(createSchema)
                        .build();
                SyncService service = Contention.service(node);
                Connection connection = server.dataSource(database).getConnection()) {
            node.connect();
            connection.setAutoCommit(false);
            JdbcTransactions.of(service, node).execute(connection, tx -> tx.update(COUNT, count -> count + 1));
            assertThat(increment(service)).isEqualTo(2);
            assertThat(node.turns()).isEmpty();
            assertThat(node.info().details().get("neededScript")).endsWith("distsync-layout-2.sql");
            eventually().until(() -> logged("distsync-layout-2.sql") > 0);

            execute(PostgresScript.LAYOUT_2.text());

            takeATurn(node);
            assertThat(increment(service)).isEqualTo(3);
            assertThat(node.info().details()).containsEntry("layout", "2");
            assertThat(node.info().details().get("neededScript")).endsWith("distsync-layout-3.sql");

            execute(PostgresScript.LAYOUT_3.text() + PostgresScript.LAYOUT_4.text());

            eventually()
                    .untilAsserted(() -> assertThat(node.info().details())
                            .containsEntry("layout", "4")
                            .doesNotContainKey("neededScript"));
            assertThat(logged("distsync-layout-2.sql")).isOne();
        }
    }

    @Test
    void newObjectsHaveTheOwnerAndThePrivilegesOfTheOldOnes() {
        execute("""
                CREATE ROLE "%1$s Owner"; CREATE ROLE %1$s_stranger;
                CREATE SCHEMA shop AUTHORIZATION "%1$s Owner"; SET search_path = shop; SET ROLE "%1$s Owner";
                %2$s
                REVOKE ALL ON ALL FUNCTIONS IN SCHEMA shop FROM PUBLIC;
                GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA shop TO %1$s WITH GRANT OPTION;
                GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA shop TO %1$s;
                RESET ROLE; ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO %1$s_stranger""".formatted(user, PostgresScript.LAYOUT_1.text()));

        execute("SET search_path = shop;" + PostgresScript.LAYOUT_2.text() + PostgresScript.LAYOUT_3.text()
                + PostgresScript.LAYOUT_4.text());

        assertThat(server.query(database, """
                SELECT (SELECT count(DISTINCT (relowner, relacl::text)) FROM pg_class WHERE relnamespace = shop AND relkind = 'r')
                    || ' ' || (SELECT count(DISTINCT (proowner, proacl::text)) FROM pg_proc WHERE pronamespace = shop)
                FROM to_regnamespace('shop') shop""")).isEqualTo("1 1");
    }

    @Test
    void scriptIsRepeatableButNeverLowersTheLayout() {
        execute(PostgresScript.LAYOUT_2.text());
        execute(PostgresScript.LAYOUT_2.text());
        startAndTakeATurn(user);
        execute("UPDATE sync_store SET layout = 3");

        assertThatThrownBy(() -> execute(PostgresScript.LAYOUT_2.text())).hasMessageContaining("later layout");
    }

    @Test
    void thirdScriptNeedsLayoutTwoIsRepeatableAndNeverLowersTheLayout() {
        assertThatThrownBy(() -> execute(PostgresScript.LAYOUT_3.text())).hasMessageContaining("distsync-layout-2.sql");
        execute(PostgresScript.LAYOUT_2.text() + PostgresScript.LAYOUT_3.text() + PostgresScript.LAYOUT_3.text());
        execute("TRUNCATE sync_store, sync_topic, sync_entry, sync_log, sync_fence; SELECT sync_initialize()");
        assertThat(server.query(database, "SELECT layout FROM sync_store")).isEqualTo("3");
        execute("UPDATE sync_store SET layout = 4");

        assertThatThrownBy(() -> execute(PostgresScript.LAYOUT_3.text())).hasMessageContaining("later layout");
    }

    @Test
    void fourthScriptNeedsLayoutThreeIsRepeatableAndNeverLowersTheLayout() {
        String script = PostgresScript.LAYOUT_4.text();
        execute(PostgresScript.LAYOUT_2.text());
        assertThatThrownBy(() -> execute(script)).hasMessageContaining("distsync-layout-3.sql");
        execute(PostgresScript.LAYOUT_3.text());
        startAndTakeATurn(user);
        execute(script + script);
        execute("TRUNCATE sync_store, sync_topic, sync_entry, sync_log, sync_fence; SELECT sync_initialize()");
        assertThat(server.query(database, "SELECT layout FROM sync_store")).isEqualTo("4");
        execute("UPDATE sync_store SET layout = 5");

        assertThatThrownBy(() -> execute(script)).hasMessageContaining("later layout");
    }

    @Test
    void replacedFunctionsKeepTheirSettings() {
        execute(PostgresScript.LAYOUT_2.text() + "CREATE TABLE settings AS SELECT oid, proconfig FROM pg_proc");

        execute(PostgresScript.LAYOUT_3.text() + PostgresScript.LAYOUT_4.text());

        assertThat(server.query(
                        database,
                        "SELECT string_agg(proname, ' ') FROM pg_proc p JOIN settings s USING (oid)"
                                + " WHERE p.proconfig IS DISTINCT FROM s.proconfig"))
                .isNull();
    }

    @Test
    void nodeMigratesLayoutTwo() {
        execute(PostgresScript.LAYOUT_2.text());

        startAndTakeATurn("postgres");

        assertThat(server.query(database, "SELECT layout FROM sync_store")).isEqualTo("4");
    }

    @Test
    void truncatedAndPublishedTablesKeepTheirTurns() {
        execute(PostgresScript.LAYOUT_2.text()
                + "ALTER TABLE sync_place SET LOGGED; CREATE PUBLICATION everything FOR ALL TABLES");
        execute(
                "TRUNCATE sync_store, sync_grace, sync_topic, sync_entry, sync_log, sync_fence, sync_eviction, sync_place; SELECT sync_initialize()");

        startAndTakeATurn(user);
    }

    @Test
    @FullBuildTest
    void dumpOfLayoutTwoReplacesAStoreOfTheLatestLayout() {
        execute(PostgresScript.LAYOUT_2.text());
        String dump = server.dump(database, "--clean", "--if-exists");
        execute(PostgresScript.LAYOUT_3.text() + PostgresScript.LAYOUT_4.text());

        server.restore(database, dump);

        startAndTakeATurn(user);
        assertThat(server.query(database, "SELECT layout FROM sync_store")).isEqualTo("2");
    }

    @Test
    @FullBuildTest
    void dumpOfEachLayoutReplacesAStoreOfTheOther() {
        String first = server.dump(database, "--clean", "--if-exists");
        server.restore(database, "BEGIN;" + PostgresScript.LAYOUT_2.text() + "COMMIT;"); // with psql
        try (JdbcSyncBackend node = builder(user).build()) {
            takeATurn(node);
            String second = server.dump(database, "--clean", "--if-exists");

            server.restore(database, first);
            eventually().until(() -> node.turns().isEmpty());
            server.restore(database, second);
            takeATurn(node);
        }
        server.restore(database, first);
        startAndTakeATurn("postgres");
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
