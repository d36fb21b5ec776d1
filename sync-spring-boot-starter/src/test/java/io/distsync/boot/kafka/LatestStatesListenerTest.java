package io.distsync.boot.kafka;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.health.SyncHealthAutoConfiguration;
import io.distsync.boot.internal.health.SyncHealthIndicator;
import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.kafka.autoconfigure.KafkaAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.listener.MessageListenerContainer;
import org.springframework.kafka.support.serializer.ErrorHandlingDeserializer;
import org.springframework.kafka.support.serializer.JacksonJsonDeserializer;

/** Runs the adapter in listener containers on a real broker. It shares its Kafka topic with another topic. */
@ServerTest
@FullBuildTest
@TestInstance(Lifecycle.PER_CLASS)
class LatestStatesListenerTest {

    private static final String CONSUMER = "spring.kafka.consumer.";
    private static final Topic<Price> PRICES = Topic.of("prices", Price.class);

    @AutoClose
    private final RedisServer redis = RedisServer.start(Durability.NONE);

    @AutoClose
    private final EmbeddedKafka kafka = EmbeddedKafka.launch();

    record Price(int cents) {}

    static class Index {

        final Map<String, Integer> cents = new ConcurrentHashMap<>();
        final Queue<Runnable> failures = new ConcurrentLinkedQueue<>();
        final List<Long> acceptedOffsets = new CopyOnWriteArrayList<>();
        private final LatestStates<Price> prices;

        Index(SyncService sync) {
            prices = LatestStates.of(sync.map(PRICES), this::update);
        }

        private void update(String key, Versioned<Price> state) {
            Runnable failure = failures.poll();
            if (failure != null) {
                failure.run();
            }
            cents.compute(key, (same, old) -> state.present() ? state.value().cents() : null);
        }

        @KafkaListener(
                topics = "${sync.prefix}stream_shared",
                groupId = "${sync.prefix}",
                properties = "auto.offset.reset=earliest")
        void on(ConsumerRecord<String, Price> record) {
            prices.accept(record);
            acceptedOffsets.add(record.offset());
        }
    }

