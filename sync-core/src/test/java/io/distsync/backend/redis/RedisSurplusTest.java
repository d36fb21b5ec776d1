package io.distsync.backend.redis;

import static io.distsync.backend.Answers.answer;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.kafka.UnavailableBroadcaster;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a log keeps beyond its retention. */
@ServerTest
@FullBuildTest
class RedisSurplusTest extends RedisTestCase {

    @AutoClose
    private RedisFixture store;

    @BeforeEach
    void createFixture() {
        store = new RedisFixture(server, driver);
    }

    @AfterEach
    void removeMemoryLimit() {
        server.call("CONFIG", "SET", "maxmemory", "0");
    }

    @Test
    @DisplayName("F62: all changes of an import arrive, and then leave the log without a write")
    void importArrives() {
        BulkWriter.assertImportArrives(store);
        assertThat(server.call("EXISTS", "keys:{#surplus}")).isEqualTo(0L);
        assertThat((List<?>) server.call("HMGET", "kv:{import}", "large", "surplus"))
                .containsOnlyNulls();
    }

    @Test
    @DisplayName("F62: small commits have a surplus only after a large one, also across epochs")
    void smallCommitsStayOnlyAfterALargeOne() {
        try (SyncBackend backend = store.open()) {
            BulkWriter writer = new BulkWriter(backend, "t").retaining(256, 0);
            Version head = writer.write(16, 64, 300, 256);
            assertThat(writer.logged()).isEqualTo(256);
            assertThat(server.call("EXISTS", "keys:{#surplus}")).isEqualTo(0L);

            writer.write(1, 128, 1_000, 256);
            for (int i = 0; i < 4; i++) {
                answer(backend.admin().orElseThrow().raiseEpoch(head.epoch() + 1));
                head = writer.write(3, 64, 300, 256);
            }
            assertThat(writer.logged()).isEqualTo(256 + 128 + 768);

            store.advance(Duration.ofSeconds(31));
            assertThat(writer.logged()).isEqualTo(256);
        }
    }

    @Test
    @DisplayName("F63: the topics share a fixed bound")
    void topicsShareTheBound() {
        BulkWriter.assertTopicsShareTheBound(store);
    }

    @Test
    @DisplayName("F63: the slots of a primary share the bound")
    void slotsShareTheBound() {
        try (RedisCluster cluster = RedisCluster.start(1, Durability.NONE)) {
            cluster.assumeShardedChannels();
            try (RedisClusterClient client =
                            RedisClusterClient.create(cluster.masters().get(0).uri());
                    SyncBackend backend = new RedisClusterFixture(
                                    cluster,
                                    client,
                                    builder -> builder.rewriteScripts(RedisSurplusTest::frozen)
                                            .build())
                            .open()) {
                List<BulkWriter> writers = IntStream.range(0, 4)
                        .mapToObj(i -> new BulkWriter(backend, "t" + i).retaining(256, 0))
                        .toList();

                writers.forEach(writer -> writer.write(50, 128, 8_000, 128));

                eventually()
                        .untilAsserted(() -> assertThat(writers.stream()
                                        .mapToLong(writer -> (writer.logged() - 256) * 8_000)
                                        .sum())
                                .isBetween(32L << 20, 128L << 20));
            }
        }
    }

    @Test
    @DisplayName("F63: a longer retention keeps the former surplus")
    void longerRetentionKeepsTheSurplus() {
        BulkWriter.assertLongerRetentionKeepsTheSurplus(store);
    }

    @Test
    @DisplayName("F63: a burst of expiries leaves the log without a write")
    void expiriesLeaveWithoutAWrite() {
        try (SyncBackend backend = store.open()) {
            BulkWriter writer = new BulkWriter(backend, "t");
            for (int i = 0; i < 60; i++) {
                writer.commit(Collections.nCopies(
                        200,
                        new Mutation.PutSequential("", Payload.ofInteger(1), LeaseRule.fixed(Duration.ofHours(1)))));
            }
            store.advance(Duration.ofHours(1));
            assertThat(writer.logged()).isEqualTo(13_000);

            store.advance(Duration.ofSeconds(31));

            assertThat(writer.logged()).isBetween(1_000L, 1_100L);
        }
    }

