package io.distsync.backend.kafka;

import static io.distsync.testsupport.wait.Waits.eventually;
import static java.util.function.UnaryOperator.identity;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.kafka.OutboxLoad.Counts;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tests the outbox under sustained load, with a quota, and in a small Redis. */
@ServerTest
@FullBuildTest
class KafkaOutboxLoadTest {

    private static final Logger log = LoggerFactory.getLogger(KafkaOutboxLoadTest.class);

    private static final String TEN_KB = "x".repeat(10_000);
    private static final List<String> TOPICS =
            IntStream.range(0, 8).mapToObj(i -> "topic-" + i).toList();

    @AutoClose
    private final OutboxLoad load = new OutboxLoad();

    @Test
    @DisplayName("F50: the interval of the sweep does not limit the rate of the outbox")
    void expiriesDrainAsFastAsTheBrokerAccepts() {
        load.addNode(redis -> redis.sweep(Duration.ofSeconds(5)), identity());

        for (int commit = 0; commit < 100; commit++) {
            putExpiring(load.map(0, TOPICS.get(0)), commit, 200).join();
        }

        load.awaitDrained();
        assertThat(load.count(TOPICS))
                .extracting(Counts::changes, Counts::missing)
                .containsExactly(40_000L, 0L);
    }

    @Test
    @DisplayName("F50: nodes that share a quota do not take over each other's commits")
    void quotaCausesNoDuplicates() throws Exception {
        load.setQuota(250_000);
        TOPICS.forEach(topic -> load.addNode());

        load.paced(600, Duration.ofMillis(2), this::putTenKb).join();
        load.paced(200, Duration.ofMillis(70), this::putTenKb).join();

        load.awaitDrained();
        Counts counts = load.count(TOPICS);
        log.info("With a quota: {}", counts);
        assertThat(counts).extracting(Counts::changes, Counts::missing).containsExactly(800L, 0L);
        assertThat(counts.records()).isLessThanOrEqualTo(960);
    }

    @Test
    @DisplayName("F50: another node sends the commits of a producer that receives no acknowledgements")
    void commitsOfASilencedProducerArrive() {
        Map<String, String> producer =
                Map.of("bootstrap.servers", load.store.bootstrapServers(), "client.id", "silenced");
        load.addNode(identity(), kafka -> kafka.producer(producer));
        load.addNode();
        load.store.proxy().holdRepliesTo("silenced");

        for (int i = 0; i < 100; i++) {
            load.map(0, TOPICS.get(0)).put("key", "value " + i);
        }

        load.awaitDrained();
        assertThat(load.count(TOPICS))
                .extracting(Counts::changes, Counts::missing)
                .containsExactly(100L, 0L);
        load.store.proxy().release();
    }

    @Test
    @DisplayName("F51: during an outage, the outbox leaves memory to the updates, warns first, and counts each loss")
    void outageDoesNotFillRedis() {
        load.store.redis().call("CONFIG", "SET", "maxmemory", "50mb");
        load.store.kafka().stop();
        // A producer that knows the topic would buffer some commits, and deliver them although they count as lost.
        SyncService node = load.startNode(identity(), identity());
        SyncMap<String> map = load.map(0, TOPICS.get(0));
        eventually().until(() -> broadcast(node).unreachableSince() != null);

        IntStream.range(0, 2_000).forEach(i -> map.put("key", TEN_KB + i));
        eventually()
                .untilAsserted(() -> assertThat(broadcast(node).problem()).contains("drops commits when it is full"));
        assertThat(load.lost()).isZero();
        IntStream.range(0, 4_000).forEach(i -> map.put("key", TEN_KB + i));
        for (int part = 0; part < 5; part++) { // The application's own data takes memory back from the outbox.
            long lost = eventually().until(load::lost, count -> count > 0);
            load.store.redis().call("SET", "own-" + part, "x".repeat(4_000_000));
            eventually().until(() -> load.lost() > lost);
        }
        map.put("key", TEN_KB);
        load.store.kafka().start();

        load.awaitDrained();
        Counts counts = load.count(TOPICS);
        assertThat(counts.changes()).isEqualTo(6_001);
        assertThat(counts.missing()).isEqualTo(load.lost()).isLessThan(5_000);
        eventually().until(() -> broadcast(node).isWell());
    }

    /** Each second has 1,500 expiries and 20 large writes. Twice a minute, a burst exceeds the quota for several seconds. */
    @Test
    @DisplayName("F29: every commit of eight nodes with expiries and a quota reaches Kafka")
    void soak() throws Exception {
        int seconds = Integer.getInteger("sync.test.outbox.seconds", 30);
        load.setQuota(2_000_000);
        TOPICS.forEach(topic -> load.addNode());

        CompletableFuture.allOf(
                        load.paced(
                                30 * seconds,
                                Duration.ofSeconds(1).dividedBy(30),
                                i -> putExpiring(load.map(i, TOPICS.get(i % 3)), i, 50)),
                        load.paced(20 * seconds, Duration.ofMillis(50), this::putTenKb),
                        load.paced(
                                seconds / 30,
                                Duration.ofSeconds(30),
                                burst -> load.paced(1_500, Duration.ofMillis(2), this::putTenKb)))
                .join();

        load.awaitDrained();
        Counts counts = load.count(TOPICS);
        log.info("After {} s: {}", seconds, counts);
        assertThat(counts.changes()).isCloseTo(3_020L * seconds + 1_500L * (seconds / 30), withinPercentage(1));
        assertThat(counts.missing()).isZero();
        assertThat(load.lost()).isZero();
        assertThat(counts.records()).isLessThanOrEqualTo(counts.changes() * 6 / 5);
    }

    /** A commit is never combined with another, so it has exactly one change. */
    private CompletableFuture<?> putTenKb(int number) {
        return load.map(number, TOPICS.get(number % TOPICS.size())).commitAsync(commit -> commit.put("large", TEN_KB));
    }

    private static CompletableFuture<?> putExpiring(SyncMap<String> map, int number, int entries) {
        return map.commitAsync(commit -> IntStream.range(0, entries)
                .forEach(i -> commit.put(number + "/" + i, "1", LeaseOptions.ttl(Duration.ofSeconds(1)))));
    }

    private static BackendInfo.Broadcast broadcast(SyncService node) {
        return Objects.requireNonNull(node.backend().info().broadcast());
    }
}
