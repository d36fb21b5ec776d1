package io.distsync.boot.internal.kafka;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.boot.autoconfigure.AppState;
import io.distsync.boot.autoconfigure.LibraryThreads;
import io.distsync.boot.autoconfigure.Room;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.boot.autoconfigure.declared.Declared;
import io.distsync.boot.autoconfigure.health.SyncHealthAutoConfiguration;
import io.distsync.boot.autoconfigure.metrics.SyncMetricsAutoConfiguration;
import io.distsync.boot.internal.health.SyncHealthIndicator;
import io.distsync.error.NotAppliedException;
import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.kafka.KafkaBroker;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.EssentialTest;
import io.distsync.testsupport.tier.ServerTest;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.kafka.autoconfigure.KafkaAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.export.simple.SimpleMetricsExportAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Tests Kafka mode with real Redis and Kafka servers. The cases stay in one long class to share a broker, which is slow
 * to start.
 */
@ExtendWith(OutputCaptureExtension.class)
@ServerTest
class KafkaServerModeTest {

    private static final String LOGIN =
            "org.apache.kafka.common.security.plain.PlainLoginModule required" + " username=\"app\" password=\"%s\";";

    private static RedisServer redis;
    private static KafkaBroker kafka;

    private final ApplicationContextRunner baseRunner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    SslAutoConfiguration.class,
                    DataRedisAutoConfiguration.class,
                    KafkaAutoConfiguration.class,
                    SyncAutoConfiguration.class,
                    SyncHealthAutoConfiguration.class,
                    SyncMetricsAutoConfiguration.class,
                    MetricsAutoConfiguration.class,
                    CompositeMeterRegistryAutoConfiguration.class,
                    SimpleMetricsExportAutoConfiguration.class))
            .withPropertyValues(
                    "sync.mode=kafka", "sync.timeout=20s", "sync.heartbeat=200ms", "sync.kafka.start-timeout=20s");

    @BeforeAll
    static void start() {
        redis = RedisServer.start(Durability.NONE);
        kafka = EmbeddedKafka.launch();
    }

    @AfterAll
    static void stop() {
        kafka.close();
        redis.close();
    }

    @BeforeEach
    void empty() {
        redis.call("FLUSHALL");
    }

    @AfterEach
    void awaitLibraryShutdown() {
        LibraryThreads.awaitNone();
    }

    @Test
    void outboxKeepsToItsLimitAndDegradesTheHealth() {
        String fill = "for i = 1, 10000 do redis.call('ZADD', KEYS[1], 9e12, '1-' .. i .. ' topic') end";
        redis.call("EVAL", fill, "1", "limited:outbox");

        on(kafka)
                .withPropertyValues("sync.prefix=limited:", "sync.kafka.outbox-limit=1MB")
                .run(context -> {
                    eventually()
                            .untilAsserted(() -> assertThat(
                                            health(context).getDetails().get("broadcast"))
                                    .asString()
                                    .contains("pending=8192", "of its 1048576 bytes"));
                    assertThat(health(context).getStatus().getCode()).isEqualTo("DEGRADED");
                });
        on(kafka)
                .withPropertyValues("sync.kafka.outbox-limit=1KB")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("must be from 1MB to 1TB"));
    }

    @Test
    @EssentialTest
    void contextsShareTheStateAndBroadcastItsChanges() {
        ApplicationContextRunner runner =
                on(kafka).withPropertyValues("sync.prefix=shared:", "sync.kafka.topics=app_state");
        runner.run(one -> runner.run(other -> {
            try (DistributedSync<AppState> view =
                    other.getBean(SyncService.class).sync(AppState.class)) {
                increment(one);
                eventually().until(() -> view.get().counter() == 1);
                increment(other);
                assertThat(fetch(one)).isEqualTo(2);
                assertThat(view.get().counter()).isEqualTo(2);
                eventually().until(() -> records("shared_x3A_stream_app_state") == 2);
                eventually().untilAsserted(() -> {
                    assertThat(health(one).getStatus()).isEqualTo(Status.UP);
                    assertThat(health(one).getDetails())
                            .containsEntry("mode", "kafka")
                            .containsKey("store")
                            .extractingByKey("broadcast", InstanceOfAssertFactories.MAP)
                            .containsEntry("system", "kafka")
                            .containsOnlyKeys("system", "pending");
                });
                eventually().until(() -> gauge(one, "sync.broadcast.pending") == 0);
            }
        }));
    }

    @Test
    void onlyDeclaredTopicsGetDedicatedKafkaTopics() {
        on(kafka)
                .withPropertyValues(
                        "sync.prefix=declared.",
                        "sync.kafka.topics=orders",
                        "sync.kafka.partitions=3",
                        "sync.kafka.retention=1h")
                .withUserConfiguration(Declaring.class)
                .run(context -> {
                    context.getBean(SyncService.class).send(Topic.of("undeclared", String.class), "hello");
                    assertThat(topics("declared."))
                            .containsExactly(
                                    "declared.stream_as-interface",
                                    "declared.stream_as-nested",
                                    "declared.stream_as-record",
                                    "declared.stream_orders",
                                    "declared.stream_room_x3A_lobby",
                                    "declared.stream_shared");
                    assertThat(description("declared.stream_shared").partitions())
                            .hasSize(3);
                    assertThat(description("declared.stream_orders").partitions())
                            .hasSize(1);
                    assertThat(setting("declared.stream_orders", "retention.ms"))
                            .isEqualTo("3600000");
                    eventually().until(() -> records("declared.stream_shared") == 1);
                });
    }

    @Test
    void namesThatCollideInKafkaDoNotFailStartup() {
        on(kafka)
                .withPropertyValues("sync.prefix=same.", "sync.kafka.topics=orders.eu,orders_eu")
                .run(context -> {
                    assertBroadcasts(context);
                    assertThat(topics("same.")).hasSize(3).contains("same.stream_orders.eu");
                });
    }

    @Test
    void connectsToBrokersThatStartLater() {
        try (KafkaBroker dedicated = EmbeddedKafka.launch()) {
            dedicated.stop();
            on(dedicated)
                    .withPropertyValues("sync.kafka.start-timeout=500ms", "sync.health.down-after=0s")
                    .run(context -> {
                        assertThat(context).hasNotFailed();
                        increment(context);
                        assertThat(fetch(context)).isEqualTo(1);
                        assertThat(health(context).getStatus()).isEqualTo(SyncHealthIndicator.DEGRADED);
                        assertThat(health(context).getDetails())
                                .doesNotContainKey("unreachableSince")
                                .extractingByKey("broadcast", InstanceOfAssertFactories.MAP)
                                .containsKey("unreachableSince");
                        eventually().until(() -> gauge(context, "sync.broadcast.pending") == 1);
                        eventually().until(() -> unreachable(context) > 0);

                        dedicated.start();

                        eventually().untilAsserted(() -> {
                            assertThat(health(context).getStatus()).isEqualTo(Status.UP);
                            assertThat(unreachable(context)).isZero();
                        });
                        eventually().until(() -> gauge(context, "sync.broadcast.pending") == 0);
                    });
        }
    }

    @Test
    void brokerOutageIsDegradedButNeverDown() {
        try (KafkaBroker dedicated = EmbeddedKafka.launch()) {
            on(dedicated).withPropertyValues("sync.health.down-after=0s").run(context -> {
                eventually().until(() -> health(context).getStatus().equals(Status.UP));
                dedicated.stop();
                eventually().until(() -> health(context).getStatus().equals(SyncHealthIndicator.DEGRADED));
                increment(context);
                assertThat(health(context).getStatus()).isEqualTo(SyncHealthIndicator.DEGRADED);
                dedicated.start();
                eventually().until(() -> health(context).getStatus().equals(Status.UP));
            });
        }
    }

    @Test
    void applicationStartsWithNeitherRedisNorKafka() {
        on(kafka)
                .withPropertyValues(
                        "spring.data.redis.port=" + Ports.free(),
                        "spring.kafka.bootstrap-servers=127.0.0.1:" + Ports.free(),
                        "sync.kafka.start-timeout=300ms",
                        "sync.timeout=300ms",
                        "sync.health.down-after=0s")
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThatThrownBy(() -> increment(context)).isInstanceOf(NotAppliedException.class);
                    assertThat(health(context).getStatus()).isEqualTo(Status.DOWN);
                    assertThat(health(context).getDetails()).containsKeys("unreachableSince", "broadcast");
                });
    }

    @Test
    void compactedTopicFailsStartup(CapturedOutput output) {
        create("compacted.stream_shared", Map.of("cleanup.policy", "compact"));
        on(kafka)
                .withPropertyValues("sync.prefix=compacted.")
                .run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOf(SyncConfigurationException.class)
                        .hasMessageContaining("a Kafka topic failed validation"));

        startAndExpectFailure("--sync.prefix=compacted.");

        assertThat(output)
                .contains("APPLICATION FAILED TO START")
                .contains(
                        "sync.mode is 'kafka', but a Kafka topic failed validation. Kafka topic compacted.stream_shared"
                                + " cannot be used: its cleanup.policy is 'compact', but must be 'delete'")
                .contains("Change an unsuitable setting of a Kafka topic (kafka-configs.sh");
    }

    @Test
    void missingTopicFailsStartupIfCreationIsDisabled(CapturedOutput output) throws Exception {
        startAndExpectFailure(
                "--sync.prefix=missing.", "--sync.kafka.topics=prices", "--sync.kafka.create-topics=false");

        assertThat(output)
                .contains("Kafka topic missing.stream_shared cannot be used: it does not exist")
                .contains("--create --topic missing.stream_prices --partitions 1")
                .contains("sync.kafka.create-topics=true");
        assertThat(topics("missing.")).isEmpty();
    }

    @Test
    void healthReportsUnusableTopicIfStartupCheckIsDisabled() {
        create("late.stream_shared", Map.of("cleanup.policy", "compact"));
        on(kafka)
                .withPropertyValues("sync.prefix=late.", "sync.kafka.start-timeout=0s")
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    eventually().untilAsserted(() -> {
                        assertThat(health(context).getDetails())
                                .extractingByKey("broadcast", InstanceOfAssertFactories.MAP)
                                .extractingByKey("problem")
                                .asString()
                                .contains("late.stream_shared", "cleanup.policy");
                        assertThat(health(context).getStatus()).isEqualTo(SyncHealthIndicator.DEGRADED);
                    });
                    increment(context);
                });
    }

    @Test
    void usesApplicationCredentials() {
        try (KafkaBroker dedicated = EmbeddedKafka.launch(
                "listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                "inter.broker.listener.name=PLAINTEXT",
                "sasl.enabled.mechanisms=PLAIN",
                "sasl.mechanism.inter.broker.protocol=PLAIN",
                "listener.name.plaintext.plain.sasl.jaas.config="
                        + "org.apache.kafka.common.security.plain.PlainLoginModule required"
                        + " username=\"broker\" password=\"its own\""
                        + " user_broker=\"its own\" user_app=\"secret\";")) {
            ApplicationContextRunner runner = on(dedicated)
                    .withPropertyValues(
                            "spring.kafka.security.protocol=SASL_PLAINTEXT",
                            "spring.kafka.properties.sasl.mechanism=PLAIN");
            runner.withPropertyValues("spring.kafka.properties.sasl.jaas.config=" + LOGIN.formatted("secret"))
                    .run(KafkaServerModeTest::assertBroadcasts);
            String[] logins = Stream.of("producer", "consumer")
                    .flatMap(client -> Stream.of(
                                    "bootstrap-servers=" + dedicated.bootstrapServers(),
                                    "security.protocol=SASL_PLAINTEXT",
                                    "properties.sasl.mechanism=PLAIN",
                                    "properties.sasl.jaas.config=" + LOGIN.formatted("secret"))
                            .map(setting -> "spring.kafka." + client + "." + setting))
                    .toArray(String[]::new);
            on(dedicated).withPropertyValues(logins).run(KafkaServerModeTest::assertBroadcasts);
            baseRunner
                    .withPropertyValues("spring.data.redis.host=127.0.0.1", "spring.data.redis.port=" + redis.port())
                    .withPropertyValues(logins)
                    .run(KafkaServerModeTest::assertBroadcasts);
            runner.withPropertyValues(
                            "spring.kafka.jaas.enabled=true",
                            "spring.kafka.jaas.login-module=" + PlainLoginModule.class.getName(),
                            "spring.kafka.jaas.options.username=app",
                            "spring.kafka.jaas.options.password=secret")
                    .run(KafkaServerModeTest::assertBroadcasts);
            javax.security.auth.login.Configuration.setConfiguration(null); // Reset Spring Kafka's JVM-wide login.
            runner.withPropertyValues("spring.kafka.properties.sasl.jaas.config=" + LOGIN.formatted("wrong"))
                    .run(
                            context -> { // As with Redis, a failed login only degrades health: it may be temporary.
                                assertThat(context).hasNotFailed();
                                increment(context);
                                eventually()
                                        .until(() -> health(context).getStatus().equals(SyncHealthIndicator.DEGRADED));
                                eventually().until(() -> unreachable(context) > 0);
                            });
        }
    }

    private ApplicationContextRunner on(KafkaBroker broker) {
        return baseRunner.withPropertyValues(
                "spring.data.redis.host=127.0.0.1",
                "spring.data.redis.port=" + redis.port(),
                "spring.kafka.bootstrap-servers=" + broker.bootstrapServers());
    }

    private static void startAndExpectFailure(String... arguments) {
        assertThat(catchThrowable(() -> new SpringApplicationBuilder(App.class)
                        .web(WebApplicationType.NONE)
                        .bannerMode(Banner.Mode.OFF)
                        .properties(
                                "sync.mode=kafka",
                                "sync.kafka.start-timeout=20s",
                                "spring.data.redis.host=127.0.0.1",
                                "spring.data.redis.port=" + redis.port(),
                                "spring.kafka.bootstrap-servers=" + kafka.bootstrapServers())
                        .run(arguments)
                        .close()))
                .isNotNull();
    }

    private static void assertBroadcasts(ApplicationContext context) {
        eventually().until(() -> health(context).getStatus().equals(Status.UP));
        increment(context);
        eventually().until(() -> gauge(context, "sync.broadcast.pending") == 0);
    }

    private static void increment(ApplicationContext context) {
        context.getBean(SyncService.class).optimisticUpdate(AppState.class, AppState::increment);
    }

    private static long fetch(ApplicationContext context) {
        return context.getBean(SyncService.class)
                .fetchLatest(AppState.class)
                .map(state -> state.value().counter())
                .orElse(0L);
    }

    private static Health health(ApplicationContext context) {
        return context.getBean(SyncHealthIndicator.class).health();
    }

    private static double gauge(ApplicationContext context, String name) {
        return context.getBean(MeterRegistry.class).get(name).gauge().value();
    }

    private static double unreachable(ApplicationContext context) {
        return context.getBean(MeterRegistry.class)
                .get("sync.broadcast.unreachable")
                .timeGauge()
                .value();
    }

    // --- admin access to the shared broker ------------------------------------------------------------------------

    private static Set<String> topics(String prefix) throws Exception {
        try (Admin admin = admin()) {
            Set<String> names = new TreeSet<>(admin.listTopics().names().get());
            names.removeIf(name -> !name.startsWith(prefix));
            return names;
        }
    }

    private static TopicDescription description(String topic) throws Exception {
        try (Admin admin = admin()) {
            return Objects.requireNonNull(
                    admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic));
        }
    }

    private static String setting(String topic, String name) throws Exception {
        try (Admin admin = admin()) {
            ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
            Config config = Objects.requireNonNull(
                    admin.describeConfigs(List.of(resource)).all().get().get(resource));
            return config.get(name).value();
        }
    }

    /** Returns the number of records across all partitions. */
    private static long records(String topic) throws Exception {
        try (Admin admin = admin()) {
            long count = 0;
            for (var partition : description(topic).partitions()) {
                TopicPartition topicPartition = new TopicPartition(topic, partition.partition());
                count += admin.listOffsets(Map.of(topicPartition, OffsetSpec.latest()))
                        .partitionResult(topicPartition)
                        .get()
                        .offset();
            }
            return count;
        }
    }

    private static void create(String topic, Map<String, String> settings) {
        try (Admin admin = admin()) {
            NewTopic wanted = new NewTopic(topic, Optional.of(1), Optional.empty());
            assertThat(admin.createTopics(List.of(wanted.configs(settings)))
                            .all()
                            .toCompletionStage()
                            .toCompletableFuture())
                    .succeedsWithin(BOUND);
        }
    }

    private static Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", kafka.bootstrapServers()));
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({
        DataRedisAutoConfiguration.class,
        KafkaAutoConfiguration.class,
        SyncAutoConfiguration.class
    })
    static class App {}

    @Configuration(proxyBeanMethods = false)
    @AutoConfigurationPackage(basePackageClasses = Declared.class)
    static class Declaring {

        @Bean
        Topic<Room> lobby() {
            return Topic.of("room:lobby", Room.class);
        }
    }
}
