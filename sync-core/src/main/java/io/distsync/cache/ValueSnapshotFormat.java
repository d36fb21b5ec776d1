package io.distsync.cache;

import io.distsync.internal.cache.CacheFormat;
import io.distsync.internal.log.LogEvent;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts between the values of one cache and their snapshots. The stored form is the same as without snapshots. */
final class ValueSnapshotFormat<V> implements CacheFormat<ValueSnapshot<V>> {

    private static final Logger log = LoggerFactory.getLogger(ValueSnapshotFormat.class);

    private final String cache;
    private final CacheFormat<V> format;
    private final int maxBytes;
    private final AtomicBoolean warned = new AtomicBoolean();

    ValueSnapshotFormat(String cache, CacheFormat<V> format, int maxBytes) {
        this.cache = cache;
        this.format = format;
        this.maxBytes = maxBytes;
    }

    @Nullable
    ValueSnapshot<V> take(@Nullable V value) {
        if (value == null) {
            return null;
        }
        try {
            return new ValueSnapshot.Encoded<>(format.encode(value, maxBytes));
        } catch (Exception | LinkageError | AssertionError | StackOverflowError e) {
            return serialize(value, e.toString());
        }
    }

    private ValueSnapshot<V> serialize(V value, String reason) {
        try {
            return new ValueSnapshot.Local<>(SerializedValue.of(value), reason);
        } catch (Exception | LinkageError | AssertionError | StackOverflowError e) {
            if (!warned.getAndSet(true)) {
                LogEvent.CACHE_UNCOPYABLE
                        .on(log)
                        .log(
                                "A value of cache '{}' cannot be copied, so it is not cached: {}; Java serialization"
                                        + " fails too: {}",
                                cache,
                                reason,
                                e.toString());
            }
            return new ValueSnapshot.Absent<>();
        }
    }

    /** Returns a new copy of the value, or {@code null} if that fails. */
    @Nullable
    Found<V> restore(@Nullable ValueSnapshot<V> snapshot) {
        try {
            if (snapshot instanceof ValueSnapshot.Encoded<V> encoded) {
                return new Found<>(format.decode(encoded.bytes()));
            } else if (snapshot instanceof ValueSnapshot.Local<V> local) {
                return new Found<>(local.copies().get());
            }
            return snapshot == null ? new Found<V>(null) : null;
        } catch (Exception | LinkageError | AssertionError | StackOverflowError e) {
            log.debug("A value of cache '{}' can no longer be copied and counts as a miss", cache, e);
            return null;
        }
    }

    @Override
    public byte[] encode(ValueSnapshot<V> snapshot, int limit) {
        if (snapshot instanceof ValueSnapshot.Encoded<V> encoded) {
            return encoded.bytes();
        }
        throw new IllegalArgumentException(
                snapshot instanceof ValueSnapshot.Local<V> local ? local.reason() : "it cannot be copied");
    }

    @Override
    public ValueSnapshot<V> decode(byte[] bytes) {
        var unused = format.decode(bytes); // a value of another release must be a miss now, not when it is copied
        return new ValueSnapshot.Encoded<>(bytes);
    }
}
