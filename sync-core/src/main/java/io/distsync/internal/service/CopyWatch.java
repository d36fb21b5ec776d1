package io.distsync.internal.service;

import io.distsync.backend.Payload;
import io.distsync.internal.context.TopicFormat;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import io.distsync.internal.value.ApplicationFields;
import io.distsync.internal.value.Fields;
import io.distsync.internal.value.Mutability;
import java.lang.ref.SoftReference;
import java.lang.reflect.Array;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns once if an application takes the values of a {@link StoreMap} for the stored objects, although they are copies. Thread-safe. */
final class CopyWatch<V> {

    private static final Logger log = LoggerFactory.getLogger(CopyWatch.class);

    // These bound the heap of the remembered values.
    private static final int SLOTS = 1_024;
    private static final int MAX_BYTES = 4 << 10;

    /** The number of writes whose values are decoded again. */
    private static final int CHECKED_WRITES = 100;

    private static final int MAX_DEPTH_OF_BLANK = 3;

    /** An object that a thread has received or passed, with the payload that the entry had then. */
    private record Copy<V>(String key, Payload payload, V value, Thread thread) {}

    private final TopicFormat<V> format;
    private final LogLimiter logLimiter;
    private final AtomicInteger checkedWrites = new AtomicInteger();
    private final AtomicReferenceArray<@Nullable SoftReference<Copy<V>>> recent = new AtomicReferenceArray<>(SLOTS);

    CopyWatch(TopicFormat<V> format, LogLimiter logLimiter) {
        this.format = format;
        this.logLimiter = logLimiter;
    }

    /** Decodes the value of an entry that stays. */
    V read(String key, Payload stored) {
        V value = decode(key, stored);
        remember(key, stored, value);
        return value;
    }

    /** Decodes a stored value. Warns if the entry is unchanged, although this thread has changed its last copy. */
    V decode(String key, Payload stored) {
        V value = stored.value(format);
        SoftReference<Copy<V>> slot = recent.get(slotOf(key));
        Copy<V> last = slot == null ? null : slot.get();
        if (last != null
                && last.thread() == Thread.currentThread()
                && last.key().equals(key)
                && last.value() != value
                && last.payload().equals(stored)
                && !format.hasContent(stored, last.value())
                && format.hasContent(stored, value)) {
            warn("A value was changed in place and not written");
        }
        return value;
    }

    void onWritten(String key, Payload stored, V value) {
        if (Thread.holdsLock(value) && isCopied(value)) {
            warn("A value was written inside synchronized (value), which excludes no other thread");
        }
        if (format.limits().serializes() && checkedWrites.get() < CHECKED_WRITES) {
            checkedWrites.incrementAndGet();
            checkConversion(value);
        }
        remember(key, stored, value);
    }

    private boolean isCopied(V value) {
        return !Mutability.isImmutable(value) && format.decodedCopy(value) != value;
    }

    private void checkConversion(V value) {
        Supplier<V> copies = format.copiesOf(value);
        V copy = copies.get();
        if (!value.equals(copy)
                && copy.equals(copies.get())
                && logLimiter.isFirst(
                        LogEvent.MAP_VALUE_CONVERTED, format.topic().name())) {
            LogEvent.MAP_VALUE_CONVERTED
                    .on(log)
                    .log(
                            "Map '{}' reads a {} back as a {} that is not equal to it. The store keeps only the declared types and"
                                    + " properties, so declare a record or another exact type instead of Object",
                            format.givenName(),
                            value.getClass().getName(),
                            copy.getClass().getName());
        }
    }

    private void remember(String key, Payload stored, V value) {
        boolean isWatched = stored.knownSize() <= MAX_BYTES && !Mutability.isImmutable(value);
        recent.set(
                slotOf(key),
                isWatched ? new SoftReference<>(new Copy<>(key, stored, value, Thread.currentThread())) : null);
    }

    /** The caller of {@code computeIfAbsent} is about to fill a blank result. */
    void onLoaded(String key, V value) {
        if (!Mutability.isImmutable(value) && isBlank(value, key, MAX_DEPTH_OF_BLANK) && isCopied(value)) {
            warn("The loader of computeIfAbsent has returned an empty "
                    + value.getClass().getSimpleName());
        }
    }

    private static boolean isBlank(@Nullable Object value, String key, int depth) {
        if (value == null) {
            return true;
        } else if (value instanceof Collection<?> elements) {
            return elements.isEmpty();
        } else if (value instanceof Map<?, ?> entries) {
            return entries.isEmpty();
        } else if (value instanceof Number number) {
            return number.doubleValue() == 0;
        } else if (value.getClass().isArray()) {
            return IntStream.range(0, Array.getLength(value))
                    .allMatch(i -> depth > 0 && isBlank(Array.get(value, i), key, depth - 1));
        } else if (ApplicationFields.isLeaf(value.getClass())) {
            return List.of("", "false", key).contains(value.toString());
        }
        return depth > 0
                && ApplicationFields.of(value.getClass()).stream()
                        .allMatch(field -> isBlank(Fields.read(field, value), key, depth - 1));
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
        return key.hashCode() & (SLOTS - 1);
    }
}
