package io.distsync.release;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.TopicOptions;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.backend.faults.Processes;
import io.distsync.backend.faults.Release;
import io.distsync.internal.backend.VersionEncoding;
import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.kafka.KafkaBroker;
import io.distsync.testsupport.kafka.KafkaProcess;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that one release sends the commits that stopped nodes of another have left in the outbox. Some commits are still in their
 * log. Others have been trimmed, and exist only as the saved copies that release 0.3.0 added.
 */
@ServerTest
@TestInstance(Lifecycle.PER_CLASS)
@FullBuildTest
class KafkaOutboxReleaseTest {

    private static final int COMMITS = 5;
    private static final int CHANGES_PER_COMMIT = Limits.MAX_MUTATIONS / 2;
    private static final TopicOptions SHORT_LOG =
            TopicOptions.defaults().withRetention(Retention.changes(Limits.MAX_MUTATIONS));

    @AutoClose
    private final KafkaBroker kafka = EmbeddedKafka.launch();

    static List<Succession> sinceKeptCommits() {
        return Succession.since("0.4.0");
    }

    @Test
    void unsentCommitsOfStoppedNodesReachKafka() {
        assertUnsentCommitsReachKafka(new Release("0.3.0"), Release.current());
    }

    @Test
    void commitThatAKilledSenderHasKeptReachesKafka() {
        assertKeptCommitReachesKafka(Release.previous(), Release.current());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("sinceKeptCommits")
    void outboxOfALaterReleaseReachesKafka(Succession releases) {
        assertUnsentCommitsReachKafka(releases.writer(), releases.reader());
        assertKeptCommitReachesKafka(releases.writer(), releases.reader());
    }

    private void assertUnsentCommitsReachKafka(Release writer, Release sender) {
        String ofKilled = "killed:" + writer + ":" + sender;
        String ofClosed = "closed:" + writer + ":" + sender;
        try (RedisServer redis = RedisServer.start(Durability.NONE);
                FaultProxy noBroker = FaultProxy.to(redis.port());
                Processes processes = new Processes()) {
            noBroker.refuse(true); // The proxy closes each connection, so its target does not matter.
            String port = String.valueOf(redis.port());
            List<String> withoutKafka = List.of(port, "127.0.0.1:" + noBroker.port());
            Node killed = NodeProcess.launch(processes, writer, withoutKafka);
            Node closed = NodeProcess.launch(processes, writer, withoutKafka);
            commitBeyondTheLog(killed, ofKilled);
            processes.kill(killed.pid());
            commitBeyondTheLog(closed, ofClosed);
            closed.closeBackend();
            for (String topic : List.of(ofKilled, ofClosed)) {
                assertThat(commitsIn(redis, "shop:outbox")).anyMatch(commit -> commit.endsWith(topic));
                assertThat(commitsIn(redis, "shop:outbox:saved")).anyMatch(commit -> commit.endsWith(topic));
            }
            assertThat(unsent(redis)).hasSize(2 * COMMITS);

            Node successor = NodeProcess.launch(processes, sender, List.of(port, kafka.bootstrapServers()));

            eventually().untilAsserted(() -> assertThat(unsent(redis)).isEmpty());
            assertEveryChangeIsInKafka(ofKilled);
            assertEveryChangeIsInKafka(ofClosed);
            assertThat(redis.call("EXISTS", "shop:outbox:records")).isEqualTo(0L);
            assertThat(successor.unreadable()).isEmpty();
        }
    }

    @Test
    void runningNodesShareABacklog() {
        String topic = "shared";
        try (RedisServer redis = RedisServer.start(Durability.NONE);
                Processes processes = new Processes()) {
            List<String> servers = List.of(String.valueOf(redis.port()), kafka.bootstrapServers());
            List<Node> nodes = Stream.of(Release.previous(), Release.current())
                    .map(release -> NodeProcess.connect(processes, release, servers))
                    .toList();
            kafka.stop();
            try {
                Version head = Version.ABSENT;
                for (int request = 1; request <= COMMITS * CHANGES_PER_COMMIT; request++) {
                    head = nodes.get(request % 2).commit(topic, request, head, 1, SHORT_LOG);
                }
            } finally {
                kafka.start();
            }

            eventually().untilAsserted(() -> assertThat(unsent(redis)).isEmpty());
            assertEveryChangeIsInKafka(topic);
            assertThat(redis.call("EXISTS", "shop:outbox:records")).isEqualTo(0L);
        }
    }

    /** Since release 0.4.0, a sender that waits for Kafka keeps its commit by moving the score into the future. */
    private void assertKeptCommitReachesKafka(Release keeper, Release sender) {
        String topic = "kept:" + keeper + ":" + sender;
        try (RedisServer redis = RedisServer.start(Durability.NONE);
                Processes processes = new Processes()) {
            String port = String.valueOf(redis.port());
            try (KafkaProcess hanging = KafkaProcess.launch()) {
                Node killed = NodeProcess.launch(processes, keeper, List.of(port, hanging.bootstrapServers()));
                eventually().untilAsserted(() -> killed.head("probe"));
                killed.increment(topic, 1);
                eventually().untilAsserted(() -> assertThat(unsent(redis)).isEmpty());
                hanging.pause();
                killed.increment(topic, 1);
                eventually("the sender keeps its commit").until(() -> hasFutureScore(redis));
                processes.kill(killed.pid());
            }

            Node successor = NodeProcess.launch(processes, sender, List.of(port, kafka.bootstrapServers()));

            eventually().untilAsserted(() -> assertThat(unsent(redis)).isEmpty());
            assertChangesAreInKafka(topic, LongStream.of(2));
            assertThat(successor.unreadable()).isEmpty();
        }
    }

    private static boolean hasFutureScore(RedisServer redis) {
        List<?> scored =
                (List<?>) Objects.requireNonNull(redis.call("ZRANGE", "shop:outbox", "-1", "-1", "WITHSCORES"));
        return Double.parseDouble(String.valueOf(scored.get(1))) > System.currentTimeMillis();
    }

    /** Each change increments a total, so its value equals its revision. */
    private static void commitBeyondTheLog(Node node, String topic) {
        eventually().untilAsserted(() -> node.head("probe"));
        Version head = Version.ABSENT;
        for (int request = 1; request <= COMMITS; request++) {
            head = node.commit(topic, request, head, CHANGES_PER_COMMIT, SHORT_LOG);
        }
    }

    private static List<String> unsent(RedisServer redis) {
        return Stream.of("shop:outbox", "shop:outbox:saved")
                .flatMap(key -> commitsIn(redis, key).stream())
                .toList();
    }

    private static List<String> commitsIn(RedisServer redis, String key) {
        List<?> members = (List<?>) Objects.requireNonNull(redis.call("ZRANGE", key, "0", "-1"));
        return members.stream().map(String::valueOf).toList();
    }

    private void assertEveryChangeIsInKafka(String topic) {
        assertChangesAreInKafka(topic, LongStream.rangeClosed(1, (long) COMMITS * CHANGES_PER_COMMIT));
    }

    /** Records may be repeated or out of order, so this sorts them by their revision. */
    private void assertChangesAreInKafka(String topic, LongStream revisions) {
        List<String> totals = revisions.mapToObj(String::valueOf).toList();
        Map<String, Object> config = Map.of("bootstrap.servers", kafka.bootstrapServers(), "fetch.max.wait.ms", 20);
        try (Consumer<String, String> consumer =
                new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            List<TopicPartition> partitions = consumer.partitionsFor(Backends.SHARED).stream()
                    .map(partition -> new TopicPartition(Backends.SHARED, partition.partition()))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            SortedMap<Long, String> values = new TreeMap<>();
            eventually().pollInSameThread().untilAsserted(() -> {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
                    if (record.key().equals(topic)) {
                        values.put(revisionOf(record), record.value());
                    }
                }
                assertThat(List.copyOf(values.values())).as(topic).isEqualTo(totals);
            });
        }
    }

    private static long revisionOf(ConsumerRecord<String, String> record) {
        byte[] version = record.headers().lastHeader("sync-version").value();
        return VersionEncoding.parse(version).revision();
    }
}
