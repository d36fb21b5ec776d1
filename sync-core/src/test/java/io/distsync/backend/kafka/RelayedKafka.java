package io.distsync.backend.kafka;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.redis.RedisFixture;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.kafka.KafkaRelay;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;

/** A Redis, and a broker that requires a login and is reached through a relay. */
final class RelayedKafka implements AutoCloseable {

    private static final String LOGIN = "org.apache.kafka.common.security.plain.PlainLoginModule required"
            + " username=\"app\" password=\"secret\" user_app=\"secret\";";

    final KafkaRelay relay = new KafkaRelay();
    final RedisServer redis = RedisServer.start(Durability.NONE);
    private final RedisClient driver = RedisFixture.driver();
    private final EmbeddedKafka kafka;

    RelayedKafka(String... brokerSettings) {
        Stream<String> listener = Stream.of(
                "advertised.listeners=PLAINTEXT://" + relay.bootstrapServers(),
                "listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                "inter.broker.listener.name=PLAINTEXT",
                "sasl.enabled.mechanisms=PLAIN",
                "sasl.mechanism.inter.broker.protocol=PLAIN",
                "listener.name.plaintext.plain.sasl.jaas.config=" + LOGIN);
        kafka = EmbeddedKafka.launch(
                Stream.concat(listener, Stream.of(brokerSettings)).toArray(String[]::new));
        relay.forwardTo(kafka);
    }

    RedisSyncBackend.Builder store() {
        return RedisSyncBackend.builder(driver, RedisURI.create("127.0.0.1", redis.port()))
                .sweep(Duration.ofMillis(50));
    }

    /** Returns a backend that already reads from Kafka. */
    KafkaSyncBackend connect(RedisSyncBackend.Builder store, Map<String, ?> overrides) {
        Map<String, String> settings = Map.of(
                "bootstrap.servers",
                relay.bootstrapServers(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                LOGIN,
                "fetch.max.wait.ms",
                "100");
        KafkaSyncBackend backend = KafkaSyncBackend.builder(store, settings)
                .properties(overrides)
                .partitions(1)
                .build();
        KafkaStore.awaitFeed(backend);
        return backend;
    }

    /** Waits until Kafka has confirmed every commit. */
    void awaitEmptyOutbox() {
        eventually()
                .untilAsserted(() -> assertThat(redis.call("ZCARD", "outbox")).isEqualTo(0L));
    }

    @Override
    public void close() {
        relay.close();
        kafka.close();
        driver.shutdown();
        redis.close();
    }
}
