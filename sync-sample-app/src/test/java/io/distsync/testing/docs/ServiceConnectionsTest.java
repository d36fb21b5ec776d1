package io.distsync.testing.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

import io.distsync.SyncService;
import io.distsync.boot.internal.StoreOrigin;
import io.distsync.sample.Api;
import io.distsync.sample.SampleApplication;
import io.distsync.testsupport.docs.Repository;
import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.kafka.KafkaBroker;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.Machine;
import io.distsync.testsupport.tier.ServerTest;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.postgresql.PostgreSQLContainer;

/**
 * Runs the sample with the example of docs/start/sample.md. In most tests, mocks replace the containers and lead to real
 * servers. All connection properties name a closed port, so a connection works only if it uses the connection details.
 */
@ServerTest
class ServiceConnectionsTest {

    private final int closedPort = Ports.free();
    private final GenericContainer<?> redis = mock();
    private final KafkaContainer kafka = mock();
    private final PostgreSQLContainer postgres = mock();

    ServiceConnectionsTest() {
        given(redis.getHost()).willReturn("127.0.0.1");
        given(redis.getMappedPort(6379)).willReturn(closedPort);
        given(kafka.getBootstrapServers()).willReturn("127.0.0.1:" + closedPort);
    }

    /** Kafka mode opens the same connections to Redis. */
    @Test
    @FullBuildTest
    void redisModeUsesTheContainer() {
        try (RedisServer server = RedisServer.start(RedisServer.Durability.NONE)) {
            given(redis.getMappedPort(6379)).willReturn(server.port());

            runTwoNodes("redis", node -> assertThat(server.call("DBSIZE")).isNotEqualTo(0L));
        }
    }

    @Test
    void kafkaModeUsesTheContainersAndTheDocumentedTopic() {
        try (RedisServer server = RedisServer.start(RedisServer.Durability.NONE);
                KafkaBroker broker = EmbeddedKafka.launch("auto.create.topics.enable=false")) {
            given(redis.getMappedPort(6379)).willReturn(server.port());
            given(kafka.getBootstrapServers()).willReturn(broker.bootstrapServers());

            runTwoNodes("kafka", node -> {
                awaitConsumedRecord(apiOf(node));
                assertDocumentedTopicHasTheUpdate(broker);
            });
        }
    }

    @Test
    @FullBuildTest
    void postgresModeUsesTheContainer() {
        PostgresServer server = PostgresServer.shared();
        given(postgres.getJdbcUrl()).willReturn(server.url(server.createDatabase()));
        given(postgres.getUsername()).willReturn("postgres");

        runTwoNodes(
                "jdbc",
                node -> eventually()
                        .untilAsserted(() -> assertThat(node.getBean(SyncService.class)
                                        .backend()
                                        .info()
                                        .details())
                                .containsEntry("feed", "notifications")));
    }

    /** {@code .ci/containers} fails if this test is skipped. */
    @ParameterizedTest
    @ValueSource(strings = {"redis", "kafka", "jdbc"})
    @FullBuildTest
    void exampleWorksWithRealContainers(String mode) {
        assumeDocker();
        try (ConfigurableApplicationContext node = start(mode, "only", new BeanPostProcessor() {})) {
            Api api = apiOf(node);
            api.post("/api/state/increment");
            eventually().until(() -> api.get("/api/state").counter() == 1);
            awaitField(api, "/actuator/health", "/status", "UP");
            if (mode.equals("kafka")) {
                awaitConsumedRecord(api);
            }
        }
    }

    private static void assumeDocker() {
        try {
            DockerClientFactory.instance().client();
        } catch (RuntimeException e) {
            throw Machine.lacks("Docker is unavailable: " + e.getMessage());
        }
    }