    @Test
    @DisplayName("F63: the writes after an expiry do not fill the server")
    void surplusYieldsBeforeTheServerIsFull() {
        server.call("CONFIG", "SET", "maxmemory", "60mb");
        try (SyncBackend backend = frozenBackend(true).withoutSweeps().build()) {
            BulkWriter writer = afterAnExpiry(backend);

            writer.write(4_000, 2, 10_000, 100);

            assertThat(writer.logged()).isBetween(1_200L, 2_000L);
        }
    }

    @ParameterizedTest(name = "INFO in scripts: {0}")
    @ValueSource(booleans = {true, false})
    @DisplayName("F63: a full server gets the surplus back without a write")
    void fullServerIsTrimmed(boolean hasInfo) {
        try (SyncBackend backend = frozenBackend(hasInfo).build()) {
            BulkWriter writer = afterAnExpiry(backend);
            writer.write(1_000, 4, 10_000, 100);
            assertThat(writer.logged()).isEqualTo(4_002);

            server.call("CONFIG", "SET", "maxmemory", "30mb");

            eventually().untilAsserted(() -> assertThat(writer.logged()).isBetween(1_000L, 1_300L));
            assertThat(server.call("SET", "other", "client")).isEqualTo("OK");
        }
    }

    @Test
    @DisplayName("F63: a deleted topic returns its share, and a foreign index only prevents the surplus")
    void indexSurvivesDamage() {
        try (SyncBackend backend = store.open()) {
            new BulkWriter(backend, "lost").write(8, 250, 300, 250);
            assertThat(server.call("EXISTS", "keys:{#surplus}")).isEqualTo(1L);
            store.loseState("lost");
            store.advance(Duration.ofSeconds(31));
            assertThat(server.call("SETNX", "keys:{#surplus}", "foreign")).isEqualTo(1L);

            BulkWriter writer = new BulkWriter(backend, "t");
            writer.write(8, 250, 300, 250);

            assertThat(writer.logged()).isEqualTo(1_000);
        }
    }

    @Test
    @DisplayName("F63: unsent commits move from the surplus to the outbox, which keeps its half of the free memory")
    void outboxKeepsItsShare() {
        server.call("CONFIG", "SET", "maxmemory", "60mb");
        try (RedisSyncBackend backend =
                frozenBackend(true).broadcaster(new UnavailableBroadcaster()).build()) {
            BulkWriter writer = new BulkWriter(backend, "t").retaining(256, 0);
            writer.write(160, 128, 900, 128);
            assertThat(writer.logged()).isGreaterThan(2_000);

            server.call("HSET", "kv:{t}", "large", "1:1 ");
            server.call("ZADD", "keys:{#surplus}", "1", "t");

            eventually().untilAsserted(() -> assertThat(writer.logged()).isEqualTo(256));
            assertThat(server.call("ZCARD", "outbox:saved")).isEqualTo(158L);
            assertThat(backend.outbox().lost()).isZero();
        }
    }

    private static BulkWriter afterAnExpiry(SyncBackend backend) {
        BulkWriter writer = new BulkWriter(backend, "t");
        writer.commit(List.of(Mutation.add("seat", 1, LeaseRule.fixed(Duration.ofHours(1)))));
        server.call("ZADD", "lease:{t}", "1", "seat");
        assertThat(answer(backend.read("t", Selection.keys("seat"))).entries()).isEmpty();
        return writer;
    }

    /** The scripts of the fixture start with a deletion, after which Redis ignores its memory limit. */
    private static RedisSyncBackend.Builder frozenBackend(boolean hasInfo) {
        return RedisSyncBackend.builder(driver, RedisURI.create("127.0.0.1", server.port()))
                .sweep(Duration.ofMillis(50))
                .rewriteScripts(script -> frozen(hasInfo ? script : script.replace("'INFO'", "'UNKNOWN'")));
    }

    private static String frozen(String script) {
        return script.replace("redis.call('TIME')", "{'1700000000', '0'}");
    }
}
