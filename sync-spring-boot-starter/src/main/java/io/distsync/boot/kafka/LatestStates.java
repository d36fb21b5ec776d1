package io.distsync.boot.kafka;

import io.distsync.MapPage;
import io.distsync.SyncMap;
import io.distsync.Versioned;
import io.distsync.backend.History;
import io.distsync.backend.Selection;
import io.distsync.boot.internal.kafka.AdapterStatus;
import io.distsync.boot.internal.kafka.ListenerRetries;
import io.distsync.error.ServiceClosedException;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.context.ServiceContext;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import io.distsync.internal.service.RecipeMap;
import io.distsync.version.Version;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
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
 * it compares the remembered keys with the store, and calls the handler on a background thread for those that differ. That thread
 * also retries the keys that the handler has refused or that cannot be decoded. In Kafka mode, this includes the keys of
 * records whose listener has failed outside the adapter, and each such key degrades the health.
 *
 * <p>Only the headers of a record are used, so the deserializers of the application do not matter. Calls to the handler never overlap.
 *
 * @param <V> the type of the topic's values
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
    private final @Nullable ClassLoader classLoader = Thread.currentThread().getContextClassLoader();
    private final AdapterStatus status;

    /** The context of the map's service, or {@code null} if the application has implemented the map. */
    private final @Nullable ServiceContext context;

    /** Guards the fields below. It is fair, so that records and corrections alternate. */
    private final ReentrantLock lock = new ReentrantLock(true);

    private final DeliveredVersions versions = new DeliveredVersions();
    private final ReadAhead<V> ahead;
    private boolean historyChanged;
    private long failures;

    /** The oldest delivery comes first. */
    private final Map<String, Delivery> deliveries = new LinkedHashMap<>();

    /** A successful call of the handler: the record that caused it, and the version of the state. */
    private record Delivery(String kafkaTopic, int partition, long offset, Version state) {

        /** A repeated offset is not covered, because the listener or its transaction may have failed after the handler. */
        boolean covers(ConsumerRecord<?, ?> record, ChangedKey change) {
            return record.topic().equals(kafkaTopic)
                    && record.partition() == partition
                    && record.offset() > offset
                    && change.isPartOf(state);
        }
    }

    private LatestStates(SyncMap<V> map, BiConsumer<String, Versioned<V>> handler, Executor later) {
        this.later = later;
        this.map = Objects.requireNonNull(map, "map");
        this.handler = Objects.requireNonNull(handler, "handler");
        this.context = map instanceof RecipeMap<V> own ? own.context() : null;
        this.ahead = new ReadAhead<>(map.topic().name());
        this.status = new AdapterStatus(
                map.topic().name(), context == null ? null : context.backend(), this::onListenerFailure);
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
        states.status.open();
        states.checkLater();
        return states;
    }

    /**
     * Reads the state of the record's key, and calls the handler on this thread. Records of other topics are ignored.
     * A failure of the read or of the handler propagates, so that the listener container can repeat the record. In Kafka
     * mode, the container of a {@code @KafkaListener} does so without a limit, unless it has an error handler or a transaction
     * manager. A failure that containers do not repeat, such as a {@link ClassCastException} or an {@link Error}, is suppressed
     * in an {@link IllegalStateException}. A state that cannot be decoded is only reported, so that it stops no other key.
     * Until the first record reaches this method, other listeners of the same Kafka topic also repeat their failed records
     * without a limit.
     *
     * @throws IllegalArgumentException if a record of this topic lacks a header or has an unknown format
     */
    public void accept(ConsumerRecord<?, ?> record) {
        ChangedKey change = ChangedKey.of(record, map.topic().name());
        if (change == null) {
            return;
        }
        status.called();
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

    /** The record may not have arrived, or its transaction may have undone the delivery. */
    private boolean onListenerFailure(ConsumerRecord<?, ?> record, Throwable failure) {
        ChangedKey change = ChangedKey.of(record, map.topic().name());
        if (change == null) {
            return false;
        }
        lock.lock();
        try {
            if (!status.hasFailed(change.key())) { // The adapter's own report is more exact.
                fail(change.key(), failure);
            }
            return true;
        } finally {
            lock.unlock();
        }
    }

    private void deliver(String key, ConsumerRecord<?, ?> record) {
        deliveries.remove(key);
        Versioned<V> state = readFor(record, key);
        if (state == null) {
            return;
        }
        Throwable failure = callHandler(key, state);
        if (failure != null) {
            throw ListenerRetries.repeatable(failure);
        }
        versions.put(key, versionOf(state));
        deliveries.put(key, new Delivery(record.topic(), record.partition(), record.offset(), state.version()));
        if (deliveries.size() > DeliveredVersions.MAX_KEYS) {
            deliveries.remove(deliveries.keySet().iterator().next());
        }
    }

    /** Returns {@code null} if the state cannot be decoded. */
    private @Nullable Versioned<V> readFor(ConsumerRecord<?, ?> record, String key) {
        Versioned<V> known = ahead.take(key);
        if (known != null) {
            return known;
        }
        try {
            ahead.keep(readStates(ahead.keysFrom(record, key)));
            return ahead.take(key);
        } catch (UndecodableStateException | IllegalArgumentException e) { // The cause may be a later record.
            return readOrReport(key);
        }
    }

    /** Returns the failure of the handler, or {@code null}. */
    private @Nullable Throwable callHandler(String key, Versioned<V> state) {
        try {
            handler.accept(key, state);
            status.delivered(key);
            return null;
        } catch (Throwable e) {
            fail(key, e);
            return e;
        }
    }

    /** Leaves the key to the next record or check, and returns whether the failure is new. */
    private boolean fail(String key, Throwable failure) {
        deliveries.remove(key);
        versions.remove(key);
        return status.failed(key, failure);
    }

    /** The reference is weak, because an application may discard an adapter without closing its map. */
    private void checkLater() {
        WeakReference<LatestStates<V>> reference = new WeakReference<>(this);
        later.execute(() -> Optional.ofNullable(reference.get()).ifPresent(LatestStates::check));
    }

    private void check() {
        ClassLoader shared = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(classLoader);
        try {
            boolean more = true;
            while (more) {
                more = checkNextKey();
            }
        } catch (ServiceClosedException closed) {
            status.close();
            return;
        } catch (RuntimeException | Error e) {
            log.debug("Failed to check the states of topic '{}'", map.topic().name(), e);
        } finally {
            Thread.currentThread().setContextClassLoader(shared);
        }
        checkLater();
    }

    /** Returns whether another key may need a check now. Failed keys come last, so that they cannot block a correction. */
    private boolean checkNextKey() {
        lock.lock();
        try {
            if (versions.nextInDoubt() == null && !versions.isEmpty()) {
                var unused = read(Selection.none());
                versions.doubtIfUnverified();
                historyChanged &= versions.nextInDoubt() != null;
            }
            String doubted = versions.nextInDoubt();
            String key = doubted == null ? status.nextFailedKey() : doubted;
            Versioned<V> state = key == null ? null : readOrReport(key);
            if (key == null || state == null) {
                return doubted != null;
            }
            return versions.confirm(key, versionOf(state)) || correct(key, state);
        } finally {
            lock.unlock();
        }
    }

    private boolean correct(String key, Versioned<V> state) {
        if (historyChanged) {
            historyChanged = false;
            LogEvent.LISTENER_STATES_CORRECTED
                    .on(log)
                    .log(
                            "The history of topic '{}' has changed, so LatestStates corrects the keys that it remembers. "
                                    + "If the store has lost older commits too, rebuild the derived data",
                            map.topic().name());
        }
        Throwable failure = callHandler(key, state);
        if (failure == null) {
            versions.correct(key, versionOf(state));
        } else if (LogEvent.shouldLogOccurrence(++failures)) {
            LogEvent.LISTENER_CORRECTION_FAILED
                    .on(log)
                    .setCause(failure)
                    .log(
                            "Failed to deliver key '{}' of topic '{}'; retrying",
                            Text.quote(key),
                            map.topic().name());
        }
        return failure == null;
    }

    /** Returns {@code null} if the state cannot be decoded. */
    private @Nullable Versioned<V> readOrReport(String key) {
        try {
            return readStates(List.of(key)).get(key);
        } catch (UndecodableStateException e) {
            if (fail(key, e)) {
                LogEvent.LISTENER_STATE_UNDECODABLE
                        .on(log)
                        .log(
                                "LatestStates cannot decode key '{}' of topic '{}', and continues with the other keys: {}",
                                Text.quote(key),
                                map.topic().name(),
                                e.getMessage());
            }
            return null;
        }
    }

    /** Reads the log after the previous head in the same round trip. */
    private MapPage<V> read(Selection selection) {
        ahead.clear();
        CompletableFuture<@Nullable History> afterPrevious = readLogAfter(versions.head());
        MapPage<V> page = map.read(selection);
        if (versions.advance(page.head(), afterPrevious.join())) {
            deliveries.clear();
            historyChanged = versions.nextInDoubt() != null;
            failures = 0;
        }
        return page;
    }

    /** The result is {@code null} if the store does not answer. */
    private CompletableFuture<@Nullable History> readLogAfter(Version position) {
        if (context == null || position.isAbsent()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<@Nullable History> result = new CompletableFuture<>();
        context.backend()
                .history(map.topic().name(), position, 1)
                .whenComplete((history, failure) -> result.complete(history));
        return result.completeOnTimeout(null, context.settings().timeout().toMillis(), TimeUnit.MILLISECONDS);
    }

    @SuppressWarnings("NullAway") // The value of an absent entry may be null.
    private Map<String, Versioned<V>> readStates(List<String> keys) {
        MapPage<V> page = read(Selection.keys(keys));
        Map<String, Versioned<V>> states = new HashMap<>();
        page.entries().forEach(entry -> states.put(entry.key(), entry.versioned()));
        keys.forEach(key -> states.computeIfAbsent(
                key, absent -> new Versioned<>(map.topic().initial(), page.head(), false)));
        return states;
    }

    private static Version versionOf(Versioned<?> state) {
        return state.present() ? state.version() : Version.ABSENT;
    }
}
