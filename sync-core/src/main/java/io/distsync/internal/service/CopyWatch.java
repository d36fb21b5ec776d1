package io.distsync.internal.service;

import io.distsync.backend.Payload;
import io.distsync.internal.context.TopicFormat;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import io.distsync.internal.value.ApplicationFields;
import io.distsync.internal.value.Fields;
import io.distsync.internal.value.Mutability;
import java.lang.reflect.Array;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns once if an application changes the values of a {@link StoreMap} in place, which changes only its copies. Thread-safe. */
final class CopyWatch<V> {

    private static final Logger log = LoggerFactory.getLogger(CopyWatch.class);

    // These bound the heap of the remembered values.
    private static final int SLOTS = 64;
    private static final int MAX_BYTES = 16 << 10;

    private static final int MAX_DEPTH_OF_BLANK = 3;

    /** An object that a thread has received or passed, with the payload that the entry had then. */
    private record Copy<V>(String key, Payload payload, V value, Thread thread) {}

    private final TopicFormat<V> format;
    private final LogLimiter logLimiter;
    private final AtomicReferenceArray<@Nullable Copy<V>> recent = new AtomicReferenceArray<>(SLOTS);

    CopyWatch(TopicFormat<V> format, LogLimiter logLimiter) {
        this.format = format;
        this.logLimiter = logLimiter;
    }

    /** Decodes a stored value. Warns if the entry is unchanged, although this thread has changed its last copy. */
    V read(String key, Payload stored) {
        V value = stored.value(format);
        Copy<V> last = recent.get(slotOf(key));
        if (last != null
                && last.thread() == Thread.currentThread()
                && last.key().equals(key)
                && last.value() != value
                && last.payload().equals(stored)
                && !format.hasContent(stored, last.value())
                && format.hasContent(stored, value)) {
            warn("A value was changed in place and not written");
        }
        remember(key, stored, value);
        return value;
    }

    void remember(String key, Payload stored, V value) {
        boolean isWatched = stored.knownSize() <= MAX_BYTES && !Mutability.isImmutable(value);
        recent.set(slotOf(key), isWatched ? new Copy<>(key, stored, value, Thread.currentThread()) : null);
    }

    /** The caller of {@code computeIfAbsent} is about to fill a blank result. */
    void onLoaded(String key, V value) {
        if (!Mutability.isImmutable(value) && isBlank(value, key, MAX_DEPTH_OF_BLANK)) {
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
                            "{}, but the values of map '{}' are copies, so a change of one is not stored. Change it inside compute(key,"
                                    + " (k, value) -> ...), or put it again",
                            cause,
                            format.givenName());
        }
    }

    private static int slotOf(String key) {
        return key.hashCode() & (SLOTS - 1);
    }
}
