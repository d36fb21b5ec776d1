package io.distsync.release;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.Servers.Mode;
import io.distsync.backend.faults.Store;
import io.distsync.version.Version;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the release compatibility suite in Kafka mode. */
class KafkaReleaseTest extends ReleaseConformance {

    /** The name of the thread that reads from Kafka. */
    static final String FEED_THREAD = "distsync-kafka-feed";

    KafkaReleaseTest() {
        super(Mode.KAFKA);
    }

    @ParameterizedTest
    @ValueSource(strings = {"undeclared", Backends.DECLARED})
    void nodesReadRecordsOfEachOther(String topic) {
        awaitRecord(published, current, topic);
        awaitRecord(current, published, topic);
    }

    /**
     * Waits for a delivery on the Kafka feed thread. Delivery alone proves nothing, because a node that cannot read a
     * record falls back to the Redis log.
     */
    private static void awaitRecord(Node writer, Node reader, String topic) {
        reader.follow(topic, Version.ABSENT);
        eventually().until(() -> {
            writer.increment(topic, 1);
            return reader.deliveryThreads(topic).contains(FEED_THREAD);
        });
    }

    @Test
    void unsentCommitIsSentByOtherNode() {
        leaveToOtherNode(published, "unsent:1");
        leaveToOtherNode(current, "unsent:2");
    }

    private void leaveToOtherNode(Node writer, String topic) {
        long pid = writer.pid();
        writer.incrementUnsent(topic);
        processes.pause(pid); // otherwise the writer would send the commit itself
        try {
            assertThat(awaitRecords(servers, topic, 1)).hasSize(1);
        } finally {
            processes.resume(pid);
        }
    }

    @Test
    void recordsHaveTheHeadersOfThePublishedRelease() {
        published.increment("headers", 1);
        SentRecord older = awaitRecords(servers, "headers", 1).get(0);
        current.increment("headers", 1);
        List<SentRecord> both = awaitRecords(servers, "headers", 2);
        both.remove(older);
        SentRecord newer = both.get(0);
        assertThat(newer.partition()).isEqualTo(older.partition());
        assertThat(newer.headers()).containsKeys(older.headers().keySet().toArray(String[]::new));
        assertThat(newer.headers()).containsEntry("sync-format", older.headers().get("sync-format"));
    }

    record SentRecord(int partition, Map<String, String> headers) {

        static SentRecord of(ConsumerRecord<String, byte[]> record) {
            Map<String, String> headers = new TreeMap<>();
            record.headers()
                    .forEach(header -> headers.put(header.key(), new String(header.value(), StandardCharsets.UTF_8)));
            return new SentRecord(record.partition(), headers);
        }
    }

    /** Reads Kafka from the beginning until it has found the given number of records of a topic. */
    static List<SentRecord> awaitRecords(Store servers, String topic, int count) {
        Map<String, Object> config =
                Map.of("bootstrap.servers", servers.arguments().get(1));
        try (Consumer<String, byte[]> consumer =
                new KafkaConsumer<>(config, new StringDeserializer(), new ByteArrayDeserializer())) {
            List<TopicPartition> partitions = consumer.partitionsFor(Backends.SHARED).stream()
                    .map(partition -> new TopicPartition(Backends.SHARED, partition.partition()))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            List<SentRecord> found = new ArrayList<>();
            while (found.size() < count) { // bounded by the test timeout
                for (ConsumerRecord<String, byte[]> record : consumer.poll(Duration.ofSeconds(1))) {
                    if (record.key().equals(topic)) {
                        found.add(SentRecord.of(record));
                    }
                }
            }
            return found;
        }
    }
}
