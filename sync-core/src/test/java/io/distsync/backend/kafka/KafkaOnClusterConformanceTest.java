package io.distsync.backend.kafka;

import static io.distsync.testsupport.prerequisite.Prerequisite.CONNECTION;
import static io.distsync.testsupport.prerequisite.Prerequisite.LOST_REPLY;
import static io.distsync.testsupport.prerequisite.Prerequisite.REFUSAL;
import static io.distsync.testsupport.prerequisite.Prerequisite.REWIND;
import static io.distsync.testsupport.prerequisite.Prerequisite.SILENCE;
import static io.distsync.testsupport.prerequisite.Prerequisite.TIME;
import static io.distsync.testsupport.prerequisite.Prerequisite.WALL_CLOCK;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.BackendFixture;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.SyncBackendConformance;
import io.distsync.backend.redis.RedisClusterFixture;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.prerequisite.Lacks;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** Runs the backend conformance suite on Kafka and a Redis Cluster of three masters, each with its own outboxes. */
@ServerTest
@FullBuildTest
@Lacks({TIME, WALL_CLOCK, CONNECTION, SILENCE, LOST_REPLY, REFUSAL, REWIND})
class KafkaOnClusterConformanceTest extends SyncBackendConformance {

    private static RedisCluster cluster;
    private static RedisClusterClient driver;
    private static EmbeddedKafka kafka;

    @BeforeAll
    static void start() {
        cluster = RedisCluster.start(3, Durability.ALWAYS);
        driver = RedisClusterClient.create(
                RedisURI.create("127.0.0.1", cluster.masters().get(0).port()));
        kafka = EmbeddedKafka.launch();
        cluster.assumeShardedChannels();
    }

    @AfterAll
    static void stop() {
        try {
            if (cluster.hasShardedChannels()) {
                awaitEmptyOutbox();
            }
        } finally {
            driver.shutdown();
            kafka.close();
            cluster.close();
        }
    }

    /** Asserts that every commit of the suite is eventually broadcast, if necessary by a new node. */
    private static void awaitEmptyOutbox() {
        SyncBackend last = connected(RedisSyncBackend.builder(driver, RedisURI.create("127.0.0.1", 0)));
        try {
            eventually()
                    .untilAsserted(() -> assertThat(cluster.masters())
                            .allSatisfy(master -> assertThat(outboxes(master)).isEmpty()));
        } finally {
            last.close();
        }
    }

    private static List<?> outboxes(RedisServer master) {
        return (List<?>) Objects.requireNonNull(master.call("KEYS", "outbox*"));
    }

    @Override
    protected BackendFixture fixture() {
        return new RedisClusterFixture(cluster, driver, KafkaOnClusterConformanceTest::connected);
    }

    private static SyncBackend connected(RedisSyncBackend.Builder store) {
        KafkaSyncBackend backend = KafkaSyncBackend.builder(
                        store, Map.of("bootstrap.servers", kafka.bootstrapServers()))
                .build();
        KafkaStore.awaitFeed(backend);
        return backend;
    }
}
