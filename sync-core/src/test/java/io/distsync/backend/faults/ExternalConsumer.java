package io.distsync.backend.faults;

import io.distsync.backend.Change;
import io.distsync.backend.Payload;
import io.distsync.version.Version;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * An external consumer that reads Kafka topics from the beginning. It relies only on the documented format: topic and
 * version identify a record, and both are text.
 */
final class ExternalConsumer {

    private static final Duration POLL = Duration.ofSeconds(1);

    /**
     * The records in Kafka.
     *
     * @param records the contents by topic and version
     * @param duplicates the number of records that repeat a topic and version
     * @param contradictions the number of duplicates with different contents
     */
    record Records(Map<String, Map<String, String>> records, int duplicates, int contradictions) {

        String of(String topic, Change change) {
            return records.getOrDefault(topic, Map.of()).getOrDefault(version(change.version()), "missing");
        }
    }

    private ExternalConsumer() {}

    /** Reads up to the current end offsets. */
    static Records readAll(String bootstrapServers, List<String> kafkaTopics) {
        Map<String, Object> config = Map.of("bootstrap.servers", bootstrapServers);
        try (Consumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            List<TopicPartition> partitions = kafkaTopics.stream()
                    .flatMap(topic -> consumer.partitionsFor(topic).stream())
                    .map(partition -> new TopicPartition(partition.topic(), partition.partition()))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            Map<String, Map<String, String>> records = new HashMap<>();
            int duplicates = 0;
            int contradictions = 0;
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
                    String topic = new String(record.key(), StandardCharsets.UTF_8);
                    String before = records.computeIfAbsent(topic, absent -> new HashMap<>())
                            .put(header(record, "sync-version"), content(record));
                    duplicates += before == null ? 0 : 1;
                    contradictions += before == null || before.equals(content(record)) ? 0 : 1;
                }
            }
            return new Records(records, duplicates, contradictions);
        }
    }

    /** Returns the content that the record of a change must have. */
    static String content(Change change) {
        Payload payload = change.payload();
        return String.join(
                "|",
                change.key(),
                "%016x".formatted(change.previousLink()),
                version(change.previous()),
                change.cause().name(),
                change.request().toString(),
                change.index() + "/" + change.count(),
                payload == null ? "nothing" : new String(payload.bytes(), StandardCharsets.UTF_8));
    }

    private static String content(ConsumerRecord<byte[], byte[]> record) {
        return String.join(
                "|",
                header(record, "sync-key"),
                header(record, "sync-previous-link"),
                header(record, "sync-previous"),
                header(record, "sync-cause"),
                header(record, "sync-request"),
                header(record, "sync-place"),
                record.value() == null ? "nothing" : new String(record.value(), StandardCharsets.UTF_8));
    }

    private static String version(Version version) {
        return "%d-%d-%016x".formatted(version.epoch(), version.revision(), version.link());
    }

    private static String header(ConsumerRecord<byte[], byte[]> record, String name) {
        Header header = record.headers().lastHeader(name);
        return header == null ? "no " + name : new String(header.value(), StandardCharsets.UTF_8);
    }
}
