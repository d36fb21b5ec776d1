package io.distsync.boot.docs;

import static org.awaitility.Awaitility.await;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.kafka.autoconfigure.KafkaAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Runs the listener of docs/modes/kafka.md on a real broker. */
@FullBuildTest
class KafkaListenerExampleTest {

    record Price(int cents) {}

    /** An index whose first update fails. */
    static class PriceIndex {

        final Map<String, Price> prices = new ConcurrentHashMap<>();
        private final AtomicBoolean available = new AtomicBoolean();

        void update(String key, Versioned<Price> state) {
            if (!available.getAndSet(true)) {
                throw new IllegalStateException("the index is unavailable");
            }
            prices.compute(key, (same, old) -> state.present() ? state.value() : null);
        }
    }

    @Test
    void listenerReceivesWritesAndDeletesDespiteAFailure() {
        try (RedisServer redis = RedisServer.start(Durability.NONE);
                EmbeddedKafka kafka = EmbeddedKafka.launch()) {
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(
                            DataRedisAutoConfiguration.class,
                            KafkaAutoConfiguration.class,
                            SyncAutoConfiguration.class))
                    .withPropertyValues(
                            "sync.mode=kafka",
                            "sync.timeout=30s",
                            "sync.kafka.topics=prices",
                            "spring.data.redis.host=127.0.0.1",
                            "spring.data.redis.port=" + redis.port(),
                            "spring.kafka.bootstrap-servers=" + kafka.bootstrapServers())
                    .withBean(PriceIndex.class)
                    .withBean(PriceListener.class)
                    .run(context -> {
                        Map<String, Price> index = context.getBean(PriceIndex.class).prices;
                        SyncMap<Price> prices =
                                context.getBean(SyncService.class).map(Topic.of("prices", Price.class));

                        prices.put("tea", new Price(250));
                        await().atMost(Duration.ofMinutes(1)).until(() -> index.equals(Map.of("tea", new Price(250))));
                        prices.remove("tea");
                        await().atMost(Duration.ofMinutes(1)).until(index::isEmpty);
                    });
        }
    }
}
