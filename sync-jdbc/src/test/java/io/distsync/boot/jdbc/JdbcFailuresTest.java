package io.distsync.boot.jdbc;

import static io.distsync.boot.jdbc.TestDatabase.visit;
import static io.distsync.boot.jdbc.TestDatabase.withoutDataSource;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.distsync.SyncService;
import io.distsync.backup.SyncBackups;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.jdbc.datasource.lookup.IsolationLevelDataSourceRouter;

/** Tests the descriptions and actions with which a start fails. */
class JdbcFailuresTest {

    private static final String H2 = "jdbc:h2:mem:failures";

    @Test
    void otherDatabaseIsNamed() {
        assertFails(
                withoutDataSource().withConfiguration(AutoConfigurations.of(DataSourceAutoConfiguration.class)),
                "the database is H2",
                "@AutoConfigureSync");
        assertFails(
                withoutDataSource().withPropertyValues("sync.jdbc.url=jdbc:mysql://127.0.0.1/shop?password=secret"),
                "the database is MYSQL",
                "PostgreSQL 14");
    }

    @Test
    void embeddedDatabaseIsNamed() {
        assertFails(
                with(new EmbeddedDatabaseBuilder()
                        .generateUniqueName(true)
                        .setType(EmbeddedDatabaseType.H2)
                        .build()),
                "the database is H2",
                "@AutoConfigureSync");
    }

    @Test
    void missingLibraryIsNamed() {
        assertFails(
                withoutDataSource().withClassLoader(new FilteredClassLoader("org.springframework.boot.jdbc")),
                "missing class",
                "spring-boot-starter-jdbc");
    }

    @Test
    void dataSourceMustBeUnique() {
        assertFails(withoutDataSource(), "no DataSource bean", "spring.datasource.url");
        assertFails(
                with(new HikariDataSource()).withBean("second", DataSource.class, HikariDataSource::new),
                "[first, second]",
                "@SyncDataSource");
    }

    @Test
    void routingDataSourceIsRejectedBehindAProxy() {
        IsolationLevelDataSourceRouter router = new IsolationLevelDataSourceRouter();
        router.setTargetDataSources(Map.of());
        router.setDefaultTargetDataSource(new DriverManagerDataSource(H2));
        router.afterPropertiesSet();

        assertFails(with(new LazyConnectionDataSourceProxy(router)), "routes its connections", "sync.jdbc.url");
    }

