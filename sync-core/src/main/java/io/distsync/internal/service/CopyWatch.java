package io.distsync.internal.service;

import io.distsync.backend.Payload;
import io.distsync.internal.context.TopicFormat;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import io.distsync.internal.value.Mutability;
import io.distsync.internal.value.ReadOnly;
import java.lang.ref.SoftReference;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns once if an application takes the beans or arrays of a {@link StoreMap} for the stored objects, although they are copies. Thread-safe. */
final class CopyWatch<V> {

    private static final Logger log = LoggerFactory.getLogger(CopyWatch.class);

    // These bound the heap of the remembered values.
    private static final int SLOTS = 1_024;
    private static final int MAX_BYTES = 4 << 10;

    /** An object that a thread has received or passed, with the payload that the entry had then. */
    private record Copy<V>(String key, Payload payload, V value, Thread thread) {}

    private final TopicFormat<V> format;
    private final LogLimiter logLimiter;
    private final AtomicReferenceArray<@Nullable SoftReference<Copy<V>>> recent = new AtomicReferenceArray<>(SLOTS);
    private final AtomicReferenceArray<@Nullable SoftReference<Copy<V>>> loaded = new AtomicReferenceArray<>(SLOTS);
    private final AtomicReferenceArray<@Nullable SoftReference<Copy<V>>> byIdentity = new AtomicReferenceArray<>(SLOTS);

    CopyWatch(TopicFormat<V> format, LogLimiter logLimiter) {
        this.format = format;
        this.logLimiter = logLimiter;
    }

    /** Returns the read-only value of an entry that stays. */
    V read(String key, Payload stored) {
        ReadOnly<V> value = format.readOnly(decode(key, stored));
        remember(key, stored, value.value(), !value.isComplete());
        return value.value();
    }

    /** Decodes a stored value. Warns if the entry is unchanged, although this thread has changed its last copy. */
    V decode(String key, Payload stored) {
        V value = stored.value(format);
        for (Copy<V> last : Arrays.asList(take(loaded, key), take(recent, key))) {
            if (last != null
                    && last.value() != value
                    && last.payload().equals(stored)
                    && !format.hasContent(stored, last.value())
                    && format.hasContent(stored, value)
                    && !isReordered(last.value(), value)) {
                warn(
                        "A value was changed in place and not written. If you did not mean to change the map, nothing is wrong");
            }
        }
        return value;
    }

    /** Removes and returns the calling thread's copy of an entry, if the table still has it. */
    private @Nullable Copy<V> take(AtomicReferenceArray<@Nullable SoftReference<Copy<V>>> table, String key) {
        SoftReference<Copy<V>> slot = table.get(slotOf(key));
        Copy<V> copy = slot == null ? null : slot.get();
        boolean isOwn = copy != null
                && copy.thread() == Thread.currentThread()
                && copy.key().equals(key);
        return isOwn && table.compareAndSet(slotOf(key), slot, null) ? copy : null;
    }

    /** Sorting a list for display moves bytes, but changes none. */
    private boolean isReordered(V changed, V stored) {
        try {
            byte[] one = format.encode(changed);
            byte[] other = format.encode(stored);
            Arrays.sort(one);
            Arrays.sort(other);
            return Arrays.equals(one, other);
        } catch (RuntimeException e) {
            return false;
        }
    }

    void onWritten(String key, Payload stored, V value) {
        if (Thread.holdsLock(value) && !Mutability.isImmutable(value)) {
            warn("A value was written inside synchronized (value), which excludes no other thread");
        }
        forgetOrigin(value);
        remember(
                key,
                stored,
                value,
                stored.knownSize() <= MAX_BYTES && !format.readOnly(value).isComplete());
    }

    private void remember(String key, Payload stored, V value, boolean canChange) {
        boolean isWatched = canChange && stored.knownSize() <= MAX_BYTES;
        SoftReference<Copy<V>> copy =
                isWatched ? new SoftReference<>(new Copy<>(key, stored, value, Thread.currentThread())) : null;
        recent.set(slotOf(key), copy);
        if (isWatched) {
            byIdentity.set(slotOfObject(value), copy);
        }
    }

    /** Forgets the entry that an object was read from, because its changes are now stored, perhaps under another key. */
    private void forgetOrigin(V value) {
        SoftReference<Copy<V>> slot = byIdentity.get(slotOfObject(value));
        Copy<V> copy = slot == null ? null : slot.get();
        if (slot != null && copy != null && copy.value() == value) {
            slot.clear();
        }
    }

    /** The caller of {@code computeIfAbsent} often fills its result. Such a copy has a table of its own, so that other calls do not displace it. */
    void onLoaded(String key) {
        loaded.set(slotOf(key), recent.get(slotOf(key)));
    }

    private void warn(String cause) {
        if (logLimiter.isFirst(LogEvent.MAP_COPY_CHANGED, format.topic().name())) {
            LogEvent.MAP_COPY_CHANGED
                    .on(log)
                    .log(
                            "{}. The values of map '{}' are copies, so change one inside compute(key, (k, value) -> ...). The map was called at {}",
                            cause,
                            format.givenName(),
                            caller());
        }
    }

    private static String caller() {
        return StackWalker.getInstance()
                .walk(frames -> frames.filter(
                                frame -> !frame.getClassName().matches("(java|io\\.distsync\\.internal)\\..*"))
                        .map(Object::toString)
                        .findFirst()
                        .orElse("an unknown place"));
    }

    private static int slotOf(String key) {
        return (key.hashCode() + Thread.currentThread().hashCode()) & (SLOTS - 1);
    }

    private static int slotOfObject(Object value) {
        return System.identityHashCode(value) & (SLOTS - 1);
    }
}
