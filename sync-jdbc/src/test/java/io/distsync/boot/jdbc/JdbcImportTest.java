package io.distsync.boot.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.backend.jdbc.ReleasedLayouts;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.config.SyncConfigAutoConfiguration;
import io.distsync.config.ConfigChange;
import io.distsync.config.SyncConfig;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.tier.FullBuildTest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.mock.env.MockEnvironment;

/** Tests {@code spring.config.import=sync:} in PostgreSQL mode. */
@FullBuildTest
class JdbcImportTest {

    private final TestDatabase database = new TestDatabase();

    @Test
    void missingTablesMeanNoDocumentsAndAreNotCreated() {
        assertThat(read(dataSourceProperties())).isEmpty();
        assertThat(database.schemas()).isNull();
    }

    @Test
    void readUsesTheSettingsOfThePoolOrItsOwn() {
        store("shop");

        assertThat(read(dataSourceProperties().withProperty("spring.datasource.hikari.schema", "shop")))
                .containsExactly("hello");
        assertThat(read(new MockEnvironment()
                        .withProperty("sync.jdbc.url", database.server.url(database.name))
                        .withProperty("sync.jdbc.schema", "shop")))
                .containsExactly("hello");
    }

    /** Flyway and Liquibase run only after the import. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void earlierLayoutIsReadWithoutAMigration(int layout) {
        store("current");
        database.execute(ReleasedLayouts.script(layout)
                + "INSERT INTO sync_topic SELECT * FROM current.sync_topic WHERE topic <> '';"
                + "INSERT INTO sync_entry SELECT * FROM current.sync_entry WHERE topic <> ''");

        assertThat(read(dataSourceProperties())).containsExactly("hello");
        assertThat(database.query("SELECT layout FROM public.sync_store")).isEqualTo(String.valueOf(layout));
    }

    @Test
    void unreadableTablesDoNotCountAsEmpty() {
        store("public");
        String user = database.createUser("late");

        assertThatThrownBy(() -> read(dataSourceProperties().withProperty("spring.datasource.username", user)))
                .hasMessageContaining("lacks privileges");
    }

    @Test
    @Timeout(value = 2, unit = TimeUnit.MINUTES)
    void optionalImportDoesNotWaitForARefusedConnection() {
        try (ConfigurableApplicationContext context = application()
                .properties("spring.config.import=optional:sync:")
                .run(
                        "--sync.config.import-timeout=10m",
                        "--spring.datasource.url=jdbc:postgresql://127.0.0.1:" + Ports.free() + "/unused")) {
            assertThat(context.getEnvironment().getProperty("motto")).isNull();
        }
    }

    @Test
    void poolOfSpringBootNeedsNoSecondRead() {
        store("public");

        try (ConfigurableApplicationContext context = application()
                .properties("spring.datasource.url=" + database.server.url(database.name))
                .run()) {
            assertThat(context.getEnvironment().getProperty("motto")).isEqualTo("hello");
            assertThat(new JdbcModeProvider().readsStoreOf(context.getBeanFactory()))
                    .isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void connectionDetailsAreReadThroughTheBackendBean(boolean hasUrl) {
        store("public");
        String[] closedPort = {
            "--spring.datasource.url=jdbc:postgresql://127.0.0.1:" + Ports.free() + "/unused",
            "--sync.config.import-timeout=5s"
        };

        try (ConfigurableApplicationContext context = application()
                .initializers((GenericApplicationContext it) -> {
                    it.registerBean(JdbcConnectionDetails.class, () -> new JdbcConnectionsTest.Details(database.url()));
                    it.registerBean(String.class, () -> it.getEnvironment().getProperty("motto", "missing"));
                })
                .run(hasUrl ? closedPort : new String[0])) {
            assertThat(context.getBean(String.class)).isEqualTo("hello");
        }
    }

    private MockEnvironment dataSourceProperties() {
        return new MockEnvironment()
                .withProperty("spring.datasource.url", database.url())
                .withProperty("spring.datasource.username", "postgres");
    }

    private static List<String> read(MockEnvironment environment) {
        return new JdbcModeProvider().read(environment, "config:application", backend -> {
            try (SyncService sync = SyncService.using(backend);
                    SyncConfig config = SyncConfig.builder(sync, "application").build()) {
                return List.copyOf(config.snapshot(List.of("default")).values().values());
            }
        });
    }

    private void store(String schema) {
        try (JdbcSyncBackend backend = JdbcSyncBackend.builder(database.server.dataSource(database.name))
                        .schema(schema)
                        .build();
                SyncService sync = SyncService.using(backend);
                SyncConfig config = SyncConfig.builder(sync, "application").build()) {
            backend.connect();
            config.write(ConfigChange.of("default", 0).set("motto", "hello"));
        }
    }

    private static SpringApplicationBuilder application() {
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties("sync.mode=jdbc", "spring.config.import=sync:", "spring.main.banner-mode=off");
    }

    @ImportAutoConfiguration({
        DataSourceAutoConfiguration.class,
        SyncAutoConfiguration.class,
        SyncConfigAutoConfiguration.class
    })
    static class Application {}
}
