package io.distsync.boot.internal.kafka;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.health.SyncHealthAutoConfiguration;
import io.distsync.boot.internal.health.SyncHealthIndicator;
import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.kafka.autoconfigure.KafkaAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Gives one Kafka client of an application its own {@code bootstrap-servers}. */
@ServerTest
@FullBuildTest
@TestInstance(Lifecycle.PER_CLASS)
class KafkaClientAddressesTest {

    @AutoClose
    private final RedisServer redis = RedisServer.start(Durability.NONE);

    @AutoClose
    private final EmbeddedKafka kafka = EmbeddedKafka.launch();

    @ParameterizedTest
    @ValueSource(strings = {"producer", "consumer", "admin"})
    void healthNamesAnUnreachableClientUntilItConnects(String client) {
        try (FaultProxy route = FaultProxy.to(kafka.port())) {
            route.refuse(true);
            String address = "127.0.0.1:" + route.port();
            Map<String, String> own = Map.of(client, address);
            String usual = kafka.bootstrapServers();
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(
                            DataRedisAutoConfiguration.class,
                            KafkaAutoConfiguration.class,
                            SyncAutoConfiguration.class,
                            SyncHealthAutoConfiguration.class))
                    .withPropertyValues(
                            "sync.mode=kafka",
                            "spring.data.redis.host=127.0.0.1",
                            "spring.data.redis.port=" + redis.port(),
                            "spring.kafka.bootstrap-servers=" + own.getOrDefault("admin", usual),
                            "spring.kafka.producer.bootstrap-servers=" + own.getOrDefault("producer", usual),
                            "spring.kafka.consumer.bootstrap-servers=" + own.getOrDefault("consumer", usual))
                    .run(context -> {
                        SyncHealthIndicator indicator = context.getBean(SyncHealthIndicator.class);
                        eventually().untilAsserted(() -> {
                            Health health = indicator.health();
                            assertThat(health.getStatus()).isEqualTo(SyncHealthIndicator.DEGRADED);
                            assertThat(health.getDetails().get("broadcast"))
                                    .asString()
                                    .contains("the " + client, address, "cannot connect");
                        });

                        route.refuse(false);

                        eventually().until(() -> indicator.health().getStatus().equals(Status.UP));
                    });
        }
    }
}
