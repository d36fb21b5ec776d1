package io.distsync.internal.service;

import io.distsync.internal.context.RemovalListener;
import io.distsync.version.Version;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lets one thread of a node at a time run a loader for a key of a {@link StoreMap}. Thread-safe. */
final class KeyLoads implements RemovalListener {

    private record Load(Thread thread, Version readAt, CompletableFuture<Void> ended, AtomicBoolean isOutdated) {}

    /** The stored value, if any, at a head. */
    record Read<V>(@Nullable V value, Version head) {}

    private final Map<String, Load> running = new ConcurrentHashMap<>();
    private final AtomicLong ended = new AtomicLong();

    /**
     * Returns the stored value, or else the result of the load. A thread that has waited for another load reads again. A load
     * receives a test of whether this node has removed its key since its read.
     */
    <V> @Nullable V readOrLoad(String key, Supplier<Read<V>> read, Function<BooleanSupplier, @Nullable V> load) {
        while (true) {
            long endedBefore = ended.get();
            Read<V> first = read.get();
            V stored = first.value();
            if (stored != null) {
                return stored;
            }
            Load own = new Load(Thread.currentThread(), first.head(), new CompletableFuture<>(), new AtomicBoolean());
            Load other = running.putIfAbsent(key, own);
            if (other == null) {
                try {
                    stored = ended.get() == endedBefore ? null : read.get().value();
                    return stored == null ? load.apply(own.isOutdated()::get) : stored;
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

    @Override
    public void onRemoval(String key, Predicate<Version> precedes) {
        Load load = running.get(key);
        if (load != null && precedes.test(load.readAt())) {
            load.isOutdated().set(true);
        }
    }

    @Override
    public void onRemovalOfAll(String prefix) {
        running.keySet().stream().filter(key -> key.startsWith(prefix)).forEach(key -> onRemoval(key, read -> true));
    }
}