    private void runTwoNodes(String mode, Consumer<ConfigurableApplicationContext> checkOfMode) {
        try (ConfigurableApplicationContext first = start(mode, "first")) {
            Api writer = apiOf(first);
            assertThat(writer.send("PUT", "/api/config", Map.of("version", 0, "text", "Stored", "discount", "5"))
                            .status())
                    .isEqualTo(200);

            try (ConfigurableApplicationContext second = start(mode, "second")) {
                Api reader = apiOf(second);
                assertThat(second.getBean(BannerAtStartup.class).text()).isEqualTo("Stored");
                assertThat(second.containsBean(StoreOrigin.UNREACHABLE_BEAN))
                        .as("skips the warm-up and the wait for the restore check")
                        .isFalse();

                writer.post("/api/state/increment");
                eventually().until(() -> reader.get("/api/state").counter() == 1);
                awaitField(reader, "/api/cache", "/mode", "NORMAL");
                awaitField(reader, "/actuator/health", "/status", "UP");
                checkOfMode.accept(second);
            }
        }
    }

    /** A node whose consumer reaches no broker still receives the changes, from Redis. Only the consumer's metrics tell. */
    private static void awaitConsumedRecord(Api node) {
        MBeanServer jmx = ManagementFactory.getPlatformMBeanServer();
        eventually().until(() -> {
            node.post("/api/state/increment");
            for (ObjectName topic : jmx.queryNames(
                    new ObjectName("kafka.consumer:type=consumer-fetch-manager-metrics,client-id=*,topic=*app_state"),
                    null)) {
                if ((double) jmx.getAttribute(topic, "records-consumed-total") > 0) {
                    return true;
                }
            }
            return false;
        });
    }

    private static void assertDocumentedTopicHasTheUpdate(KafkaBroker broker) {
        String topic =
                Repository.read("docs/modes/kafka.md").split("--topic ", 2)[1].split("\\s", 2)[0];
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", broker.bootstrapServers(), "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new StringDeserializer())) {
            assertThat(consumer.listTopics()).containsKey(topic);
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            assertThat(consumer.poll(Duration.ofMinutes(1)))
                    .extracting(ConsumerRecord::key)
                    .containsOnly("app_state");
        }
    }

    private ConfigurableApplicationContext start(String mode, String node) {
        return start(mode, node, new ContainerReplacer(Map.of("redis", redis, "kafka", kafka, "postgres", postgres)));
    }

    private ConfigurableApplicationContext start(String mode, String node, BeanPostProcessor containers) {
        return new SpringApplicationBuilder(SampleApplication.class, TestcontainersConfiguration.class)
                .initializers((GenericApplicationContext context) -> {
                    context.getBeanFactory().addBeanPostProcessor(containers);
                    context.registerBean(
                            BannerAtStartup.class,
                            () -> new BannerAtStartup(context.getEnvironment().getProperty("banner.text", "")));
                })
                .run(
                        "--server.port=0",
                        "--spring.main.banner-mode=off",
                        "--sample.node=" + node,
                        "--sync.mode=" + mode,
                        "--sync.timeout=30s",
                        "--sync.config.import-timeout=2s",
                        "--spring.data.redis.host=127.0.0.1",
                        "--spring.data.redis.port=" + closedPort,
                        "--spring.kafka.bootstrap-servers=127.0.0.1:" + closedPort,
                        "--spring.datasource.url=" + PostgresServer.url(closedPort, "unused"));
    }

    private static void awaitField(Api node, String path, String field, String expected) {
        eventually()
                .untilAsserted(() -> assertThat(node.get(path).json().at(field).asString())
                        .as(path)
                        .isEqualTo(expected));
    }

    private static Api apiOf(ConfigurableApplicationContext context) {
        return new Api(context.getEnvironment().getRequiredProperty("local.server.port", Integer.class));
    }

    private record BannerAtStartup(String text) {}

    /** Spring Boot starts a container after its initialization, so it starts only the replacement. */
    private record ContainerReplacer(Map<String, Object> replacements) implements BeanPostProcessor {

        @Override
        public Object postProcessBeforeInitialization(Object bean, String name) {
            return bean instanceof GenericContainer ? Objects.requireNonNull(replacements.get(name), name) : bean;
        }
    }
}
