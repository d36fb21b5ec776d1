package io.distsync.boot.web;

import io.distsync.MapChange;
import io.distsync.Versioned;
import io.distsync.internal.recipe.XxHash64;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Applies the functions of a stream for one browser. Under a filter, it remembers the keys that the browser has. */
final class Visibility {

    private final SyncStream<?> stream;
    private final String stateKey;
    private final long identity;
    private final Set<String> keys = new HashSet<>(0);
    private long sumOfKeys;

    /** @param stateKey the stored key of a state or entry, whose changes carry the empty key */
    Visibility(SyncStream<?> stream, String stateKey) {
        this.stream = stream;
        this.stateKey = stateKey;
        String prefix = stream.source().prefix();
        int kind = (prefix == null ? 0 : 1) + (stream.isFiltered() ? 2 : 0);
        this.identity = XxHash64.hash(
                prefix == null ? stateKey : prefix,
                XxHash64.hash(stream.source().topic().name(), kind));
    }

    /** Returns the value for the browser, or {@code null} if the entry is absent or a filter rejects it. */
    @Nullable
    Object valueOf(MapChange<?> change) {
        return change.versioned().present() ? convert(change.key(), change.versioned()) : null;
    }

    /** Returns the value of a state for the browser, which for an absent state comes from the topic's initial value. */
    @Nullable
    Object convert(String key, Versioned<?> state) {
        Object stored = state.value();
        return stored == null ? null : stream.conversion().apply(key.isEmpty() ? stateKey : key, stored);
    }

    /** Notes that the browser receives an entry. */
    void show(String key) {
        if (stream.isFiltered() && keys.add(key)) {
            sumOfKeys += XxHash64.hash(key, identity);
        }
    }

    /** Notes that the browser must not have an entry. Returns whether the browser may learn that key. */
    boolean hide(String key) {
        if (keys.remove(key)) {
            sumOfKeys -= XxHash64.hash(key, identity);
            return true;
        }
        return !stream.isFiltered();
    }

    void clear() {
        keys.clear();
        sumOfKeys = 0;
    }

    /** Returns a hash of the stream's source and, under a filter, of the keys that the browser has. */
    long fingerprint() {
        return identity + sumOfKeys;
    }
}
