package io.distsync.boot.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.SyncTopic;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.boot.SyncListener;
import io.distsync.testsupport.net.Ports;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.Producer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.kafka.autoconfigure.KafkaAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.io.ResourceLoader;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.stereotype.Component;

/**
 * Tests the description and the action that a misconfigured application prints. The class is long because each case
 * needs its own invalid bean.
 */
@ExtendWith(OutputCaptureExtension.class)
class FailureAnalysisTest {

    // No server listens on these reserved ports. With the default ports, a client could reach a developer's own server.
    private static final int REDIS_PORT = Ports.free();
    private static final String KAFKA_ADDRESS = "127.0.0.1:" + Ports.free();

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(
                    PropertyPlaceholderAutoConfiguration.class,
                    SyncAutoConfiguration.class,
                    SyncListenerAutoConfiguration.class));

    @ParameterizedTest
    @CsvSource({
        "redis, org.springframework.boot.data.redis",
        "redis, org.springframework.data.redis",
        "redis, io.lettuce",
        "kafka, org.springframework.boot.data.redis",
        "kafka, org.springframework.data.redis",
        "kafka, io.lettuce",
        "kafka, org.springframework.boot.kafka",
        "kafka, org.springframework.kafka",
        "kafka, org.apache.kafka",
    })
    void missingClientLibraryIsReported(String mode, String missing, CapturedOutput output) {
        ClassLoader without = new FilteredClassLoader(missing);
        runner.withClassLoader(without)
                .withPropertyValues("sync.mode=" + mode)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOf(SyncConfigurationException.class)
                        .hasMessageContaining("missing class " + missing));

        startAndExpectFailure(App.class, new DefaultResourceLoader(without), "--sync.mode=" + mode);

        assertThat(output)
                .contains("APPLICATION FAILED TO START")
                .contains("sync.mode is '" + mode
                        + "', but the client library of this mode is not on the class path: missing class " + missing
                        + ".")
                .contains(
                        mode.equals("redis")
                                ? "Add the dependency org.springframework.boot:spring-boot-starter-data-redis without exclusions"
                                : "Add the dependencies org.springframework.boot:spring-boot-starter-data-redis and"
                                        + " org.springframework.boot:spring-boot-starter-kafka")
                .contains("sync.mode=local");
    }

    @Test
    void staticMasterReplicaIsRejected(CapturedOutput output) {
        startAndExpectFailure(
                Redis.class,
                null,
                "--sync.mode=redis",
                "--spring.data.redis.masterreplica.nodes=127.0.0.1:" + REDIS_PORT);

        assertThat(output).contains("has a static master/replica configuration").contains("to sentinels");
    }

    @Test
    void missingLettuceIsNamedForUsersOfOtherClients(CapturedOutput output) {
        startAndExpectFailure(
                App.class, new DefaultResourceLoader(new FilteredClassLoader("io.lettuce")), "--sync.mode=redis");

        assertThat(output).contains("add io.lettuce:lettuce-core", "spring.data.redis.client-type=jedis");
    }

    @Test
    void missingConnectionFactoryIsReported(CapturedOutput output) {
        startAndExpectFailure(App.class, null, "--sync.mode=redis");

        assertThat(output)
                .contains("sync.mode is 'redis', but there is no bean of type LettuceConnectionFactory.")
                .contains("Do not exclude DataRedisAutoConfiguration");
    }

    @Test
    void severalConnectionFactoriesNeedAPrimaryOne(CapturedOutput output) {
        startAndExpectFailure(TwoFactories.class, null, "--sync.mode=redis");

        assertThat(output)
                .contains("there are several beans of type LettuceConnectionFactory: one, other.")
                .contains("Mark the bean that distsync should use as @Primary");
    }

    @Test
    void redisProblemInKafkaModeReportsTheMode(CapturedOutput output) {
        startAndExpectFailure(App.class, null, "--sync.mode=kafka");

        assertThat(output)
                .contains("sync.mode is 'kafka', but there is no bean of type LettuceConnectionFactory.")
                .contains("such as KafkaSyncBackend.builder(RedisSyncBackend.builder(");
    }

    @Test
    void missingKafkaFactoryIsReported(CapturedOutput output) {
        startAndExpectFailure(Redis.class, null, "--sync.mode=kafka");

        assertThat(output)
                .contains("sync.mode is 'kafka', but there is no bean of type KafkaAdmin.")
                .contains("Do not exclude KafkaAutoConfiguration, or define a KafkaAdmin");
    }

    @Test
    void kafkaFactoriesThatDisagreeNeedAPrimaryOne(CapturedOutput output) {
        startAndExpectFailure(TwoProducerFactories.class, null, "--sync.mode=kafka");

        assertThat(output)
                .contains(
                        "there are several beans of type ProducerFactory: one, other. They differ in security.protocol.")
                .contains("Mark the bean that distsync should use as @Primary");
    }

    @Test
    void kafkaFactoryWithoutSettingsIsReported(CapturedOutput output) {
        startAndExpectFailure(OpaqueFactoryConfiguration.class, null, "--sync.mode=kafka");

        assertThat(output)
                .contains("the bean of type ProducerFactory does not expose its settings: "
                        + OpaqueProducerFactory.class.getName())
                .contains("Implement that method, or use Spring Kafka's default implementation");
    }

    @Test
    void invalidKafkaSettingIsReported(CapturedOutput output) {
        startAndExpectFailure(
                Kafka.class, null, "--sync.mode=kafka", "--spring.kafka.properties.security.protocol=INVALID");

        assertThat(output)
                .contains("the Kafka clients rejected the application's settings: ")
                .contains("INVALID")
                .contains("most likely one of spring.kafka.*");
    }

    @Test
    void topicThatIsTooLongForKafkaIsReported(CapturedOutput output) {
        startAndExpectFailure(Kafka.class, null, "--sync.mode=kafka", "--sync.kafka.topics=" + ":".repeat(100));

        assertThat(output)
                .contains("A declared topic cannot be mapped to a Kafka topic: topic '::::")
                .contains("Give the topic a shorter name");
    }

    @Test
    void valueOutOfRangeIsReportedWithItsOrigin(CapturedOutput output) {
        startAndExpectFailure(App.class, null, "--sync.timeout=0s");

        assertThat(output)
                .contains("sync.timeout must be from 1ms to 1d, but is '0s' (\"sync.timeout\" from property source")
                .contains("Change sync.timeout: it must be from 1ms to 1d.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sync.enabled", "sync.circuit-breaker.enabled"})
    void valueThatIsNeitherTrueNorFalseIsReported(String property, CapturedOutput output) {
        startAndExpectFailure(App.class, null, "--" + property + "=ja");

        assertThat(output).contains("Property: " + property).contains("Value: \"ja\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc", "raft"})
    void modeWithoutItsModuleNamesTheArtifact(String mode, CapturedOutput output) {
        startAndExpectFailure(App.class, null, "--sync.mode=" + mode);

        assertThat(output).contains("APPLICATION FAILED TO START").contains("io.distsync:sync-" + mode);
    }

    @Test
    void raftExportWithoutItsModuleDoesNotStartTheApplication(CapturedOutput output) {
        startAndExpectFailure(App.class, null, "--sync.raft.export-file=survivor.backup");

        assertThat(output).contains("sync.raft.export-file is set", "io.distsync:sync-raft");
    }

    @Test
    void unknownModeListsValidModes(CapturedOutput output) {
        startAndExpectFailure(App.class, null, "--sync.mode=redsi");

        assertThat(output)
                .contains("APPLICATION FAILED TO START")
                .contains("sync.mode must name a mode on the class path (kafka, local, redis), but is 'redsi'");
    }

    @Test
    void unreadableDurationIsReported(CapturedOutput output) {
        startAndExpectFailure(App.class, null, "--sync.timeout=soon");

        assertThat(output).contains("Property: sync.timeout").contains("Value: \"soon\"");
    }

    @Test
    void invalidTopicNameOfAListenerIsReported(CapturedOutput output) {
        assertStartFails(BadListenerTopic.class);

        assertThat(output)
                .contains("Invalid topic name in @SyncListener method " + BadListenerTopic.class.getName()
                        + ".listen(AppState): topic name 'a topic' has the character ' ' at index 1")
                .contains("Change the name: 1 to 200 characters of A-Z a-z 0-9 . _ - : /");
    }

    @Test
    void invalidTopicNameOfAnAnnotatedTypeIsReported(CapturedOutput output) {
        assertStartFails(BadAnnotation.class);

        assertThat(output)
                .contains("Invalid topic name in @SyncTopic on " + Misnamed.class.getName())
                .contains("'ümlaut'".replace("ü", "\\u00fc"));
    }

    @Test
    void stateWithoutTopicIsReported(CapturedOutput output) {
        assertStartFails(NoTopic.class);

        assertThat(output)
                .contains("Cannot determine the topic for parameter 0 of the constructor of " + NoTopic.class.getName())
                .contains("Annotate " + Room.class.getName() + " with @SyncTopic(\"a-name\")");
    }

    @Test
    void listenerOfAStateWithoutTopicIsReported(CapturedOutput output) {
        assertStartFails(ListenerWithoutTopic.class);

        assertThat(output)
                .contains("Cannot determine the topic for @SyncListener method " + ListenerWithoutTopic.class.getName())
                .contains("or set the topic attribute of @SyncListener");
    }

    @Test
    void topicWithTwoTypesIsReportedWithBothLocations(CapturedOutput output) {
        assertStartFails(TwoTypes.class);

        assertThat(output)
                .contains("The topic 'app_state' is used with two types: ")
                .contains(AppState.class.getName() + " (parameter 0 of the constructor of " + TwoTypes.class.getName())
                .contains(
                        Room.class.getName() + " (@SyncListener method " + TwoTypes.class.getName() + ".listen(Room))");
    }

    @Test
    void conflictingTopicDefinitionsAreReported(CapturedOutput output) {
        assertStartFails(TwoWays.class);

        assertThat(output)
                .contains("The topic of listener 'failureAnalysisTest.TwoWays.listen' cannot be opened: topic"
                        + " 'app_state' is already in use by this service with another type, other options or no"
                        + " initial value")
                .contains("preferably a single Topic bean");
    }

    @Test
    void nonVoidListenerIsReported(CapturedOutput output) {
        assertStartFails(Returning.class);

        assertThat(output)
                .contains("The @SyncListener method " + Returning.class.getName() + ".listen(AppState) returns String.")
                .contains("Declare it as void");
    }

    @Test
    void listenerWithoutParameterIsReported(CapturedOutput output) {
        assertStartFails(WithoutParameter.class);

        assertThat(output).contains(".listen() has no parameter.");
    }

    @Test
    void listenerWithOtherParametersIsReported(CapturedOutput output) {
        assertStartFails(ExtraParameter.class);

        assertThat(output).contains("has parameters that are neither the state nor its version.");
    }

    @Test
    void wildcardStateTypeIsReported(CapturedOutput output) {
        assertStartFails(WildcardListener.class);

        assertThat(output).contains("the state type cannot be resolved");
    }

    @Test
    void idUsedTwiceIsReported(CapturedOutput output) {
        assertStartFails(SameId.class);

        assertThat(output).contains("has the id 'same', which another listener already uses.");
    }

    @Test
    void missingErrorHandlerIsReported(CapturedOutput output) {
        assertStartFails(NoHandler.class);

        assertThat(output).contains("names the error handler 'nobody', which is not a bean of type");
    }

    @Test
    void unresolvablePlaceholderIsReported(CapturedOutput output) {
        assertStartFails(BadPlaceholder.class);

        assertThat(output).contains("has topic = '${nowhere}', which cannot be resolved");
    }

    @Test
    void invalidAutoStartupIsReported(CapturedOutput output) {
        assertStartFails(BadAutoStartup.class);

        assertThat(output).contains("has autoStartup = 'perhaps'.");
    }

    /** Asserts the exception type, then starts an application to print the failure analysis. */
    private void assertStartFails(Class<?> bean) {
        runner.withUserConfiguration(bean)
                .run(context -> assertThat(
                                Stream.iterate(context.getStartupFailure(), Objects::nonNull, Throwable::getCause))
                        .hasAtLeastOneElementOfType(SyncConfigurationException.class));
        startAndExpectFailure(bean, null);
    }

    private static void startAndExpectFailure(
            Class<?> source, @Nullable ResourceLoader resources, String... arguments) {
        SpringApplication application = new SpringApplicationBuilder(App.class, source)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.data.redis.host=127.0.0.1",
                        "spring.data.redis.port=" + REDIS_PORT,
                        "spring.kafka.bootstrap-servers=" + KAFKA_ADDRESS)
                .bannerMode(Banner.Mode.OFF)
                .build();
        if (resources != null) {
            application.setResourceLoader(resources);
        }
        assertThat(catchThrowable(() -> application.run(arguments).close())).isNotNull();
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({
        PropertyPlaceholderAutoConfiguration.class,
        SyncAutoConfiguration.class,
        SyncListenerAutoConfiguration.class
    })
    static class App {}

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(DataRedisAutoConfiguration.class)
    static class Redis {}

    @Configuration(proxyBeanMethods = false)
    static class TwoFactories {

        @Bean
        LettuceConnectionFactory one() {
            return new LettuceConnectionFactory("127.0.0.1", REDIS_PORT);
        }

        @Bean
        LettuceConnectionFactory other() {
            return new LettuceConnectionFactory("127.0.0.1", REDIS_PORT);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({DataRedisAutoConfiguration.class, KafkaAutoConfiguration.class})
    static class Kafka {}

    @Configuration(proxyBeanMethods = false)
    @Import(Redis.class)
    static class TwoProducerFactories {

        @Bean
        KafkaAdmin admin() {
            return new KafkaAdmin(Map.of("bootstrap.servers", KAFKA_ADDRESS));
        }

        @Bean
        ProducerFactory<?, ?> one() {
            return new DefaultKafkaProducerFactory<>(Map.of("bootstrap.servers", KAFKA_ADDRESS));
        }

        @Bean
        ProducerFactory<?, ?> other() {
            return new DefaultKafkaProducerFactory<>(
                    Map.of("bootstrap.servers", KAFKA_ADDRESS, "security.protocol", "SSL"));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Import(Redis.class)
    static class OpaqueFactoryConfiguration {

        @Bean
        KafkaAdmin admin() {
            return new KafkaAdmin(Map.of("bootstrap.servers", KAFKA_ADDRESS));
        }

        @Bean
        OpaqueProducerFactory producers() {
            return new OpaqueProducerFactory();
        }
    }

    static final class OpaqueProducerFactory implements ProducerFactory<String, String> {

        @Override
        public Producer<String, String> createProducer() {
            throw new IllegalStateException("no producer should be created");
        }
    }

    @Component
    static class BadListenerTopic {

        @SyncListener(topic = "a topic")
        void listen(AppState state) {}
    }

    @SyncTopic("ümlaut")
    record Misnamed() {}

    @Component
    record BadAnnotation(DistributedSync<Misnamed> sync) {}

    @Component
    record NoTopic(DistributedSync<Room> sync) {}

    @Component
    static class ListenerWithoutTopic {

        @SyncListener
        void listen(Room state) {}
    }

    @Component
    record TwoTypes(DistributedSync<AppState> sync) {

        @SyncListener(topic = "app_state")
        void listen(Room room) {}
    }

    @Component
    static class TwoWays {

        TwoWays(SyncService service) {
            service.send(Topic.of("app_state", Room.class), new Room("not an AppState"));
        }

        @SyncListener
        void listen(AppState state) {}
    }

    @Component
    static class Returning {

        @SyncListener
        String listen(AppState state) {
            return state.note();
        }
    }

    @Component
    static class WithoutParameter {

        @SyncListener
        void listen() {}
    }

    @Component
    static class ExtraParameter {

        @SyncListener
        void listen(AppState state, String extra) {}
    }

    @Component
    static class WildcardListener {

        @SyncListener
        void listen(Versioned<?> state) {}
    }

    @Component
    static class SameId {

        @SyncListener(id = "same")
        void one(AppState state) {}

        @SyncListener(id = "same")
        void two(AppState state) {}
    }

    @Component
    static class NoHandler {

        @SyncListener(errorHandler = "nobody")
        void listen(AppState state) {}
    }

    @Component
    static class BadPlaceholder {

        @SyncListener(topic = "${nowhere}")
        void listen(AppState state) {}
    }

    @Component
    static class BadAutoStartup {

        @SyncListener(autoStartup = "perhaps")
        void listen(AppState state) {}
    }
}
