package io.distsync.boot.internal.kafka;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.kafka.KafkaSyncBackend;
import io.distsync.boot.autoconfigure.AppState;
import io.distsync.boot.autoconfigure.Containers;
import io.distsync.boot.autoconfigure.LibraryThreads;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.internal.redis.DerivedRedisClient;
import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.kafka.KafkaBroker;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.kafka.autoconfigure.KafkaAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.boot.testcontainers.service.connection.ServiceConnectionAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.kafka.KafkaContainer;

/** Tests Kafka mode with {@code @ServiceConnection}. */
@ServerTest
@FullBuildTest
class KafkaContainerTest {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    ServiceConnectionAutoConfiguration.class,
                    DataRedisAutoConfiguration.class,
                    KafkaAutoConfiguration.class,
                    SyncAutoConfiguration.class))
            .withPropertyValues("sync.mode=kafka", "sync.heartbeat=200ms");

    @AfterEach
    void awaitLibraryShutdown() {
        LibraryThreads.awaitNone();
    }

    @Test
    void usesServiceConnectionsOfStandIns() {
        try (RedisServer server = RedisServer.start(Durability.NONE);
                KafkaBroker broker = EmbeddedKafka.launch();
                GenericContainer<?> redis = Containers.standIn(server);
                KafkaContainer kafka = Containers.standIn(broker)) {
            assertConnectsTo(redis, kafka);
        }
    }

    /** Skipped if Docker or the images are unavailable. */
    @Test
    void usesServiceConnectionsOfContainers() {
        Containers.assumeDocker();
        try (GenericContainer<?> redis = Containers.redis();
                KafkaContainer kafka = Containers.kafka()) {
            Containers.start(redis);
            Containers.start(kafka);
            assertConnectsTo(redis, kafka);
        }
    }

    private void assertConnectsTo(GenericContainer<?> redis, KafkaContainer kafka) {
        runner.withBean(ContainerConfiguration.class, () -> new ContainerConfiguration(redis, kafka))
                .run(context -> {
                    KafkaSyncBackend backend = context.getBean(KafkaSyncBackend.class);
                    assertThat(context.getBean(DerivedRedisClient.class).uri().getPort())
                            .isEqualTo(redis.getMappedPort(Containers.REDIS));
                    assertThat(context.getBean(DerivedKafkaSettings.class).producer())
                            .containsEntry("bootstrap.servers", List.of(kafka.getBootstrapServers()));
                    context.getBean(SyncService.class).optimisticUpdate(AppState.class, AppState::increment);
                    eventually().until(() -> {
                        BackendInfo.Broadcast broadcast =
                                Objects.requireNonNull(backend.info().broadcast());
                        return broadcast.isWell() && broadcast.pending() == 0;
                    });
                });
    }

    @Configuration(proxyBeanMethods = false)
    static class ContainerConfiguration {

        private final GenericContainer<?> redis;
        private final KafkaContainer kafka;

        ContainerConfiguration(GenericContainer<?> redis, KafkaContainer kafka) {
            this.redis = redis;
            this.kafka = kafka;
        }

        @Bean
        @ServiceConnection("redis")
        GenericContainer<?> redis() {
            return redis;
        }

        @Bean
        @ServiceConnection
        KafkaContainer kafka() {
            return kafka;
        }
    }
}
