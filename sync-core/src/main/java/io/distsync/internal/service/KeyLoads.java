package io.distsync.internal.service;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lets one thread of a node at a time run a loader for a key of a {@link StoreMap}. Thread-safe. */
final class KeyLoads {

    private record Load(Thread thread, CompletableFuture<Void> ended) {}

    private final Map<String, Load> running = new ConcurrentHashMap<>();
    private final AtomicLong ended = new AtomicLong();

    /** Returns the stored value, or else the result of the load. A thread that has waited for another load reads again. */
    <V> @Nullable V readOrLoad(String key, Supplier<@Nullable V> read, Supplier<@Nullable V> load) {
        while (true) {
            long endedBefore = ended.get();
            V stored = read.get();
            if (stored != null) {
                return stored;
            }
            Load own = new Load(Thread.currentThread(), new CompletableFuture<>());
            Load other = running.putIfAbsent(key, own);
            if (other == null) {
                try {
                    stored = ended.get() == endedBefore ? null : read.get();
                    return stored == null ? load.get() : stored;
                } finally {
                    ended.incrementAndGet();
                    running.remove(key);
                    own.ended().complete(null);
                }
            } else if (other.thread() == own.thread()) {
                throw new IllegalStateException("the loader of computeIfAbsent must not load its own key");
            }
            other.ended().join();
        }
    }
}