    private ApplicationContextRunner runner() {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        DataRedisAutoConfiguration.class,
                        KafkaAutoConfiguration.class,
                        SyncAutoConfiguration.class,
                        SyncHealthAutoConfiguration.class))
                .withPropertyValues(
                        "sync.mode=kafka",
                        "sync.timeout=30s",
                        "sync.kafka.partitions=1",
                        "sync.kafka.start-timeout=1m",
                        "sync.prefix=" + UUID.randomUUID(),
                        CONSUMER + "fetch-max-wait=50ms",
                        "spring.data.redis.host=127.0.0.1",
                        "spring.data.redis.port=" + redis.port(),
                        "spring.kafka.bootstrap-servers=" + kafka.bootstrapServers())
                .withBean(Index.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @DisplayName("F52: a JSON deserializer that refuses each record hides no write")
    void jsonDeserializer(boolean errorHandling) {
        String json = JacksonJsonDeserializer.class.getName();
        runner().withPropertyValues(
                        CONSUMER + "value-deserializer="
                                + (errorHandling ? ErrorHandlingDeserializer.class.getName() : json),
                        CONSUMER + "properties." + ErrorHandlingDeserializer.VALUE_DESERIALIZER_CLASS + "=" + json)
                .run(this::assertEveryWriteArrives);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @DisplayName("F52: the deserializers of a hand-written factory hide no write")
    void deserializerInstances(boolean errorHandling) {
        ConcurrentKafkaListenerContainerFactory<Long, Long> factory = new ConcurrentKafkaListenerContainerFactory<>();
        factory.setConsumerFactory(new DefaultKafkaConsumerFactory<>(
                Map.of("bootstrap.servers", kafka.bootstrapServers(), "fetch.max.wait.ms", 50),
                errorHandling ? new ErrorHandlingDeserializer<>(new LongDeserializer()) : new LongDeserializer(),
                errorHandling ? new ErrorHandlingDeserializer<>(new LongDeserializer()) : new LongDeserializer()));
        runner().withBean("kafkaListenerContainerFactory", ConcurrentKafkaListenerContainerFactory.class, () -> factory)
                .run(this::assertEveryWriteArrives);
    }

    private void assertEveryWriteArrives(ApplicationContext context) {
        SyncService sync = context.getBean(SyncService.class);
        SyncMap<Price> prices = sync.map(PRICES);
        sync.send(Topic.of("other", String.class), "another topic");
        IntStream.range(0, 200).forEach(i -> prices.put("key-" + i, new Price(i)));
        Index index = context.getBean(Index.class);
        eventually().untilAsserted(() -> assertThat(index.cents).hasSize(200).containsEntry("key-199", 199));

        prices.remove("key-0");

        eventually().untilAsserted(() -> assertThat(index.cents).hasSize(199));
    }

    @Test
    void recordsOfAPollShareTheirReads() {
        runner().withPropertyValues("spring.kafka.listener.auto-startup=false", "sync.kafka.broker-wait=20s")
                .run(context -> {
                    SyncMap<Price> prices = context.getBean(SyncService.class).map(PRICES);
                    for (int commit = 0; commit < 20; commit++) {
                        IntStream numbers = IntStream.range(100 * commit, 100 * commit + 100);
                        prices.commit(puts -> numbers.forEach(i -> puts.put("key-" + i, new Price(i))));
                    }
                    prices.remove("key-1");
                    redis.call("CONFIG", "RESETSTAT");

                    context.getBean(KafkaListenerEndpointRegistry.class)
                            .getListenerContainers()
                            .forEach(MessageListenerContainer::start);

                    Index index = context.getBean(Index.class);
                    eventually().until(() -> index.acceptedOffsets.contains(2_000L));
                    Matcher scripts = Pattern.compile("cmdstat_evalsha:calls=(\\d+)")
                            .matcher(String.valueOf(redis.call("INFO", "commandstats")));
                    assertThat(scripts.find()).isTrue();
                    assertThat(Integer.parseInt(scripts.group(1))).isLessThan(1_000);
                    assertThat(index.cents)
                            .hasSize(1_999)
                            .containsEntry("key-1999", 1_999)
                            .doesNotContainKey("key-1");
                });
    }

    @Test
    @DisplayName("F52: the container repeats a record whatever the handler throws")
    void everyFailureIsRepeated() {
        runner().withPropertyValues("sync.kafka.broker-wait=20s").run(context -> {
            Index index = context.getBean(Index.class);
            SyncMap<Price> prices = context.getBean(SyncService.class).map(PRICES);
            List<Runnable> failures = List.of(
                    () -> {
                        throw new ClassCastException("fatal for Spring Kafka");
                    },
                    () -> {
                        throw new IllegalStateException(new NoSuchMethodException("a fatal cause"));
                    },
                    () -> {
                        throw new NoClassDefFoundError("stops a container");
                    });

            for (int i = 0; i < failures.size(); i++) {
                long offset = i;
                index.failures.add(failures.get(i));
                prices.put("key-" + i, new Price(i));
                eventually()
                        .untilAsserted(() -> assertThat(index.acceptedOffsets).contains(offset));
            }

            assertThat(index.failures).isEmpty();
            assertThat(index.cents).hasSize(3);
        });
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    @DisplayName("F52: the shutdown logs a key whose record the application's error handler has skipped")
    void skippedKeyIsLoggedAtShutdown(CapturedOutput output) {
        CompletableFuture<Void> skipped = new CompletableFuture<>();
        runner().withBean(
                        DefaultErrorHandler.class,
                        () -> new DefaultErrorHandler((record, failure) -> skipped.complete(null)))
                .run(context -> {
                    context.getBean(Index.class).failures.addAll(Collections.nCopies(1_000, () -> {
                        throw new IllegalStateException("the index is down");
                    }));
                    context.getBean(SyncService.class).map(PRICES).put("tea", new Price(250));
                    assertThat(skipped).succeedsWithin(BOUND);
                });

        assertThat(output).contains("1 undelivered keys of topic 'prices', among them [tea]");
    }

    @Test
    @DisplayName("F52: a key that cannot be decoded degrades the health, and stops no other key")
    void undecodableKeyIsReported() {
        runner().run(context -> {
            SyncService sync = context.getBean(SyncService.class);
            SyncHealthIndicator indicator = context.getBean(SyncHealthIndicator.class);
            Index index = context.getBean(Index.class);
            try (SyncService other = SyncService.using(sync.backend())) {
                other.map(Topic.of(PRICES.name(), String.class)).put("broken", "no price");
            }
            sync.map(PRICES).put("tea", new Price(250));

            eventually().untilAsserted(() -> assertThat(index.cents).isEqualTo(Map.of("tea", 250)));
            eventually()
                    .untilAsserted(
                            () -> assertThat(indicator.health().getDetails().get("latestStates"))
                                    .asString()
                                    .contains("DEGRADED", "prices", "broken", "UndecodableStateException"));
            assertThat(indicator.health().getStatus()).isEqualTo(SyncHealthIndicator.DEGRADED);

            sync.map(PRICES).put("broken", new Price(1));

            eventually().untilAsserted(() -> assertThat(index.cents).containsEntry("broken", 1));
            eventually().until(() -> indicator.health().getStatus().equals(Status.UP));
        });
    }
}
