package io.distsync.internal.collection;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The objects that a node creates for the names that an application uses. Their number is unlimited, so only those that receive a pin live
 * as long as this collection. The others live while something else refers to them. Thread-safe.
 */
public final class NamedObjects<K, V> {

    /* After the garbage collector clears a reference, the next call that creates or lists objects removes its name. */

    private static final int PINS = 2_000;

    private final ConcurrentHashMap<K, Slot<K, V>> slots = new ConcurrentHashMap<>();
    private final ReferenceQueue<V> cleared = new ReferenceQueue<>();
    private final Function<V, @Nullable Semaphore> pinsOf;

    /** Creates a collection that pins its first objects. */
    public NamedObjects() {
        Semaphore pins = newPins();
        this.pinsOf = any -> pins;
    }

    /** @param pinsOf returns the {@linkplain #newPins pins} of which an object may take one, if any */
    public NamedObjects(Function<V, @Nullable Semaphore> pinsOf) {
        this.pinsOf = pinsOf;
    }

    public static Semaphore newPins() {
        return new Semaphore(PINS);
    }

    /** Returns the object, or {@code null} if the name has none. */
    public @Nullable V get(K name) {
        Slot<K, V> slot = slots.get(name);
        return slot == null ? null : slot.get();
    }

    /** Returns the object, and creates it if necessary. */
    public V get(K name, Supplier<V> factory) {
        V object = get(name);
        while (object == null) {
            removeCleared();
            object = slots.compute(
                            name,
                            (same, slot) -> slot == null || slot.get() == null ? newSlot(name, factory.get()) : slot)
                    .get();
        }
        return object;
    }

    private Slot<K, V> newSlot(K name, V object) {
        Semaphore pins = pinsOf.apply(object);
        return new Slot<>(name, object, pins != null && pins.tryAcquire(), cleared);
    }

    /** Lets the object live only while it is in use. */
    public void release(K name) {
        Slot<K, V> slot = slots.get(name);
        V pinned = slot == null ? null : slot.pinned.getAndSet(null);
        if (pinned != null) {
            Objects.requireNonNull(pinsOf.apply(pinned)).release();
        }
    }

    /** Returns the number of names, including those whose objects are about to be collected. */
    public int size() {
        removeCleared();
        return slots.size();
    }

    /** Returns the objects that have not been collected. */
    public List<V> all() {
        removeCleared();
        return slots.values().stream().map(Slot::get).filter(Objects::nonNull).toList();
    }

    private void removeCleared() {
        for (Reference<?> each = cleared.poll(); each != null; each = cleared.poll()) {
            slots.remove(((Slot<?, ?>) each).name, each);
        }
    }

    private static final class Slot<K, V> extends WeakReference<V> {

        final K name;
        final AtomicReference<@Nullable V> pinned;

        Slot(K name, V object, boolean isPinned, ReferenceQueue<V> cleared) {
            super(object, cleared);
            this.name = name;
            this.pinned = new AtomicReference<>(isPinned ? object : null);
        }
    }
}
