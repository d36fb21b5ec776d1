package io.distsync.benchmarks;

import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * Verifies the states that reach a Kafka topic after this object is created. A separate process reads the records, so
 * that its allocations are not charged to the contender. Not thread-safe.
 */
final class BroadcastVerifier implements AutoCloseable {

    private static final Duration POLL = Duration.ofSeconds(1);

    private final String broker;
    private final TopicPartition partition;
    private final Consumer<String, String> consumer;
    private final long startOffset;

    /** @param topic an existing topic with one partition */
    BroadcastVerifier(String broker, String topic) {
        this.broker = broker;
        partition = new TopicPartition(topic, 0);
        consumer = consumer(broker, partition);
        startOffset = end(consumer, partition);
    }

    private static Consumer<String, String> consumer(String broker, TopicPartition partition) {
        Consumer<String, String> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", broker, "enable.auto.commit", false),
                new StringDeserializer(),
                new StringDeserializer());
        consumer.assign(List.of(partition));
        return consumer;
    }

    private static long end(Consumer<?, ?> consumer, TopicPartition partition) {
        return Objects.requireNonNull(consumer.endOffsets(List.of(partition)).get(partition));
    }

    /** Waits until the topic has received the given number of records. */
    void await(long states) {
        Checks.eventually(states + " states are broadcast", () -> end(consumer, partition) - startOffset >= states);
    }

    /** Fails the run unless the topic contains exactly the counters 1 to {@code states}. Duplicates are allowed. */
    void check(long states) {
        Peer.start(
                        BroadcastVerifier.class,
                        broker,
                        partition.topic(),
                        Long.toString(startOffset),
                        Long.toString(states))
                .close();
    }

    /** Arguments: broker, topic, start offset, expected number of states. */
    public static void main(String[] arguments) {
        TopicPartition partition = new TopicPartition(arguments[1], 0);
        long states = Long.parseLong(arguments[3]);
        BitSet counters = new BitSet();
        try (Consumer<String, String> consumer = consumer(arguments[0], partition)) {
            consumer.seek(partition, Long.parseLong(arguments[2]));
            for (long end = end(consumer, partition); consumer.position(partition) < end; ) {
                for (ConsumerRecord<String, String> each : consumer.poll(POLL)) {
                    counters.set(Math.toIntExact(SharedState.counter(each.value())));
                }
            }
        }
        Checks.requireEqual("first counter that is not broadcast", counters.nextClearBit(1), states + 1);
        Checks.requireEqual("counters that are broadcast", counters.cardinality(), states);
        System.out.println(Peer.DONE);
    }

    @Override
    public void close() {
        consumer.close();
    }
}
