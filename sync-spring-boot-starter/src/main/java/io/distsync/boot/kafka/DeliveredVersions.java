package io.distsync.boot.kafka;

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

    /** Accepts the head of a read, and returns whether it continues the previous one. Otherwise, all versions are in doubt. */
    boolean advance(Version next) {
        boolean continues = next.equals(head) || (next.epoch() == head.epoch() && next.isNewerThan(head));
        head = next;
        if (!continues) {
            List<Map.Entry<String, Version>> entries = new ArrayList<>(delivered.entrySet());
            Collections.reverse(entries);
            entries.forEach(entry -> doubted.put(entry.getKey(), entry.getValue()));
        }
        return continues;
    }

    /** Records the delivery for a Kafka record. */
    void put(String key, Version version) {
        doubted.remove(key);
        delivered.remove(key);
        delivered.put(key, version);
        if (delivered.size() > MAX_KEYS) {
            delivered.remove(delivered.keySet().iterator().next());
        }
    }

    /** Returns a key in doubt. The keys rotate, so that one that always fails cannot block the others. */
    @Nullable
    String nextInDoubt() {
        if (doubted.isEmpty()) {
            return null;
        }
        String key = doubted.keySet().iterator().next();
        doubted.put(key, doubted.remove(key));
        return key;
    }

    /** Ends the doubt if the stored version is the delivered one, and returns whether it is. */
    boolean confirm(String key, Version stored) {
        return doubted.remove(key, stored);
    }

    /** Records a correction. It stays in doubt, because another consumer may own the key and have delivered a newer state. */
    void correct(String key, Version version) {
        delivered.replace(key, version);
        doubted.put(key, version);
    }

    boolean isEmpty() {
        return delivered.isEmpty();
    }
}
