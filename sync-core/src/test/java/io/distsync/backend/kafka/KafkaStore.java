package io.distsync.backend.kafka;

import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.Shared;
import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.FeedState;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.backend.redis.RedisFixture;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.version.Version;
import io.lettuce.core.RedisClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A real Redis and a real Kafka, shared by the tests of one class or one JVM. */
final class KafkaStore implements AutoCloseable {

    /** The instance for tests that neither stop nor configure the servers. */
    static final Shared<KafkaStore> SHARED = new Shared<>(() -> new KafkaStore(Durability.NONE));

    private static final String PROBE_TOPIC = "anything";

    /** Shortens the default of 500 ms, which every consumer would wait for on close. */
    private static final int FETCH_WAIT_MILLIS = 50;

    private final RedisServer redis;
    private final RedisClient driver = RedisFixture.driver();
    private final FaultProxy proxy = FaultProxy.to(1);
    private final EmbeddedKafka kafka =
            EmbeddedKafka.launch("advertised.listeners=PLAINTEXT://127.0.0.1:" + proxy.port());

    KafkaStore(Durability durability) {
        redis = RedisServer.start(durability);
        proxy.retarget(kafka.port());
    }

    RedisServer redis() {
        return redis;
    }

    EmbeddedKafka kafka() {
        return kafka;
    }

    FaultProxy proxy() {
        return proxy;
    }

    /** Returns the address of the proxy that all Kafka clients use. */
    String bootstrapServers() {
        return "127.0.0.1:" + proxy.port();
    }

    RedisClient driver() {
        return driver;
    }

    /** Returns a fixture whose clients already read from Kafka. Otherwise the tests would exercise only Redis. */
    RedisFixture fixture() {
        return new KafkaFixture(redis, driver, this::connected, proxy);
    }

    /** Returns a builder for a backend that uses this broker. */
    KafkaSyncBackend.Builder on(RedisSyncBackend.Builder store) {
        return KafkaSyncBackend.builder(store, Map.of("bootstrap.servers", bootstrapServers()))
                .consumer(Map.of("bootstrap.servers", bootstrapServers(), "fetch.max.wait.ms", FETCH_WAIT_MILLIS))
                .partitions(1);
    }

    private KafkaSyncBackend connected(RedisSyncBackend.Builder store) {
        KafkaSyncBackend backend = on(store).build();
        awaitFeed(backend);
        return backend;
    }

    /**
     * Waits until the backend reads the shared Kafka topic. The subscription stays open, so the backend keeps reading.
     */
    static void awaitFeed(KafkaSyncBackend backend) {
        Subscription unused = backend.follow(PROBE_TOPIC, Version.ABSENT, Scope.log(), new NoOpListener());
        eventually()
                .until(() -> backend.broadcaster().brings(PROBE_TOPIC)
                        && backend.broadcaster().isAble());
    }

    /** Returns the number of commits that the backend received through Kafka. */
    static long delivered(KafkaSyncBackend backend) {
        return Objects.requireNonNull(backend.broadcaster().feed()).delivered();
    }

    @Override
    public void close() {
        List<AutoCloseable> all = new ArrayList<>(List.of(kafka, proxy, driver::shutdown, redis));
        for (AutoCloseable each : all) {
            try {
                each.close();
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        }
    }

    private static final class NoOpListener implements ChangeListener {

        @Override
        public void onSnapshot(Page page) {}

        @Override
        public void onChanges(List<Change> changes) {}

        @Override
        public void onReset(Version from, Version to) {}

        @Override
        public void onState(FeedState state) {}
    }
}
