package io.distsync.boot.internal.config;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.boot.autoconfigure.LibraryThreads;
import io.distsync.boot.autoconfigure.StatusSection;
import io.distsync.boot.autoconfigure.config.SyncConfigAutoConfiguration;
import io.distsync.boot.internal.StoreOrigin;
import io.distsync.boot.internal.config.endpoint.ConfigSection;
import io.distsync.boot.internal.config.importing.ImportException;
import io.distsync.testsupport.net.Certificate;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisSentinels;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails;
import org.springframework.boot.kafka.autoconfigure.KafkaAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** The plain {@code Pool} bean shows the values with which an application has started. */
@ServerTest
@ExtendWith(OutputCaptureExtension.class)
class RedisImportTest extends ConfigApplications {

    private static final String IMPORT = "--spring.config.import=sync:";
    private static final String OPTIONAL = "--spring.config.import=optional:sync:";
    private static final String IMPATIENT = "--sync.config.import-timeout=100ms";
    private static final String LOG_INFO =
            "--logging.level.io.distsync.boot.internal.config.importing.ConfigImport=info";

    private static RedisServer server;

    private final String name = UUID.randomUUID().toString();

    @ImportAutoConfiguration({SslAutoConfiguration.class, DataRedisAutoConfiguration.class})
    static class WithRedis {}

    @ImportAutoConfiguration(KafkaAutoConfiguration.class)
    static class WithKafka {}

    static class WithCondition {

        @Bean
        @ConditionalOnProperty(name = "pool.max-connections", havingValue = "55")
        Object feature() {
            return new Object();
        }
    }

    static class WithExpression {

        @Bean
        @ConditionalOnExpression("${pool.max-connections} > 1")
        Object feature() {
            return new Object();
        }
    }

    @BeforeAll
    static void startRedis() {
        server = RedisServer.start(RedisServer.Durability.NONE);
    }

    @AfterAll
    static void stopRedis() {
        server.close();
    }

    private SpringApplicationBuilder on(int port) {
        return application(WithRedis.class)
                .properties(
                        "sync.mode=redis",
                        "spring.application.name=" + name,
                        "spring.data.redis.host=127.0.0.1",
                        "spring.data.redis.port=" + port);
    }

    @Test
    @DisplayName("G3: an application whose newest version is invalid creates its beans from the newest valid one")
    void startsWithTheNewestValidVersion(CapturedOutput output) {
        App first = start(on(server.port()), IMPORT);
        first.set("pool.max-connections=20");
        first.write(first.change("default", "pool.max-connections=hunter2").force());

        App second = start(on(server.port()), IMPORT + name, "--spring.application.name=other");

        assertThat(second.bean(Pool.class).maxConnections()).isEqualTo(20);
        eventually().until(() -> second.status().rejected() == 1);
        first.set("pool.max-connections=30");
        eventually().until(() -> second.pool().maxConnections() == 30);
        assertThat(output).doesNotContain("hunter2");
    }

    @Test
    void applicationWithJedisSharesTheStore() {
        start(on(server.port()), IMPORT).set("pool.max-connections=20");

        App jedis = start(on(server.port()), IMPORT, "--spring.data.redis.client-type=jedis");

        assertThat(jedis.bean(Pool.class).maxConnections()).isEqualTo(20);
        assertThat(jedis.set("pool.max-connections=30").document().version()).isEqualTo(2);
    }

    @Test
    void connectionDetailsBeanSelectsTheStoreOfTheImport() {
        start(on(server.port()), IMPORT, "--spring.data.redis.database=3").set("pool.max-connections=20");

        App app = start(withDetailsBean(3), IMPORT);

        assertThat(app.bean(Pool.class).maxConnections()).isEqualTo(20);
    }

    /** The properties name a database that the server rejects at once, so the test waits for no timeout. */
    @Test
    @DisplayName("G10: a mandatory import needs only the store of the connection details")
    void mandatoryImportUsesTheDetailsIfThePropertiesFail() {
        start(on(server.port()), IMPORT).set("pool.max-connections=55");
        String unusable = "--spring.data.redis.database=99";

        assertThat(start(withDetailsBean(0), IMPORT, unusable).bean(Pool.class).maxConnections())
                .isEqualTo(55);
        assertThatThrownBy(() -> start(withDetailsBean(0).sources(WithCondition.class), IMPORT, unusable))
                .hasStackTraceContaining("has read [pool.max-connections] before the import");
    }

    @Test
    void mandatoryImportFailsIfTheDetailsFailToo() {
        assertThatThrownBy(
                        () -> start(withDetailsBean(99), IMPORT, IMPATIENT, "--spring.data.redis.port=" + Ports.free()))
                .hasStackTraceContaining("Could not import the configuration");
    }

    @Test
    void mandatoryImportFailsWithoutItsAutoConfiguration() {
        String exclusion = "--spring.autoconfigure.exclude=" + SyncConfigAutoConfiguration.class.getName();

        assertThatThrownBy(() -> start(
                        withDetailsBean(0), IMPORT, IMPATIENT, exclusion, "--spring.data.redis.port=" + Ports.free()))
                .isInstanceOf(ImportException.class);
    }

