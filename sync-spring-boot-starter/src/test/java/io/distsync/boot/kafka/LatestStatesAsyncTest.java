package io.distsync.boot.kafka;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.health.SyncHealthAutoConfiguration;
import io.distsync.boot.internal.health.SyncHealthIndicator;
import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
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
import org.springframework.kafka.annotation.KafkaHandler;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.messaging.handler.annotation.Payload;
import org.springframework.util.backoff.FixedBackOff;
import reactor.core.publisher.Mono;

/** Runs the adapter in listeners that return a future. */
@ServerTest
@FullBuildTest
@TestInstance(Lifecycle.PER_CLASS)
@ExtendWith(OutputCaptureExtension.class)
class LatestStatesAsyncTest {

    private static final String KAFKA_TOPIC = "${sync.prefix}stream_shared";
    private static final Topic<Integer> PRICES = Topic.of("prices", Integer.class);
    private static final String SKIPS = "Kafka listener 'index' misses records";

    @AutoClose
    private final RedisServer redis = RedisServer.start(Durability.NONE);

    @AutoClose
    private final EmbeddedKafka kafka = EmbeddedKafka.launch();

    abstract static class Index {

        final Set<String> keys = ConcurrentHashMap.newKeySet();
        final AtomicInteger failures = new AtomicInteger();
        volatile boolean failsInHandler;
        volatile boolean failsBeforeAccept;
        private final LatestStates<Integer> prices;

        Index(SyncService sync) {
            prices = LatestStates.of(sync.map(PRICES), (key, state) -> {
                failIf(failsInHandler);
                keys.add(key);
            });
        }

        CompletableFuture<Void> acceptLater(List<? extends ConsumerRecord<?, ?>> records) {
            return CompletableFuture.runAsync(() -> {
                failIf(failsBeforeAccept);
                records.forEach(prices::accept);
            });
        }

        private void failIf(boolean down) {
            if (down) {
                failures.incrementAndGet();
                throw new IllegalStateException("the index is down");
            }
        }
    }

    static class WithFuture extends Index {

        WithFuture(SyncService sync) {
            super(sync);
        }

        @KafkaListener(id = "index", idIsGroup = false, topics = KAFKA_TOPIC)
        CompletableFuture<Void> on(ConsumerRecord<?, ?> record) {
            return acceptLater(List.of(record));
        }
    }

    static class WithStage extends Index {

        WithStage(SyncService sync) {
            super(sync);
        }

        @KafkaListener(id = "index", idIsGroup = false, topics = KAFKA_TOPIC)
        CompletionStage<Void> on(ConsumerRecord<?, ?> record) {
            return acceptLater(List.of(record));
        }
    }

    @KafkaListener(id = "index", idIsGroup = false, topics = KAFKA_TOPIC)
    static class WithMono extends Index {

        WithMono(SyncService sync) {
            super(sync);
        }

        @KafkaHandler
        Mono<Void> on(@Payload String value, ConsumerRecord<?, ?> record) {
            return Mono.fromFuture(() -> acceptLater(List.of(record)));
        }
    }

    static class WithBatches extends Index {

        WithBatches(SyncService sync) {
            super(sync);
        }

        @KafkaListener(id = "index", idIsGroup = false, topics = KAFKA_TOPIC, batch = "true")
        CompletableFuture<Void> on(List<ConsumerRecord<String, String>> records) {
            return acceptLater(records);
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {WithFuture.class, WithStage.class, WithMono.class, WithBatches.class})
    @DisplayName("F52: every key arrives after the handler has failed in a future")
    void handlerFails(Class<? extends Index> listener) {
        runner(listener).run(context -> {
            context.getBean(Index.class).failsInHandler = true;
            assertEveryKeyArrivesAfterTheFailure(context);
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {WithFuture.class, WithMono.class, WithBatches.class})
    @DisplayName("F52: every key arrives after a future has failed before the adapter")
    void futureFailsBeforeAccept(Class<? extends Index> listener) {
        runner(listener).run(context -> {
            context.getBean(Index.class).failsBeforeAccept = true;
            assertEveryKeyArrivesAfterTheFailure(context);
        });
    }

    @Test
    void listenerThatItsOwnErrorHandlerStallsIsNamedOnce(CapturedOutput output) {
        runner(WithFuture.class)
                .withBean(DefaultErrorHandler.class, () -> new DefaultErrorHandler(new FixedBackOff(100)))
                .run(context -> {
                    context.getBean(Index.class).failsInHandler = true;
                    assertEveryKeyArrivesAfterTheFailure(context);
                });

        assertThat(output).containsOnlyOnce(SKIPS);
    }

    @ParameterizedTest
    @ValueSource(classes = {WithFuture.class, WithMono.class, WithBatches.class})
    void listenerWhoseFuturesSucceedIsNotReported(Class<? extends Index> listener, CapturedOutput output) {
        runner(listener).run(context -> {
            write(context, 0, 20);
            eventually()
                    .failFast(() -> assertThat(details(context)).isNull())
                    .untilAsserted(
                            () -> assertThat(context.getBean(Index.class).keys).hasSize(20));
        });

        assertThat(output).doesNotContain(SKIPS);
    }

    private static void assertEveryKeyArrivesAfterTheFailure(ApplicationContext context) {
        Index index = context.getBean(Index.class);
        write(context, 0, 10);
        eventually().until(() -> index.failures.get() > 0);
        if (index.failsInHandler) {
            eventually()
                    .untilAsserted(() -> assertThat(details(context)).asString().contains("DEGRADED", "prices"));
        }

        index.failsInHandler = false;
        index.failsBeforeAccept = false;
        eventually().untilAsserted(() -> assertThat(index.keys).hasSize(10));
        write(context, 10, 20);

        eventually().untilAsserted(() -> assertThat(index.keys).hasSize(20));
        SyncHealthIndicator indicator = context.getBean(SyncHealthIndicator.class);
        eventually().until(() -> indicator.health().getStatus().equals(Status.UP));
    }

    private static @Nullable Object details(ApplicationContext context) {
        return context.getBean(SyncHealthIndicator.class).health().getDetails().get("latestStates");
    }

    private static void write(ApplicationContext context, int from, int to) {
        SyncMap<Integer> prices = context.getBean(SyncService.class).map(PRICES);
        prices.commit(puts -> IntStream.range(from, to).forEach(i -> puts.put("key-" + i, i)));
    }

    private ApplicationContextRunner runner(Class<? extends Index> listener) {
        String prefix = UUID.randomUUID().toString();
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
                        "sync.prefix=" + prefix,
                        "spring.kafka.consumer.group-id=" + prefix,
                        "spring.kafka.consumer.auto-offset-reset=earliest",
                        "spring.kafka.consumer.fetch-max-wait=50ms",
                        "spring.kafka.listener.poll-timeout=200ms",
                        "spring.data.redis.host=127.0.0.1",
                        "spring.data.redis.port=" + redis.port(),
                        "spring.kafka.bootstrap-servers=" + kafka.bootstrapServers())
                .withBean(listener);
    }
}
