package io.distsync.backend.jdbc;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.jdbc.JdbcSetupException.Problem;
import io.distsync.backend.jdbc.internal.postgres.PostgresScript;
import io.distsync.error.NotAppliedException;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.ServerTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

@ServerTest
class PostgresSchemaTest {

    private static final Topic<Long> COUNT = Topic.of("count", Long.class).withInitial(() -> 0L);
    private static final String NEWER_LAYOUT = "UPDATE sync_store SET layout = 5, oldest_layout = 5";

    private final PostgresServer server = PostgresServer.shared();
    private final String database = server.createDatabase();

    @Test
    void twentyNodesCreateTheSchemaOnce() {
        Phaser start = new Phaser(20);
        List<CompletableFuture<Void>> nodes = Stream.generate(() -> CompletableFuture.runAsync(
                        () -> {
                            try (JdbcSyncBackend backend =
                                    builder().schema("fresh").withoutSweeps().build()) {
                                start.arriveAndAwaitAdvance();
                                backend.connect();
                            }
                        },
                        task -> new Thread(task).start()))
                .limit(20)
                .toList();
        nodes.forEach(CompletableFuture::join);

        assertThat(server.query(database, "SELECT count(*) FROM fresh.sync_store"))
                .isEqualTo("1");
    }

    @Test
    void refusedLoginIsReportedUntilItSucceeds() {
        String role = "user_of_" + database;
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl(server.url(database));
        source.setUser(role);
        try (JdbcSyncBackend backend = JdbcSyncBackend.builder(source).build();
                SyncService sync = SyncService.using(backend)) {
            var unused = sync.sync(COUNT);
            eventually()
                    .untilAsserted(
                            () -> assertThat(backend.info().details()).containsEntry(BackendInfo.REFUSED, "true"));

            server.execute(database, "CREATE ROLE " + role + " LOGIN SUPERUSER");

            eventually()
                    .untilAsserted(() -> assertThat(backend.info().details()).doesNotContainKey(BackendInfo.REFUSED));
        }
    }

    @Test
    @DisplayName("S18: a node refuses a layout that it does not know, and accepts a compatible one")
    void unknownLayoutIsRefusedAtTheStart() {
        increment(builder());
        server.execute(database, "UPDATE sync_store SET layout = 5");
        assertThat(increment(builder())).isEqualTo(2);

        server.execute(database, NEWER_LAYOUT);
        assertRefused(builder(), Problem.UNKNOWN_LAYOUT, "layout 5");
    }

    @Test
    @DisplayName("S18: a running node stops reading and writing once its heartbeat finds another layout")
    void unknownLayoutIsRefusedWhileRunning() {
        try (JdbcSyncBackend backend =
                        builder().heartbeat(Duration.ofMillis(200)).build();
                SyncService sync = SyncService.using(backend)) {
            sync.send(COUNT, 1L);
            server.execute(database, NEWER_LAYOUT);

            eventually()
                    .untilAsserted(() ->
                            assertThat(backend.info().details().get("problem")).contains("layout 5"));
            assertThat(backend.info().details()).containsEntry(BackendInfo.REFUSED, "true");
            assertThatExceptionOfType(NotAppliedException.class).isThrownBy(() -> sync.send(COUNT, 2L));
            assertThatExceptionOfType(NotAppliedException.class).isThrownBy(() -> sync.fetchLatest(COUNT));
            assertThat(server.query(database, "SELECT max(revision) FROM sync_topic"))
                    .isEqualTo("1");
        }
    }

    @Test
    void creationLeavesAnObjectOfTheApplicationWithTheSameName() {
        server.execute(database, """
                CREATE SCHEMA a; CREATE TABLE a.sync_place (id integer);
                CREATE SCHEMA b; CREATE FUNCTION b.sync_now() RETURNS bigint LANGUAGE sql AS 'SELECT 7'""");

        assertRefused(builder().schema("a"), Problem.NAME_CLASH, "sync_place");
        assertRefused(builder().schema("b"), Problem.NAME_CLASH, "sync_now");
        assertThat(server.query(database, "SELECT b.sync_now()")).isEqualTo("7");
    }

