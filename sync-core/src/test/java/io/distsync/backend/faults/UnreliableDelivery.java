package io.distsync.backend.faults;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.consumer.ConsumerInterceptor;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** A consumer interceptor that randomly reorders, duplicates, delays and drops records. */
public final class UnreliableDelivery implements ConsumerInterceptor<byte[], byte[]> {

    /* Threads. Only the polling thread creates and calls the interceptor. */

    private static final int MAX_DELAYED = 64;

    private final Random random = new Random();
    private final Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> held = new HashMap<>();

    @Override
    public ConsumerRecords<byte[], byte[]> onConsume(ConsumerRecords<byte[], byte[]> records) {
        Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> delivered = new HashMap<>();
        for (TopicPartition partition : records.partitions()) {
            List<ConsumerRecord<byte[], byte[]>> late = held.computeIfAbsent(partition, absent -> new ArrayList<>());
            List<ConsumerRecord<byte[], byte[]>> now = new ArrayList<>();
            for (ConsumerRecord<byte[], byte[]> record : records.records(partition)) {
                int roll = random.nextInt(20);
                if (roll > 0) {
                    now.add(record);
                }
                if (roll > 16 && late.size() < MAX_DELAYED) {
                    late.add(record);
                }
            }
            while (!late.isEmpty() && random.nextInt(3) > 0) {
                now.add(late.remove(random.nextInt(late.size())));
            }
            Collections.shuffle(now, random);
            delivered.put(partition, now);
        }
        return new ConsumerRecords<>(delivered, records.nextOffsets());
    }

    @Override
    public void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {}

    @Override
    public void configure(Map<String, ?> configs) {}

    @Override
    public void close() {}
}
