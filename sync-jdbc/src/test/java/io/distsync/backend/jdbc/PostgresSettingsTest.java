package io.distsync.backend.jdbc;

import static io.distsync.backend.Answers.answer;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Commit;
import io.distsync.backend.Lease;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.jdbc.JdbcSetupException.Problem;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Runs a node with settings of the driver, the user and the server that differ from the defaults. */
@ServerTest
class PostgresSettingsTest {

    private static final Topic<Long> COUNT = Topic.of("count", Long.class).withInitial(() -> 0L);

    private final PostgresServer server = PostgresServer.shared();
    private final String database = server.createDatabase();
    private final String user = database + "_user";

    @Test
    @DisplayName("B61: the clock is that of the server")
    void clockIsThatOfTheServer() {
        server.execute(database, """
                CREATE FUNCTION public.clock_timestamp() RETURNS timestamptz LANGUAGE sql
                    AS $$ SELECT timestamptz '2040-02-03 04:05:06.789+09' $$;
                ALTER DATABASE %s SET search_path = public, pg_catalog""".formatted(database));

        try (JdbcSyncBackend backend =
                builder("postgres", "preferQueryMode=simple").build()) {
            assertThat(answer(backend.readClock())).contains(Instant.parse("2040-02-02T19:05:06.789Z"));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "preferQueryMode=simple",
                "prepareThreshold=-1",
                "stringtype=unspecified&options=-c%20default_transaction_isolation=serializable"
            })
    void commitsRenewalsAndNotificationsWork(String setting) {
        try (JdbcSyncBackend writer = builder("postgres", setting).build();
                JdbcSyncBackend reader = builder("postgres", setting).build();
                SyncService writing = SyncService.using(writer);
                SyncService reading = SyncService.using(reader)) {
            writer.connect();
            DistributedSync<Long> view = reading.syncAsync(COUNT)
                    .orTimeout(BOUND.toSeconds(), TimeUnit.SECONDS)
                    .join();

            for (int i = 0; i < 8; i++) { // the driver prepares a statement at its fifth use
                writing.optimisticUpdate(COUNT, count -> count + 1);
            }

            eventually().until(() -> view.get() == 8);
            assertThat(reader.info().details()).containsEntry("feed", "notifications");
            assertThat(writer.keepAlive(List.of(grant(writer)))
                            .toCompletableFuture()
                            .join())
                    .isEmpty();
        }
    }

    @Test
    void userWithAnotherSearchPathDoesNotStartASecondStore() {
        connect(builder("postgres", "").schema("shop"));

        assertRefused(builder("postgres", ""), Problem.AMBIGUOUS_SCHEMA, "\"shop\"");
        assertRefused(builder("postgres", "").createSchema(false), Problem.AMBIGUOUS_SCHEMA, "\"shop\"");
        connect(builder("postgres", "").schema("public"));
    }

    @Test
    void nodeCreatesNoSchemaBesideAStore() {
        connect(builder("postgres", ""));

        assertRefused(builder("postgres", "").schema("shop"), Problem.AMBIGUOUS_SCHEMA, "CREATE SCHEMA \"shop\"");
        server.execute(database, "CREATE SCHEMA shop");
        connect(builder("postgres", "").schema("shop"));
    }

    @Test
    void storeThatTheUserCannotAccessDoesNotPreventAnother() {
        connect(builder("postgres", "").schema("shop"));
        server.execute(database, "CREATE USER " + user + "; CREATE SCHEMA AUTHORIZATION " + user);

        connect(builder(user, ""));

        assertThat(server.query(database, "SELECT count(*) FROM " + user + ".sync_store"))
                .isEqualTo("1");
    }

    @Test
    void missingExecutePrivilegeIsReportedAtTheStart() {
        connect(builder("postgres", ""));
        server.execute(
                database,
                "CREATE USER " + user + "; GRANT ALL ON ALL TABLES IN SCHEMA public TO " + user
                        + "; REVOKE EXECUTE ON FUNCTION sync_renew FROM PUBLIC");

        assertRefused(builder(user, ""), Problem.MISSING_PRIVILEGE, "EXECUTE on sync_renew");
    }

    @Test
    void leasesAreRenewedAtTheConnectionLimit() {
        connect(builder("postgres", ""));
        server.execute(
                database,
                "CREATE USER " + user + " CONNECTION LIMIT 1; GRANT ALL ON ALL TABLES IN SCHEMA public TO " + user);
        try (JdbcSyncBackend backend =
                builder(user, "").connections(1).withoutSweeps().build()) {
            Lease lease = grant(backend);

            assertThat(backend.keepAlive(List.of(lease)).toCompletableFuture().join())
                    .isEmpty();
        }
    }

    private JdbcSyncBackend.Builder builder(String login, String setting) {
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl(server.url(database) + "&" + setting);
        source.setUser(login);
        return JdbcSyncBackend.builder(source);
    }

    private static Lease grant(SyncBackend backend) {
        Mutation put = Mutation.put("key", Payload.ofInteger(1), LeaseRule.set("id", Duration.ofHours(1)));
        backend.commit(Commit.of("leased", new RequestId(1, 1), Version.ABSENT, List.of(), List.of(put)))
                .toCompletableFuture()
                .join();
        return new Lease("leased", "key", "id");
    }

    private static void connect(JdbcSyncBackend.Builder builder) {
        try (JdbcSyncBackend backend = builder.withoutSweeps().build()) {
            backend.connect();
        }
    }

    private static void assertRefused(JdbcSyncBackend.Builder builder, Problem problem, String message) {
        assertThatExceptionOfType(JdbcSetupException.class)
                .isThrownBy(() -> connect(builder))
                .withMessageContaining(message)
                .extracting(JdbcSetupException::problem)
                .isEqualTo(problem);
    }
}