    @ParameterizedTest
    @CsvSource({
        "TABLE, sync_log, (id int)",
        "TABLE, sync_store, (id int)",
        "TABLE, sync_reply, (id int)",
        "TABLE, sync_staged, (id int)",
        "VIEW, sync_entry, AS SELECT 1",
        "SEQUENCE, sync_log_request, START 1",
        "DOMAIN, sync_topic, AS text"
    })
    void clashIsNamedAndAnotherSchemaAvoidsIt(String kind, String name, String definition) {
        server.execute(database, String.join(" ", "CREATE", kind, name, definition));

        assertRefused(builder(), Problem.NAME_CLASH, name);
        assertRefused(builder().createSchema(false), Problem.NAME_CLASH, name);
        assertThat(increment(builder().schema("distsync"))).isOne();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sync_store",
                "sync_log",
                "sync_store, sync_grace, sync_topic, sync_entry, sync_log, sync_fence, sync_staged"
            })
    void emptyTablesAreRefusedWithTheRemedy(String tables) {
        increment(builder());
        server.execute(database, "TRUNCATE " + tables);

        assertRefused(builder(), Problem.INCOMPLETE_TABLES, "sync_initialize()");

        server.execute(database, "SELECT sync_initialize()");
        assertThat(increment(builder())).isEqualTo(tables.contains("sync_entry") ? 1 : 2);
    }

    @Test
    void schemaNameStaysText() {
        server.execute(database, "CREATE TABLE orders (id int)");
        for (String name : List.of("a\"; DROP TABLE orders; --", "It's $$ 100%s ? {fn x} \\", "a, public", "订单")) {
            assertThat(increment(builder().schema(name))).as(name).isOne();
            assertThat(increment(builder().schema(name))).as(name).isEqualTo(2);
            server.execute(database, "DROP SCHEMA \"" + name.replace("\"", "\"\"") + "\" CASCADE");
        }
        assertThat(server.query(database, "SELECT count(*) FROM orders")).isEqualTo("0");
    }

    @Test
    void schemaNameThatTheServerWouldChangeIsRejected() {
        for (String name : List.of("", "a".repeat(64), "订".repeat(22), "a\0b", "$user")) {
            assertThatIllegalArgumentException().isThrownBy(() -> builder().schema(name));
        }
    }

    @Test
    void renamedSchemaIsRefusedUntilItsFunctionsAreRebound() {
        increment(builder().schema("before"));
        server.execute(database, "ALTER SCHEMA before RENAME TO renamed");
        assertRefused(builder().schema("renamed"), Problem.UNKNOWN_LAYOUT, "distsync.sql");

        server.execute(database, "SET search_path = renamed; " + PostgresScript.text());

        assertThat(increment(builder().schema("renamed"))).isEqualTo(2);
    }

    @Test
    void onlyTheCreationNeedsDdlRights() {
        String user = database + "_user";
        server.execute(database, "CREATE USER " + user + "; CREATE SCHEMA shop");
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl(server.url(database));
        source.setUser(user);
        JdbcSyncBackend.Builder limited = JdbcSyncBackend.builder(source).schema("shop");
        assertRefused(limited, Problem.MISSING_SCHEMA, "distsync.sql");

        increment(builder().schema("shop"));
        assertRefused(limited, Problem.MISSING_PRIVILEGE, "SELECT on sync_");

        server.execute(database, "GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA shop TO " + user);
        assertRefused(limited, Problem.MISSING_PRIVILEGE, "USAGE");

        server.execute(database, "GRANT USAGE ON SCHEMA shop TO " + user);
        assertThat(increment(limited)).isEqualTo(2);
    }

    @Test
    void schemasAndPrefixesAreSeparate() {
        server.execute(database, "CREATE SCHEMA other");
        List<JdbcSyncBackend.Builder> stores = List.of(
                builder(),
                builder().prefix("a"),
                builder().prefix("b"),
                builder().schema("other"));

        assertThat(stores.stream().map(PostgresSchemaTest::increment)).containsOnly(1L);
        assertThat(stores.stream().map(PostgresSchemaTest::increment)).containsOnly(2L);
    }

    private JdbcSyncBackend.Builder builder() {
        return JdbcSyncBackend.builder(server.dataSource(database));
    }

    private static long increment(JdbcSyncBackend.Builder builder) {
        try (JdbcSyncBackend backend = builder.build();
                SyncService sync = SyncService.using(backend)) {
            backend.connect();
            return sync.optimisticUpdate(COUNT, count -> count + 1).value();
        }
    }

    private static void assertRefused(JdbcSyncBackend.Builder builder, Problem problem, String message) {
        try (JdbcSyncBackend backend = builder.build()) {
            assertThatExceptionOfType(JdbcSetupException.class)
                    .isThrownBy(backend::connect)
                    .withMessageContaining(message)
                    .extracting(JdbcSetupException::problem)
                    .isEqualTo(problem);
        }
    }
}
