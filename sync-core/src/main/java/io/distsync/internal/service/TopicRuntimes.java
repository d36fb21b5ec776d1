package io.distsync.internal.service;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@link TopicRuntime}s of a service, by topic name.
 *
 * <p>An application may use any number of topics with an idle expiry, for example one topic per order. Their runtimes
 * are weakly referenced and live only while a map, handle, subscription or pending operation uses them. So do the
 * runtimes of removed topics. All other runtimes live as long as the service.
 */
public final class TopicRuntimes {

    /*
     * Threads. Any thread may call any method. A runtime is created inside ConcurrentHashMap.compute. After the garbage
     * collector clears a reference, the next call that creates or lists runtimes removes its name.
     */

    private final ConcurrentHashMap<String, RuntimeReference> references = new ConcurrentHashMap<>();
    private final ReferenceQueue<TopicRuntime<?>> cleared = new ReferenceQueue<>();

    private static final class RuntimeReference extends WeakReference<@Nullable TopicRuntime<?>> {

        private final String name;

        @SuppressWarnings("UnusedVariable") // prevents garbage collection
        private volatile @Nullable TopicRuntime<?> pinned;

        RuntimeReference(TopicRuntime<?> runtime, ReferenceQueue<TopicRuntime<?>> cleared) {
            super(runtime, cleared);
            name = runtime.topic().name();
            pinned = runtime.topic().options().idleMillis() == Long.MAX_VALUE ? runtime : null;
        }
    }

    /** Returns the topic's runtime, or {@code null} if it has none. */
    public @Nullable TopicRuntime<?> get(String name) {
        RuntimeReference reference = references.get(name);
        return reference == null ? null : reference.get();
    }

    /** Returns the topic's runtime, and creates it if necessary. */
    public TopicRuntime<?> get(String name, Supplier<TopicRuntime<?>> factory) {
        removeCleared();
        while (true) {
            TopicRuntime<?> runtime = references
                    .compute(
                            name,
                            (key, reference) -> reference == null || reference.get() == null
                                    ? new RuntimeReference(factory.get(), cleared)
                                    : reference)
                    .get();
            if (runtime != null) {
                return runtime;
            }
        }
    }

    /** Lets the topic's runtime live only while it is in use. */
    public void release(String name) {
        RuntimeReference reference = references.get(name);
        if (reference != null) {
            reference.pinned = null;
        }
    }

    private void removeCleared() {
        for (Reference<?> each = cleared.poll(); each != null; each = cleared.poll()) {
            RuntimeReference reference = (RuntimeReference) each;
            references.remove(reference.name, reference);
        }
    }

    int size() {
        removeCleared();
        return references.size();
    }

    /** Returns the runtimes that have not been collected. */
    public List<TopicRuntime<?>> all() {
        removeCleared();
        return references.values().stream()
                .<TopicRuntime<?>>map(RuntimeReference::get)
                .filter(Objects::nonNull)
                .toList();
    }
}
