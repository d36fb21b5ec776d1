package io.distsync.boot.kafka;

import io.distsync.MapPage;
import io.distsync.SyncMap;
import io.distsync.Versioned;
import io.distsync.backend.Selection;
import io.distsync.boot.internal.kafka.ListenerRetries;
import io.distsync.version.Version;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * An adapter that turns the records of a {@code @KafkaListener} into the newest state of each changed key.
 *
 * <p>A record only names the key. The state is read from the store, so a late, duplicate or foreign record never yields
 * an outdated value, even after a restart or a rebalance. The handler receives the newest state at least once, and may
 * miss intermediate states. The adapter remembers its reads for at most 10,000 keys, and skips the records that these
 * reads have covered.
 *
 * <p>Only the headers of a record are used. Calls to the handler never overlap.
 *
 * @param <V> the type of the topic's values
 * @since 0.3.0
 */
public final class LatestStates<V> {

    private static final int REMEMBERED_KEYS = 10_000;

    private final SyncMap<V> map;
    private final BiConsumer<String, Versioned<V>> handler;
    private final ReentrantLock lock = new ReentrantLock();

    /** Guarded by the lock. The oldest delivery comes first. */
    private final Map<String, Delivery> deliveries = new LinkedHashMap<>();

    /** A successful call of the handler: the record that caused it, and the head at which the state was read. */
    private record Delivery(String kafkaTopic, int partition, long offset, Version head) {

        /** A repeated offset is not covered, because the listener or its transaction may have failed after the handler. */
        boolean covers(ConsumerRecord<?, ?> record, ChangedKey change) {
            return record.topic().equals(kafkaTopic)
                    && record.partition() == partition
                    && record.offset() > offset
                    && change.isPartOf(head);
        }
    }

    private LatestStates(SyncMap<V> map, BiConsumer<String, Versioned<V>> handler) {
        this.map = Objects.requireNonNull(map, "map");
        this.handler = Objects.requireNonNull(handler, "handler");
    }

    /**
     * Creates an adapter for one listener.
     *
     * @param map the topic to read; the caller closes it
     * @param handler receives the key, which is empty for a single state, and its state. The state of a deleted or
     *     expired key is not {@linkplain Versioned#present() present}.
     */
    public static <V> LatestStates<V> of(SyncMap<V> map, BiConsumer<String, Versioned<V>> handler) {
        return new LatestStates<>(map, handler);
    }

    /**
     * Reads the state of the record's key, and calls the handler on this thread. Records of other topics are ignored.
     * A failure of the read or of the handler propagates, so that the listener container can repeat the record. In Kafka
     * mode, the container of a {@code @KafkaListener} does so without a limit, unless it has an error handler or a transaction
     * manager.
     *
     * @throws IllegalArgumentException if a record of this topic lacks a header or has an unknown format
     */
    public void accept(ConsumerRecord<?, ?> record) {
        ChangedKey change = changeOf(record);
        if (change == null) {
            return;
        }
        ListenerRetries.setUnlimited(true);
        lock.lock();
        try {
            Delivery last = deliveries.get(change.key());
            if (last == null || !last.covers(record, change)) {
                deliver(change.key(), record);
            }
        } finally {
            lock.unlock();
        }
    }

    private @Nullable ChangedKey changeOf(ConsumerRecord<?, ?> record) {
        try {
            return ChangedKey.of(record, map.topic().name());
        } catch (IllegalArgumentException malformed) {
            ListenerRetries.setUnlimited(false); // The record would block its partition forever.
            throw malformed;
        }
    }

    private void deliver(String key, ConsumerRecord<?, ?> record) {
        deliveries.remove(key);
        MapPage<V> page = map.read(Selection.keys(key));
        handler.accept(
                key,
                page.entries().isEmpty()
                        ? absent(page.head())
                        : page.entries().get(0).versioned());
        deliveries.put(key, new Delivery(record.topic(), record.partition(), record.offset(), page.head()));
        if (deliveries.size() > REMEMBERED_KEYS) {
            deliveries.remove(deliveries.keySet().iterator().next());
        }
    }

    @SuppressWarnings("NullAway") // The value of an absent entry may be null.
    private Versioned<V> absent(Version head) {
        return new Versioned<>(map.topic().initial(), head, false);
    }
}
