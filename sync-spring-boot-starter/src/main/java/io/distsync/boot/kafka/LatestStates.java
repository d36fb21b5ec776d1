package io.distsync.boot.kafka;

import io.distsync.MapPage;
import io.distsync.SyncMap;
import io.distsync.Versioned;
import io.distsync.backend.Selection;
import io.distsync.boot.internal.kafka.ListenerRetries;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.log.LogEvent;
import io.distsync.version.Version;
import java.lang.ref.WeakReference;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An adapter that turns the records of a {@code @KafkaListener} into the newest state of each changed key.
 *
 * <p>A record only names the key. The state is read from the store, so a late, duplicate or foreign record never yields
 * an outdated value, even after a restart or a rebalance. The handler receives the newest state at least once, and may
 * miss intermediate states. The adapter remembers its reads for at most 10,000 keys, and skips the records that these
 * reads have covered.
 *
 * <p>Until the map is closed, the adapter also reads the head of the topic every two seconds. After a failover of the store,
 * it compares the remembered keys with the store, and calls the handler on a background thread for those that differ.
 *
 * <p>Only the headers of a record are used. Calls to the handler never overlap.
 *
 * @param <V> the type of the topic's values
 * @since 0.3.0
 */
public final class LatestStates<V> {

    private static final Logger log = LoggerFactory.getLogger(LatestStates.class);

    /** Runs each task two seconds later, on a thread that ends when it is idle. */
    private static final Executor LATER = CompletableFuture.delayedExecutor(
            2,
            TimeUnit.SECONDS,
            new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                Thread thread = new Thread(task, "distsync-latest-states");
                thread.setDaemon(true);
                return thread;
            }));

    private final SyncMap<V> map;
    private final BiConsumer<String, Versioned<V>> handler;
    private final Executor later;

    /** Guards the fields below. It is fair, so that records and corrections alternate. */
    private final ReentrantLock lock = new ReentrantLock(true);

    private final DeliveredVersions versions = new DeliveredVersions();
    private long corrections;
    private long failures;

    /** The oldest delivery comes first. */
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

    private LatestStates(SyncMap<V> map, BiConsumer<String, Versioned<V>> handler, Executor later) {
        this.later = later;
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
        return of(map, handler, LATER);
    }

    static <V> LatestStates<V> of(SyncMap<V> map, BiConsumer<String, Versioned<V>> handler, Executor later) {
        LatestStates<V> states = new LatestStates<>(map, handler, later);
        states.checkLater();
        return states;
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
        MapPage<V> page = read(Selection.keys(key));
        handler.accept(key, stateOf(page));
        versions.put(key, versionOf(page));
        deliveries.put(key, new Delivery(record.topic(), record.partition(), record.offset(), page.head()));
        if (deliveries.size() > DeliveredVersions.MAX_KEYS) {
            deliveries.remove(deliveries.keySet().iterator().next());
        }
    }

    /** The reference is weak, because an application may discard an adapter without closing its map. */
    private void checkLater() {
        WeakReference<LatestStates<V>> reference = new WeakReference<>(this);
        later.execute(() -> Optional.ofNullable(reference.get()).ifPresent(LatestStates::check));
    }

    private void check() {
        try {
            boolean more = true;
            while (more) {
                more = checkNextKey();
            }
        } catch (ServiceClosedException closed) {
            return;
        } catch (RuntimeException e) {
            log.debug("Failed to check the states of topic '{}'", map.topic().name(), e);
        }
        checkLater();
    }

    /** Returns whether another key may need a check now. */
    private boolean checkNextKey() {
        lock.lock();
        try {
            String key = versions.nextInDoubt();
            if (key == null) {
                return !versions.isEmpty()
                        && !advance(map.read(Selection.none()).head());
            }
            MapPage<V> page = read(Selection.keys(key));
            return versions.confirm(key, versionOf(page)) || correct(key, page);
        } finally {
            lock.unlock();
        }
    }

    private boolean correct(String key, MapPage<V> page) {
        if (corrections++ == 0) {
            LogEvent.LISTENER_STATES_CORRECTED
                    .on(log)
                    .log(
                            "The history of topic '{}' has changed, so LatestStates corrects the keys that it remembers. "
                                    + "If the store has lost older commits too, rebuild the derived data",
                            map.topic().name());
        }
        try {
            handler.accept(key, stateOf(page));
        } catch (RuntimeException e) {
            if (LogEvent.shouldLogOccurrence(++failures)) {
                LogEvent.LISTENER_CORRECTION_FAILED
                        .on(log)
                        .setCause(e)
                        .log(
                                "Failed to correct a state of topic '{}'; retrying",
                                map.topic().name());
            }
            return false;
        }
        versions.correct(key, versionOf(page));
        return true;
    }

    private MapPage<V> read(Selection selection) {
        MapPage<V> page = map.read(selection);
        advance(page.head());
        return page;
    }

    private boolean advance(Version head) {
        if (versions.advance(head)) {
            return true;
        }
        deliveries.clear();
        corrections = 0;
        failures = 0;
        return false;
    }

    private static Version versionOf(MapPage<?> page) {
        return page.entries().isEmpty()
                ? Version.ABSENT
                : page.entries().get(0).versioned().version();
    }

    @SuppressWarnings("NullAway") // The value of an absent entry may be null.
    private Versioned<V> stateOf(MapPage<V> page) {
        return page.entries().isEmpty()
                ? new Versioned<>(map.topic().initial(), page.head(), false)
                : page.entries().get(0).versioned();
    }
}
