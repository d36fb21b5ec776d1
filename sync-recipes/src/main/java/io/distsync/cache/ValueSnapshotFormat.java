package io.distsync.cache;

import io.distsync.cache.internal.key.Protobuf;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import io.distsync.internal.recipe.cache.CacheFormat;
import io.distsync.internal.value.Mutability;
import java.util.Collection;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts between the values of one cache and the objects that its memory holds: a {@link ValueSnapshot}, or the value itself
 * if it is not copied. The stored form is the same as without snapshots.
 */
@SuppressWarnings("unchecked") // memory holds only values and snapshots of this cache
final class ValueSnapshotFormat<V> implements CacheFormat<Object> {

    private static final Logger log = LoggerFactory.getLogger(ValueSnapshotFormat.class);

    private final String cache;
    private final CacheFormat<V> format;
    private final int maxBytes;
    private final boolean copiesAll;
    private final LogLimiter logLimiter = new LogLimiter();

    ValueSnapshotFormat(String cache, CacheFormat<V> format, CacheOptions options) {
        this.cache = cache;
        this.format = format;
        maxBytes = options.maxValueBytes();
        copiesAll = options.copyValues();
    }

    @Nullable
    Object take(@Nullable V value) {
        if (value == null) {
            return null;
        }
        Object unencoded = withoutEncoding(value);
        if (unencoded != null) {
            return unencoded;
        }
        try {
            return new ValueSnapshot.Encoded<>(format.encode(value, maxBytes));
        } catch (CheckedFormat.UnshareableException e) {
            byte[] bytes = e.bytes;
            return new ValueSnapshot.Local<>(() -> format.decodeAgain(bytes), e.toString());
        } catch (Exception | LinkageError | AssertionError | StackOverflowError e) {
            return copiesAll ? serialize(value, e.toString()) : copyInMemory(value, e.toString());
        }
    }

    /** Returns the object to hold, or {@code null} if each reader must decode the value. */
    private @Nullable Object withoutEncoding(V value) {
        if (copiesAll) {
            return null;
        }
        if (isImmutable(value)) {
            return value;
        }
        return ValueSnapshot.Shallow.canClone(value) && hasImmutableElements(value)
                ? new ValueSnapshot.Shallow<>(ValueSnapshot.Shallow.cloneOf(value))
                : null;
    }

    /** Also accepts an unmodifiable wrapper, because no reader can reach the collection behind it. */
    private static boolean isImmutable(@Nullable Object value) {
        return value == null
                || Mutability.isImmutable(value)
                || Protobuf.isMessage(value)
                || (value.getClass().getName().startsWith("java.util.Collections$Unmodifiable")
                        && hasImmutableElements(value));
    }

    private static boolean hasImmutableElements(Object container) {
        if (container instanceof Map<?, ?> map) {
            return hasImmutableElements(map.keySet()) && hasImmutableElements(map.values());
        }
        try {
            return container instanceof Collection<?> elements
                    && elements.stream().allMatch(ValueSnapshotFormat::isImmutable);
        } catch (RuntimeException | StackOverflowError e) { // a wrapped collection can be lazy, or contain its wrapper
            return false;
        }
    }

    /** Serializes only a value that consists of data, because such a copy of a counter or of a lazy relation would not work. */
    private Object copyInMemory(V value, String reason) {
        try {
            V copy = ValueCopier.checkedCopyOf(value);
            return copy == value
                    ? value
                    : new ValueSnapshot.Local<>(copy == null ? SerializedValue.of(value) : new Copies<>(copy), reason);
        } catch (Exception | LinkageError | AssertionError | StackOverflowError e) {
            log.debug("The callers of cache '{}' share a value: {}", cache, e.toString());
            return ValueSnapshot.Shallow.canClone(value)
                    ? new ValueSnapshot.Shallow<>(ValueSnapshot.Shallow.cloneOf(value))
                    : value;
        }
    }

    private record Copies<V>(V original) implements Supplier<V> {

        @Override
        public V get() {
            return ValueCopier.copyOf(original);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Copies<?> that && ValueCopier.isSame(original, that.original);
        }

        @Override
        public int hashCode() {
            return original.getClass().hashCode();
        }
    }

    private ValueSnapshot<V> serialize(V value, String reason) {
        try {
            return new ValueSnapshot.Local<>(SerializedValue.of(value), reason);
        } catch (Exception | LinkageError | AssertionError | StackOverflowError e) {
            if (logLimiter.isFirst(LogEvent.CACHE_UNCOPYABLE)) {
                LogEvent.CACHE_UNCOPYABLE
                        .on(log)
                        .log(
                                "A value of cache '{}' cannot be copied, so it is not cached: {}; a copy in memory fails too: {}",
                                cache,
                                reason,
                                e.toString());
            }
            return new ValueSnapshot.Absent<>();
        }
    }

    /** Returns a new copy of the value, or {@code null} if that fails. */
    @Nullable
    Found<V> restore(@Nullable Object held) {
        if (!ValueSnapshot.isSnapshot(held)) {
            return new Found<>((V) held);
        }
        ValueSnapshot<V> snapshot = (ValueSnapshot<V>) held;
        try {
            if (snapshot instanceof ValueSnapshot.Encoded<V> encoded) {
                return new Found<>(format.decodeAgain(encoded.bytes()));
            } else if (snapshot instanceof ValueSnapshot.Local<V> local) {
                return new Found<>(local.copies().get());
            }
            return snapshot instanceof ValueSnapshot.Shallow<V> shallow
                    ? new Found<>(ValueSnapshot.Shallow.cloneOf(shallow.collection()))
                    : null;
        } catch (Exception | LinkageError | AssertionError | StackOverflowError e) {
            log.debug("A value of cache '{}' can no longer be copied and counts as a miss", cache, e);
            return null;
        }
    }

    @Override
    public byte[] encode(Object held, int limit) {
        if (!ValueSnapshot.isSnapshot(held)) {
            return format.encode((V) held, limit);
        }
        ValueSnapshot<V> snapshot = (ValueSnapshot<V>) held;
        if (snapshot instanceof ValueSnapshot.Shallow<V> shallow) {
            return format.encode(shallow.collection(), limit);
        }
        if (snapshot instanceof ValueSnapshot.Encoded<V> encoded) {
            return encoded.bytes();
        }
        throw new IllegalArgumentException(
                snapshot instanceof ValueSnapshot.Local<V> local ? local.reason() : "it cannot be copied");
    }

    @Override
    public Object decode(byte[] bytes) {
        V value = format.decode(bytes); // a value of another release must be a miss now, not when it is copied
        Object unencoded = withoutEncoding(value);
        return unencoded != null ? unencoded : new ValueSnapshot.Encoded<>(bytes);
    }
}
