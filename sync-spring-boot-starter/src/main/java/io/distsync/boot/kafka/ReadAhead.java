package io.distsync.boot.kafka;

import io.distsync.Versioned;
import io.distsync.boot.internal.kafka.LastPoll;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The states for the next records of a poll, so that they share one round trip to the store. A read after a poll includes the changes
 * of all its records. Not thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // The identity of the records tells polls apart.
final class ReadAhead<V> {

    private static final int MAX_KEYS = 64;

    private final String topic;
    private final Map<String, Versioned<V>> states = new HashMap<>();
    private @Nullable ConsumerRecords<?, ?> poll;

    ReadAhead(String topic) {
        this.topic = topic;
    }

    /** Returns the key of the record, and those of the next records in its poll. */
    List<String> keysFrom(ConsumerRecord<?, ?> record, String key) {
        Set<String> keys = new LinkedHashSet<>(List.of(key));
        ConsumerRecords<?, ?> polled = LastPoll.records();
        if (polled != null) {
            Iterator<? extends ConsumerRecord<?, ?>> records = polled.records(
                            new TopicPartition(record.topic(), record.partition()))
                    .iterator();
            while (records.hasNext() && keys.size() < MAX_KEYS) {
                ConsumerRecord<?, ?> next = records.next();
                ChangedKey change = next.offset() > record.offset() ? ChangedKey.of(next, topic) : null;
                if (change != null) {
                    keys.add(change.key());
                }
            }
        }
        return List.copyOf(keys);
    }

    void keep(Map<String, Versioned<V>> read) {
        states.putAll(read);
        poll = LastPoll.records();
    }

    /** Removes and returns the state of the key, if it was read since the last poll of this thread. */
    @Nullable
    Versioned<V> take(String key) {
        return poll == LastPoll.records() ? states.remove(key) : null;
    }

    /** Must precede each read, or an older state could follow the newer one to the handler. */
    void clear() {
        states.clear();
        poll = null;
    }
}