    @Test
    void conditionThatLacksAStoredValueDoesNotHideTheFailedImport() {
        assertThatThrownBy(() -> start(on(Ports.free()).sources(WithExpression.class), IMPORT, IMPATIENT))
                .hasStackTraceContaining("Could not import the configuration");
    }

    @ParameterizedTest
    @ValueSource(strings = {"pool.max-connections=20", "pool.name=other"})
    void conditionThatHasReadAnotherStoreIsReported(String stored, CapturedOutput output) {
        start(on(server.port()), IMPORT).set("pool.max-connections=55");
        start(on(server.port()), IMPORT, "--spring.data.redis.database=3").set(stored);

        assertThatThrownBy(() -> start(withDetailsBean(3).sources(WithCondition.class), IMPORT))
                .hasStackTraceContaining("has read [pool.max-connections] before the import");

        start(withDetailsBean(3).sources(WithCondition.class), OPTIONAL);
        assertThat(output).contains("Only that reader keeps the earlier values");
    }

    @Test
    void unreadValuesOfAnotherStoreAreReplaced(CapturedOutput output) {
        start(on(server.port()), IMPORT).set("pool.max-connections=55");

        App app = start(withDetailsBean(3), IMPORT, LOG_INFO);

        assertThat(app.bean(Pool.class).maxConnections()).isEqualTo(10);
        assertThat(output).contains("which replaces the configuration that was read first");
    }

    @Test
    void beanThatLeadsToTheSameStoreChangesNothing(CapturedOutput output) {
        start(on(server.port()), IMPORT).set("pool.max-connections=55");

        start(withDetailsBean(0).sources(WithCondition.class), IMPORT, LOG_INFO);

        assertThat(output.getAll()).containsOnlyOnce("Starting with configuration");
    }

    private SpringApplicationBuilder withDetailsBean(int database) {
        DataRedisConnectionDetails details = new DataRedisConnectionDetails() {
            @Override
            public Standalone getStandalone() {
                return Standalone.of("127.0.0.1", server.port(), database);
            }
        };
        return on(server.port())
                .initializers(context -> context.getBeanFactory().registerSingleton("details", details));
    }

    @Test
    @FullBuildTest
    void optionalImportWaitsForASlowStore() {
        start(on(server.port()), IMPORT).set("pool.max-connections=20");
        try (FaultProxy proxy = FaultProxy.to(server.port())) {
            proxy.delay(Duration.ofMillis(400));

            App app = start(on(proxy.port()), OPTIONAL, "--sync.config.import-timeout=");

            assertThat(app.bean(Pool.class).maxConnections()).isEqualTo(20);
            stopApplications();
        }
    }

    @Test
    @Timeout(value = 2, unit = TimeUnit.MINUTES)
    void optionalImportDoesNotWaitForARefusedConnection() {
        App app = start(on(Ports.free()), OPTIONAL, "--sync.config.import-timeout=10m");

        assertThat(app.bean(Pool.class).maxConnections()).isEqualTo(10);
        eventually().until(() -> !LibraryThreads.names().contains("distsync-import-probe"));
    }

    @Test
    @FullBuildTest
    void silentServerFailsAMandatoryImport() {
        try (FaultProxy proxy = FaultProxy.to(server.port())) {
            proxy.hold();

            assertThatThrownBy(() -> start(on(proxy.port()), IMPORT, IMPATIENT)).isInstanceOf(ImportException.class);
        }
    }

    @Test
    @FullBuildTest
    void startupFailsIfNoVersionBinds(CapturedOutput output) {
        App first = start(on(server.port()), IMPORT);
        first.write(first.change("default", "pool.max-connections=hunter2").force());

        assertThatThrownBy(() -> start(on(server.port()), IMPORT)).hasStackTraceContaining("no earlier valid version");
        assertThat(output).contains("Correct the properties in the store").doesNotContain("hunter2");
    }

    @Test
    @DisplayName("G10: a mandatory import fails startup with a clear message if the store is unreachable")
    void mandatoryImportFails(CapturedOutput output) {
        assertThatThrownBy(() -> start(on(Ports.free()), IMPORT, IMPATIENT, "--spring.data.redis.password=hunter2"))
                .isInstanceOf(ImportException.class);

        assertThat(output)
                .contains("APPLICATION FAILED TO START", name, "optional:sync:")
                .doesNotContain("hunter2");
    }

