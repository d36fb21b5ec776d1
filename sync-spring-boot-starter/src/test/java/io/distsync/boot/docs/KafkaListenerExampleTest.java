package io.distsync.boot.docs;

import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.docs.PriceListener.Price;
import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.kafka.autoconfigure.KafkaAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.kafka.annotation.KafkaListener;

/** Runs the listener of docs/modes/kafka.md on a real broker. */
@FullBuildTest
class KafkaListenerExampleTest {

    /** A listener whose handler fails more often than Spring Kafka repeats a record by default. */
    static class PriceIndex extends PriceListener {

        final Map<String, Price> prices = new ConcurrentHashMap<>();
        private final AtomicInteger attempts = new AtomicInteger();

        PriceIndex(SyncService service) {
            super(service);
        }

        @Override
        void handle(String key, Versioned<Price> state) {
            if (attempts.incrementAndGet() <= 11) {
                throw new IllegalStateException("the index is unavailable");
            }
            super.handle(key, state);
            prices.compute(key, (same, old) -> state.present() ? state.value() : null);
        }
    }

    /** A listener without the adapter, which keeps Spring Kafka's default. */
    static class BrokenListener {

        final List<Long> offsets = new CopyOnWriteArrayList<>();

        @KafkaListener(topics = "shop_x3A_stream_prices", groupId = "broken", properties = "auto.offset.reset=earliest")
        void on(ConsumerRecord<?, ?> record) {
            offsets.add(record.offset());
            throw new IllegalStateException("broken");
        }
    }

    @Test
    void listenerReceivesWritesAndDeletesDespiteAnOutage() {
        try (RedisServer redis = RedisServer.start(Durability.NONE);
                EmbeddedKafka kafka = EmbeddedKafka.launch()) {
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(
                            DataRedisAutoConfiguration.class,
                            KafkaAutoConfiguration.class,
                            SyncAutoConfiguration.class))
                    .withPropertyValues(
                            "sync.mode=kafka",
                            "sync.prefix=shop:",
                            "sync.timeout=30s",
                            "spring.kafka.consumer.fetch-max-wait=50ms",
                            "sync.kafka.topics=prices",
                            "spring.data.redis.host=127.0.0.1",
                            "spring.data.redis.port=" + redis.port(),
                            "spring.kafka.bootstrap-servers=" + kafka.bootstrapServers())
                    .withBean(PriceIndex.class)
                    .withBean(BrokenListener.class)
                    .run(context -> {
                        Map<String, Price> index = context.getBean(PriceIndex.class).prices;
                        SyncMap<Price> prices =
                                context.getBean(SyncService.class).map(Topic.of("prices", Price.class));

                        prices.put("tea", new Price(250));
                        eventually().until(() -> index.equals(Map.of("tea", new Price(250))));
                        prices.remove("tea");
                        eventually().until(index::isEmpty);

                        List<Long> offsets = context.getBean(BrokenListener.class).offsets;
                        eventually().until(() -> offsets.contains(1L));
                    });
        }
    }
}
