package io.distsync.boot.internal.kafka;

import io.distsync.backend.SyncBackend;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The topic of a {@code LatestStates}, and the keys whose state it has failed to deliver. An adapter is not a bean, so this class
 * lists those of the JVM. Thread-safe.
 */
public final class AdapterStatus {

    private static final Set<AdapterStatus> OPEN =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private final String topic;
    private final @Nullable SyncBackend backend;

    /** The class of each key's last failure. The key that failed longest ago comes first. */
    private final Map<String, String> failures = new LinkedHashMap<>();

    private AdapterStatus(String topic, @Nullable SyncBackend backend) {
        this.topic = topic;
        this.backend = backend;
    }

    /**
     * Lists an adapter until it is closed or unreachable.
     *
     * @param backend the backend of the adapter's map, if it is known
     */
    public static AdapterStatus open(String topic, @Nullable SyncBackend backend) {
        AdapterStatus status = new AdapterStatus(topic, backend);
        OPEN.add(status);
        return status;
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
