package io.distsync.boot.internal.cache;

import io.distsync.cache.CacheLookup;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The misses of one cache that a {@code put} may still follow. A miss belongs to its thread, or to any thread after an
 * asynchronous read. The class is thread-safe.
 */
final class RecentMisses {

    static final int MAX_SIZE = 10_000;
    static final Duration LIFETIME = Duration.ofMinutes(5);

    private final TimeSource time;
    private final Map<Reader, Entry> oldestFirst = new LinkedHashMap<>();

    private record Reader(Object key, @Nullable Thread thread) {}

    private record Entry(CacheLookup.Miss<Object> miss, long sinceNanos) {}

    RecentMisses(TimeSource time) {
        this.time = time;
    }

    /** Replaces the calling thread's miss of the key. */
    synchronized void addOwn(Object key, CacheLookup.Miss<Object> miss) {
        Reader reader = new Reader(key, Thread.currentThread());
        oldestFirst.remove(reader);
        oldestFirst.put(reader, new Entry(miss, time.nanos()));
        trim();
    }

    /** Keeps an earlier miss of the key, because the next {@code put} may belong to it. */
    synchronized void addAnonymous(Object key, CacheLookup.Miss<Object> miss) {
        trim();
        oldestFirst.putIfAbsent(new Reader(key, null), new Entry(miss, time.nanos()));
    }

    /** Removes the misses that a {@code put} on the calling thread may follow, and prefers the thread's own. */
    synchronized CacheLookup.@Nullable Miss<Object> take(Object key) {
        trim();
        Entry own = oldestFirst.remove(new Reader(key, Thread.currentThread()));
        Entry anonymous = oldestFirst.remove(new Reader(key, null));
        Entry entry = own != null ? own : anonymous;
        return entry == null ? null : entry.miss();
    }

    private void trim() {
        long now = time.nanos();
        Iterator<Entry> entries = oldestFirst.values().iterator();
        while (entries.hasNext()
                && (now - entries.next().sinceNanos() >= LIFETIME.toNanos() || oldestFirst.size() > MAX_SIZE)) {
            entries.remove();
        }
    }
}