    @Test
    @FullBuildTest
    @DisplayName("G10: an optional import starts with the cache file or the defaults, and catches up later")
    void optionalImportCatchesUp() throws IOException {
        Path cache = directory.resolve("cache/config.json");
        App earlier = start(on(server.port()), OPTIONAL, "--sync.config.cache-file=" + cache);
        earlier.set("pool.max-connections=20");
        eventually().until(() -> Files.exists(cache));
        earlier.context().close();
        start(on(server.port()), IMPORT).set("pool.max-connections=30");
        file("damaged.json", "{");

        try (FaultProxy proxy = FaultProxy.to(server.port())) {
            proxy.refuse(true);
            App cached = start(on(proxy.port()), OPTIONAL, IMPATIENT, "--sync.config.cache-file=" + cache);
            App plain = start(
                    on(proxy.port()),
                    OPTIONAL,
                    IMPATIENT,
                    "--sync.config.cache-file=" + directory.resolve("damaged.json"));
            assertThat(cached.bean(Pool.class).maxConnections()).isEqualTo(20);
            assertThat(plain.pool().maxConnections()).isEqualTo(10);
            assertThat(plain.context().containsBean(StoreOrigin.UNREACHABLE_BEAN))
                    .isTrue();
            assertThat(plain.bean(ConfigSection.class).health().level()).isEqualTo(StatusSection.Level.DEGRADED);

            proxy.refuse(false);

            eventually()
                    .until(() ->
                            cached.pool().maxConnections() == 30 && plain.pool().maxConnections() == 30);
            eventually()
                    .until(() -> Files.readString(cache).contains("\"30\"")
                            && Files.readString(directory.resolve("damaged.json"))
                                    .contains("\"30\""));
        }
    }

    @Test
    @FullBuildTest
    @DisplayName("G10: an import from an environment variable uses the address and SSL bundle of a profile's file")
    void connectionSettingsComeFromAProfile() throws IOException {
        int port = Ports.free();
        try (Certificate certificate = Certificate.create();
                RedisServer tls = RedisServer.start(
                        RedisServer.Durability.NONE,
                        "tls-port " + port,
                        "tls-cert-file " + certificate.certificate(),
                        "tls-key-file " + certificate.key(),
                        "tls-auth-clients no")) {
            start(on(tls.port()), IMPORT).set("pool.max-connections=20");
            file(
                    "application-prod.yaml",
                    "spring.data.redis: {host: localhost, port: " + port + ", ssl.bundle: store}",
                    "spring.ssl.bundle.pem.store.truststore.certificate: file:" + certificate.certificate(),
                    "pool.max-connections: 2");
            StandardEnvironment environment = new StandardEnvironment();
            environment
                    .getPropertySources()
                    .addLast(new SystemEnvironmentPropertySource(
                            StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
                            Map.of("SPRING_CONFIG_IMPORT", "sync:", "SPRING_PROFILES_ACTIVE", "prod")));

            assertThat(start(on(Ports.free()).environment(environment))
                            .bean(Pool.class)
                            .maxConnections())
                    .isEqualTo(20);
        }
    }

    @Test
    @FullBuildTest
    void importsFromACluster() {
        try (RedisCluster cluster = RedisCluster.start(3, RedisServer.Durability.NONE)) {
            cluster.assumeShardedChannels();
            String nodes = "--spring.data.redis.cluster.nodes=127.0.0.1:"
                    + cluster.masters().get(0).port();
            start(on(Ports.free()), IMPORT, nodes).set("pool.max-connections=20");

            assertThat(start(on(Ports.free()), IMPORT, nodes).bean(Pool.class).maxConnections())
                    .isEqualTo(20);
            stopApplications();
        }
    }

    @Test
    @FullBuildTest
    void importDuringASentinelFailoverWaitsForTheNewPrimary() {
        try (RedisSentinels sentinels = RedisSentinels.start(RedisServer.Durability.NONE)) {
            String master = "--spring.data.redis.sentinel.master=" + RedisSentinels.MASTER;
            String nodes = "--spring.data.redis.sentinel.nodes=127.0.0.1:"
                    + sentinels.sentinels().get(0).port();
            start(on(Ports.free()), IMPORT, master, nodes).set("pool.max-connections=20");
            RedisSentinels.startStalledFailover(sentinels.sentinels().get(0));

            assertThatThrownBy(() -> start(on(Ports.free()), IMPORT, master, nodes, "--sync.config.import-timeout=2s"))
                    .isInstanceOf(ImportException.class);
            sentinels.promoteReplica();

            assertThat(start(on(Ports.free()), IMPORT, master, nodes)
                            .bean(Pool.class)
                            .maxConnections())
                    .isEqualTo(20);
            stopApplications();
        }
    }

    @Test
    @FullBuildTest
    void importsInKafkaModeWithoutABroker() {
        String[] arguments = {
            IMPORT,
            "--sync.mode=kafka",
            "--sync.prefix=kafka:",
            "--sync.kafka.start-timeout=1ms",
            "--spring.kafka.bootstrap-servers=127.0.0.1:" + Ports.free()
        };
        start(on(server.port()).sources(WithKafka.class), arguments).set("pool.max-connections=20");

        assertThat(start(on(server.port()).sources(WithKafka.class), arguments)
                        .bean(Pool.class)
                        .maxConnections())
                .isEqualTo(20);
    }
}