    @Test
    void unknownPoolIsRejected() {
        assertFails(with(new JdbcConnectionsTest.EmptyPool()), "EmptyPool", "@SyncDataSource");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "sync.jdbc.connections=0 | sync.jdbc.connections must be from 1 to 64, but is '0'",
                "sync.jdbc.timeout=6m | sync.jdbc.timeout must be from 0.1s to 5m, but is '6m'",
                "sync.jdbc.transaction-idle-timeout=2h | must be from 0.1s to 1h, but is '2h'",
                "sync.jdbc.schema=a\tb | sync.jdbc.schema must have 1 to 63 bytes and no control characters, but is 'a?b'",
                "sync.lease.sweep=1ms | sync.lease.sweep must be from 0.01s to 1h",
                "sync.max-payload-size=65MB | must be at most 64MB in PostgreSQL mode",
                "sync.jdbc.password=secret | neither sync.jdbc.username nor sync.jdbc.url",
                "sync.jdbc.url=postgres://user:secret@127.0.0.1/shop | no driver accepts the JDBC URL"
            })
    void invalidPropertyIsNamed(String property, String description) {
        assertFails(with(new DriverManagerDataSource(H2)).withPropertyValues(property), description, "sync.");
    }

    @Test
    @Timeout(30)
    @ExtendWith(OutputCaptureExtension.class)
    void applicationStartsIfTheServerIsSilent(CapturedOutput output) throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            with(new DriverManagerDataSource(
                            "jdbc:postgresql://127.0.0.1:" + silent.getLocalPort() + "/shop?sslmode=disable"))
                    .withPropertyValues("sync.jdbc.timeout=100ms", "sync.jdbc.conections=2", "sync.redis.replicas=1")
                    .run(context -> {
                        SyncService sync = context.getBean(SyncService.class);
                        eventually()
                                .untilAsserted(() -> assertThat(sync.status()
                                                .backend()
                                                .details()
                                                .get("problem"))
                                        .contains("has not responded within 100 ms"));
                    });
        }
        assertThat(output)
                .contains("Ignoring sync.jdbc.conections, because distsync has no such setting")
                .contains("Ignoring sync.redis.replicas, because sync.mode is jdbc")
                .doesNotContain("Ignoring sync.jdbc.timeout");
    }

    @Nested
    @FullBuildTest
    class OnAServer {

        private final TestDatabase database = new TestDatabase();

        @Test
        void missingSchemaNamesTheScript() {
            assertFails(
                    database.runner().withPropertyValues("sync.jdbc.create-schema=false"),
                    "jdbc/distsync.sql",
                    "sync.jdbc.create-schema");
        }

        @Test
        void missingPrivilegeAndUnknownLayoutAreNamed() {
            String user = database.createUser("limited");
            database.runner().run(TestDatabase::visit);

            database.execute("REVOKE DELETE ON sync_log FROM " + user);
            assertFails(
                    database.runner().withPropertyValues("spring.datasource.username=" + user),
                    "DELETE on sync_log",
                    "Grant");

            database.execute("UPDATE sync_store SET layout = 9, oldest_layout = 9");
            assertFails(database.runner(), "layout 9", "release");
        }

        @Test
        void emptyTablesNameTheRemedy() {
            database.runner().run(TestDatabase::visit);
            database.execute("TRUNCATE sync_store, sync_topic, sync_entry, sync_log, sync_fence, sync_staged");

            assertFails(database.runner(), "incomplete", "SELECT sync_initialize()");
        }

        @Test
        void clashNamesTheSettingForAnotherSchema() {
            database.execute("CREATE TABLE sync_log (id int)");

            assertFails(database.runner(), "sync_log", "set sync.jdbc.schema to another schema");
        }

        @Test
        void rejectedUserIsNamed() {
            assertFails(
                    database.runner()
                            .withPropertyValues(
                                    "spring.datasource.username=nobody", "spring.datasource.password=secret"),
                    "nobody",
                    "password");
        }

        @Test
        void applicationStartsWhileThePrimaryIsReadOnly() {
            PostgresServer server = PostgresServer.shared();
            String name = server.createDatabase();
            server.execute("postgres", "ALTER DATABASE " + name + " SET default_transaction_read_only = on");

            withoutDataSource()
                    .withPropertyValues("sync.jdbc.url=" + server.url(name), "sync.timeout=60s")
                    .run(context -> {
                        assertThat(context).hasNotFailed();
                        server.execute("postgres", "ALTER DATABASE " + name + " RESET ALL");
                        eventually().ignoreExceptions().until(() -> visit(context) > 0);
                    });
        }

        @Test
        void runningApplicationBacksUpAPrimaryThatHasTurnedReadOnly() {
            PostgresServer server = PostgresServer.shared();
            String name = server.createDatabase();

            withoutDataSource()
                    .withPropertyValues("sync.jdbc.url=" + server.url(name))
                    .run(context -> {
                        visit(context);
                        var backend = context.getBean(SyncService.class).backend();
                        server.execute(
                                "postgres", "ALTER DATABASE " + name + " SET default_transaction_read_only = on");
                        eventually().until(() -> {
                            server.execute(
                                    "postgres",
                                    "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '" + name
                                            + "'");
                            return String.valueOf(backend.info().details().get("problem"))
                                    .contains("read-only");
                        });

                        var backup = SyncBackups.of(backend).allowingReadOnly().backUp(OutputStream.nullOutputStream());

                        assertThat(backup.entries()).isPositive();
                        assertThat(backend.info().unreachableSince()).isNotNull();
                    });
        }

        @Test
        @FullBuildTest
        void standbyIsRejectedUnlessTheUrlAlsoListsThePrimary() {
            try (PostgresServer primary = PostgresServer.start();
                    PostgresServer standby = primary.startStandby(PostgresServer.Replication.ASYNCHRONOUS)) {
                assertFails(
                        withoutDataSource().withPropertyValues("sync.jdbc.url=" + standby.url("postgres")),
                        "standby",
                        "primary");
                withoutDataSource()
                        .withPropertyValues("sync.jdbc.url=jdbc:postgresql://127.0.0.1:" + standby.port()
                                + ",127.0.0.1:" + primary.port() + "/postgres?user=postgres")
                        .run(context -> assertThat(visit(context)).isOne());
            }
        }
    }

    private static ApplicationContextRunner with(DataSource source) {
        return withoutDataSource().withBean("first", DataSource.class, () -> source);
    }

    private static void assertFails(ApplicationContextRunner runner, String description, String action) {
        runner.run(context -> {
            Throwable failure = context.getStartupFailure();
            while (failure != null && !(failure instanceof SyncConfigurationException)) {
                failure = failure.getCause();
            }
            assertThat(failure)
                    .as("analysis of %s", context.getStartupFailure())
                    .hasMessageContaining(description)
                    .hasMessageNotContaining("secret")
                    .isInstanceOfSatisfying(
                            SyncConfigurationException.class,
                            analysis -> assertThat(analysis.action()).contains(action));
        });
    }
}
