package io.distsync.boot.internal.kafka;

import io.distsync.backend.SyncBackend;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import org.springframework.kafka.support.KafkaUtils;

/**
 * The topic and the listener of a {@code LatestStates}, and the keys whose state it has failed to deliver. An adapter is not a bean, so this class
 * lists those of the JVM. Thread-safe.
 */
public final class AdapterStatus {

    private static final Set<AdapterStatus> OPEN =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private static final ThreadLocal<Boolean> CALLED = ThreadLocal.withInitial(() -> false);

    private final String topic;
    private final @Nullable SyncBackend backend;
    private final BiPredicate<ConsumerRecord<?, ?>, Throwable> onListenerFailure;

    /** The consumer groups that have called the adapter. */
    private final Set<String> groups = ConcurrentHashMap.newKeySet();

    /** The class of each key's last failure. The key that failed longest ago comes first. */
    private final Map<String, String> failures = new LinkedHashMap<>();

    /**
     * Creates a status that is not listed yet.
     *
     * @param backend the backend of the adapter's map, if it is known
     * @param onListenerFailure takes a failed record, and returns whether it belongs to the topic. It throws an {@link
     *     IllegalArgumentException} if the record is malformed.
     */
    public AdapterStatus(
            String topic,
            @Nullable SyncBackend backend,
            BiPredicate<ConsumerRecord<?, ?>, Throwable> onListenerFailure) {
        this.topic = topic;
        this.backend = backend;
        this.onListenerFailure = onListenerFailure;
    }

    /** Lists the adapter until it is closed or unreachable. */
    public void open() {
        OPEN.add(this);
    }

    /** Notes that the listener of this thread uses the adapter. Its records must not be skipped, even if the map is closed. */
    public void called() {
        CALLED.set(true);
        open();
        String group = KafkaUtils.getConsumerGroupId();
        if (group != null) {
            groups.add(group);
        }
    }

    /**
     * Reports a failure of this thread's listener, and returns whether the adapter needs the record. Until the first call of the
     * adapter, any listener may be its own.
     */
    boolean listenerFailed(ConsumerRecord<?, ?> record, Throwable failure) {
        String group = KafkaUtils.getConsumerGroupId();
        return (group == null || groups.isEmpty() || groups.contains(group)) && onListenerFailure.test(record, failure);
    }

    static List<AdapterStatus> all() {
        return List.of(OPEN.toArray(new AdapterStatus[0]));
    }

    String topic() {
        return topic;
    }

    @SuppressWarnings("ReferenceEquality")
    boolean mayUse(SyncBackend other) {
        return backend == null || backend.unwrap() == other.unwrap();
    }

    /** Records a failure, and returns whether it is the first of this kind since the key's last delivery. */
    public synchronized boolean failed(String key, Throwable failure) {
        String kind = failure.getClass().getName();
        String previous = failures.remove(key);
        failures.put(key, kind);
        return !kind.equals(previous);
    }

    /** Returns whether the listener of this thread has used an adapter. */
    static boolean isCalledByThisThread() {
        return CALLED.get();
    }

    /** Returns whether the key has failed since its last delivery. */
    public synchronized boolean hasFailed(String key) {
        return failures.containsKey(key);
    }

    /** Ends the failure of a key, if it has one. */
    public synchronized void delivered(String key) {
        failures.remove(key);
    }

    /** Returns the key that has waited longest for its next attempt, or {@code null}. */
    public synchronized @Nullable String nextFailedKey() {
        return failures.isEmpty() ? null : failures.keySet().iterator().next();
    }

    synchronized int failedKeys() {
        return failures.size();
    }

    /** Returns the class of the failure for some of the keys. */
    synchronized Map<String, String> failures(int limit) {
        Map<String, String> some = new LinkedHashMap<>();
        failures.entrySet().stream().limit(limit).forEach(each -> some.put(each.getKey(), each.getValue()));
        return some;
    }

    /** Removes the adapter from the list. */
    public void close() {
        OPEN.remove(this);
    }
}
