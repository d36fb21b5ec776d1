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
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.h2.Driver;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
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
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.listener.RecordInterceptor;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.backoff.FixedBackOff;

/** A transactional listener fails before it reaches the adapter, because its database is down. */
@ServerTest
@FullBuildTest
@TestInstance(Lifecycle.PER_CLASS)
class LatestStatesTransactionTest {

    private static final Topic<Integer> STOCK = Topic.of("stock", Integer.class);
    private static final int KEYS = 20;
    private static final int ATTEMPTS_OF_SPRING = 10;

    @AutoClose
    private final RedisServer redis = RedisServer.start(Durability.NONE);

    @AutoClose
    private final EmbeddedKafka kafka = EmbeddedKafka.launch();

    private Database database;

    static class Database extends SimpleDriverDataSource {

        final Set<String> keys = ConcurrentHashMap.newKeySet();
        final Set<String> keysInTransactions = ConcurrentHashMap.newKeySet();
        final AtomicInteger refusals = new AtomicInteger();
        volatile @Nullable RuntimeException failure = new IllegalStateException("the database is down");

        Database() {
            super(new Driver(), "jdbc:h2:mem:");
        }

        @Override
        public Connection getConnection() throws SQLException {
            RuntimeException current = failure;
            if (current != null) {
                refusals.incrementAndGet();
                throw current;
            }
            return super.getConnection();
        }

        void write(String key) {
            assertThat(failure).isNull();
            keys.add(key);
            if (TransactionSynchronizationManager.isActualTransactionActive()) {
                keysInTransactions.add(key);
            }
        }
    }

    @EnableTransactionManagement
    static class Application {

        final AtomicInteger intercepted = new AtomicInteger();

        @Bean
        DataSourceTransactionManager transactionManager(Database database) {
            return new DataSourceTransactionManager(database);
        }

        @Bean
        LatestStates<Integer> states(SyncService sync, Database database) {
            return LatestStates.of(sync.map(STOCK), (key, state) -> database.write(key));
        }

        @Bean
        RecordInterceptor<Object, Object> interceptor() {
            return (record, consumer) -> {
                intercepted.incrementAndGet();
                return record;
            };
        }
    }

    static class RecordListener {

        private final LatestStates<Integer> states;

        RecordListener(LatestStates<Integer> states) {
            this.states = states;
        }

        @Transactional
        @KafkaListener(topics = "${sync.prefix}stream_shared", groupId = "${sync.prefix}")
        void on(ConsumerRecord<?, ?> record) {
            states.accept(record);
        }
    }

    static class BatchListener {

        private final LatestStates<Integer> states;

        BatchListener(LatestStates<Integer> states) {
            this.states = states;
        }

        @Transactional
        @KafkaListener(topics = "${sync.prefix}stream_shared", groupId = "${sync.prefix}", batch = "true")
        void on(List<ConsumerRecord<?, ?>> records) {
            records.forEach(states::accept);
        }
    }

    @BeforeEach
    void createDatabase() {
        database = new Database();
    }

    @ParameterizedTest
    @ValueSource(classes = {RecordListener.class, BatchListener.class})
    @DisplayName("F52: the container repeats a first record that fails before the adapter")
    void firstRecordIsRepeated(Class<?> listener) {
        runner(listener).run(context -> {
            putKeys(context);
            eventually().until(() -> database.refusals.get() >= ATTEMPTS_OF_SPRING);
            Health duringTheOutage = health(context);

            database.failure = null;
            context.getBean(SyncService.class).map(STOCK).put("last", 0);

            eventually().until(() -> database.keysInTransactions.contains("last"));
            assertThat(database.keysInTransactions).hasSize(KEYS + 1);
            assertThat(duringTheOutage.getDetails().get("latestStates"))
                    .asString()
                    .contains("DEGRADED", "key-0");
            eventually().until(() -> health(context).getStatus().equals(Status.UP));
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {RecordListener.class, BatchListener.class})
    @DisplayName("F52: keys that the application's error handler skips before the adapter are reported and delivered")
    void errorHandlerHidesNoKey(Class<?> listener) {
        AtomicInteger skipped = new AtomicInteger();
        runner(listener)
                .withBean(
                        DefaultErrorHandler.class,
                        () -> new DefaultErrorHandler(
                                (record, failure) -> skipped.incrementAndGet(), new FixedBackOff(0, 0)))
                .run(context -> {
                    putKeys(context);
                    eventually().until(() -> skipped.get() >= KEYS);

                    assertAllKeysAreReportedAndDelivered(context);
                });
    }

    @Test
    @DisplayName("F52: keys whose failure Spring Kafka never repeats are reported and delivered")
    void fatalFailureHidesNoKey() {
        database.failure = new ClassCastException("fatal for Spring Kafka");
        runner(RecordListener.class).run(context -> {
            putKeys(context);
            context.getBean(SyncService.class).map(STOCK).put("key-0", 1);
            eventually().until(() -> database.refusals.get() > KEYS);

            assertAllKeysAreReportedAndDelivered(context);
        });
    }

    @Test
    void listenerOfAnAdapterAlsoRepeatsTheRecordsOfOtherTopics() {
        database.failure = null;
        runner(RecordListener.class).run(context -> {
            SyncService sync = context.getBean(SyncService.class);
            putKeys(context);
            eventually().until(() -> database.keys.size() == KEYS);

            database.failure = new IllegalStateException("the database is down");
            sync.send(Topic.of("other", String.class), "repeated");
            sync.map(STOCK).put("next", 0);

            eventually().until(() -> database.refusals.get() >= ATTEMPTS_OF_SPRING + 2);
            assertThat(health(context).getDetails())
                    .as("the next record has not been tried")
                    .doesNotContainKey("latestStates");
            assertThat(context.getBean(Application.class).intercepted).hasValueGreaterThan(KEYS + ATTEMPTS_OF_SPRING);
        });
    }

    private void assertAllKeysAreReportedAndDelivered(ApplicationContext context) {
        assertThat(health(context).getDetails().get("latestStates")).asString().contains("failedKeys=" + KEYS);
        database.failure = null;
        eventually().until(() -> health(context).getStatus().equals(Status.UP));
        assertThat(database.keys).hasSize(KEYS);
    }

    private static void putKeys(ApplicationContext context) {
        SyncMap<Integer> stock = context.getBean(SyncService.class).map(STOCK);
        stock.commit(puts -> IntStream.range(0, KEYS).forEach(i -> puts.put("key-" + i, i)));
    }

    private static Health health(ApplicationContext context) {
        return context.getBean(SyncHealthIndicator.class).health();
    }

    private ApplicationContextRunner runner(Class<?> listener) {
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
                        "sync.kafka.broker-wait=20s",
                        "sync.prefix=" + UUID.randomUUID(),
                        "spring.kafka.consumer.fetch-max-wait=50ms",
                        "spring.kafka.consumer.auto-offset-reset=earliest",
                        "spring.data.redis.host=127.0.0.1",
                        "spring.data.redis.port=" + redis.port(),
                        "spring.kafka.bootstrap-servers=" + kafka.bootstrapServers())
                .withBean(Database.class, () -> database)
                .withUserConfiguration(Application.class, listener);
    }
}
