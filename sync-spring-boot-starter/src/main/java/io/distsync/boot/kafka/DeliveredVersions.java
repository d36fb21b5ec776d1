package io.distsync.boot.kafka;

import io.distsync.backend.History;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The versions that a handler has last received, and those of them that a failover has put in doubt. Kafka has no record for a
 * lost commit, and no second one for a key that was read from the former primary. Not thread-safe.
 */
final class DeliveredVersions {

    static final int MAX_KEYS = 10_000;

    /** The oldest delivery comes first. */
    private final Map<String, Version> delivered = new LinkedHashMap<>();

    /** The newest delivery comes first, because a failover loses the latest commits. */
    private final Map<String, Version> doubted = new LinkedHashMap<>();

    private Version head = Version.ABSENT;
    private boolean deliveredSinceDoubt;
    private boolean unverified;

    /** Returns the head of the last read. */
    Version head() {
        return head;
    }

    /**
     * Accepts the head of a read, and returns whether the history has changed. All versions are then in doubt. A failover can keep
     * the epoch and reach a higher revision again, so only the link of the previous head proves that the new one continues it.
     *
     * @param afterPrevious the log after the previous head, or {@code null} if it is unknown
     */
    boolean advance(Version next, @Nullable History afterPrevious) {
        Version previous = head;
        head = next;
        if (next.equals(previous)) {
            return false;
        }
        if (next.epoch() != previous.epoch()
                || !next.isNewerThan(previous)
                || (afterPrevious instanceof History.Gone gone
                        && previous.revision() >= gone.oldest().revision())) {
            doubtAll();
            return true;
        }
        // A loss cannot reach back beyond a whole log, so one comparison after the last delivery suffices.
        unverified |= deliveredSinceDoubt && !(afterPrevious instanceof History.Changes);
        return false;
    }

    private void doubtAll() {
        List<Map.Entry<String, Version>> entries = new ArrayList<>(delivered.entrySet());
        Collections.reverse(entries);
        entries.forEach(entry -> doubted.put(entry.getKey(), entry.getValue()));
        deliveredSinceDoubt = false;
        unverified = false;
    }

    /** Puts all versions in doubt if the log had already been trimmed past one of the heads. */
    void doubtIfUnverified() {
        if (unverified) {
            doubtAll();
        }
    }

    /** Records the delivery for a Kafka record. */
    void put(String key, Version version) {
        remember(key, version);
        deliveredSinceDoubt = true;
    }

    private void remember(String key, Version version) {
        remove(key);
        delivered.put(key, version);
        if (delivered.size() > MAX_KEYS) {
            delivered.remove(delivered.keySet().iterator().next());
        }
    }

    @Nullable
    String nextInDoubt() {
        return doubted.isEmpty() ? null : doubted.keySet().iterator().next();
    }

    /** Ends the doubt if the stored version is the delivered one, and returns whether it is. */
    boolean confirm(String key, Version stored) {
        return doubted.remove(key, stored);
    }

    /** Records a correction. It stays in doubt, because another consumer may own the key and have delivered a newer state. */
    void correct(String key, Version version) {
        remember(key, version);
        doubted.put(key, version);
    }

    /** Forgets a key. */
    void remove(String key) {
        delivered.remove(key);
        doubted.remove(key);
    }

    boolean isEmpty() {
        return delivered.isEmpty();
    }
}
