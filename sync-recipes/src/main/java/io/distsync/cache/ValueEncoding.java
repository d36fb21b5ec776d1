package io.distsync.cache;

import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import io.distsync.internal.recipe.cache.CacheFormat;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts between values and their stored form: one byte that distinguishes null, followed by the encoded value. A
 * conversion runs code of the application, such as a recursive {@code hashCode}, so it also expects errors.
 */
final class ValueEncoding<V> {

    private static final Logger log = LoggerFactory.getLogger(ValueEncoding.class);
    private static final byte NULL = 0;
    private static final byte PRESENT = 1;

    private final String cache;
    private final CacheFormat<V> format;
    private final int maxBytes;
    private final CacheCounters counters;
    private final LogLimiter logLimiter = new LogLimiter();

    ValueEncoding(String cache, CacheFormat<V> format, int maxBytes, CacheCounters counters) {
        this.cache = cache;
        this.format = format;
        this.maxBytes = maxBytes;
        this.counters = counters;
    }

    /** Returns the stored form, or {@code null} if the value must stay in memory. */
    byte @Nullable [] encode(@Nullable V value) {
        if (value == null) {
            return new byte[] {NULL};
        }
        try {
            byte[] encoded = format.encode(value, maxBytes);
            if (encoded.length <= maxBytes) {
                return ByteBuffer.allocate(1 + encoded.length)
                        .put(PRESENT)
                        .put(encoded)
                        .array();
            }
            reportUnshared("it has " + encoded.length + " bytes, and the limit is " + maxBytes);
        } catch (Exception | LinkageError | AssertionError | StackOverflowError e) {
            reportUnshared(e.toString());
        }
        return null;
    }

    private void reportUnshared(String reason) {
        counters.unshared.increment();
        if (logLimiter.isFirst(LogEvent.CACHE_UNSHARED)) {
            LogEvent.CACHE_UNSHARED
                    .on(log)
                    .log("A value of cache '{}' stays in the memory of this node: {}", cache, reason);
        }
    }

    /** Returns the value, or {@code null} if it cannot be decoded. */
    @Nullable
    Found<V> decode(byte[] stored) {
        try {
            boolean isNull = stored.length == 1 && stored[0] == NULL;
            return new Found<>(isNull ? null : format.decode(Arrays.copyOfRange(stored, 1, stored.length)));
        } catch (Exception | LinkageError | AssertionError | StackOverflowError e) {
            counters.undecodable.increment();
            if (logLimiter.isFirst(LogEvent.CACHE_UNDECODABLE)) {
                LogEvent.CACHE_UNDECODABLE
                        .on(log)
                        .log("A value of cache '{}' cannot be decoded and counts as a miss: {}", cache, e.toString());
            }
            return null;
        }
    }
}
