package io.distsync.backend;

import io.distsync.internal.value.EncodedValue;
import io.distsync.internal.value.Mutability;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A stored value in the form of an object, its encoded bytes, or both. The payload computes a missing form on first use
 * and caches it.
 *
 * <p>A payload is thread-safe. Two racing threads may both compute the missing form, with equal results. A
 * payload caches a decoded object only if it is immutable, so each caller receives its own copy of any other value. An object
 * that is passed to a factory method is never copied.
 */
public final class Payload {

    // Both forms use release/acquire access. This safely publishes a decoded object even if its fields are not final.
    private static final VarHandle OBJECT;
    private static final VarHandle BYTES;

    static {
        try {
            MethodHandles.Lookup lookup = MethodHandles.lookup();
            OBJECT = lookup.findVarHandle(Payload.class, "object", Object.class);
            BYTES = lookup.findVarHandle(Payload.class, "bytes", byte[].class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private final @Nullable PayloadFormat<Object> format;

    @SuppressWarnings("UnusedVariable") // accessed through a VarHandle
    private @Nullable Object object;

    @SuppressWarnings("UnusedVariable") // accessed through a VarHandle
    private byte @Nullable [] bytes;

    private Payload(@Nullable Object object, byte @Nullable [] bytes, @Nullable PayloadFormat<Object> format) {
        this.object = object;
        this.bytes = bytes;
        this.format = format;
    }

    /** Returns a payload that encodes the value only when its bytes are needed. */
    @SuppressWarnings("unchecked") // the format only encodes this value
    public static <T> Payload of(T value, PayloadFormat<T> format) {
        return new Payload(value, null, (PayloadFormat<Object>) format);
    }

    /** Returns a payload with both forms. The caller must not modify the array afterwards. */
    public static <T> Payload of(T value, byte[] bytes) {
        return new Payload(value, bytes, null);
    }

    /**
     * Returns a payload that decodes the bytes only when its value is needed. The caller must not modify the array
     * afterwards.
     */
    public static Payload ofBytes(byte[] bytes) {
        return new Payload(null, bytes, null);
    }

    /** Returns a payload that holds a decimal integer in the format of {@link Mutation.Add}. */
    public static Payload ofInteger(long value) {
        return new Payload(value, null, null);
    }

    /** Returns the encoded form. The caller must not modify the array. */
    public byte[] bytes() {
        byte[] cached = (byte[]) BYTES.getAcquire(this);
        if (cached != null) {
            return cached;
        }
        Object value = OBJECT.getAcquire(this);
        if (value instanceof EncodedValue encoded) {
            return encoded.bytes();
        }
        byte[] encoded =
                format == null ? String.valueOf(value).getBytes(StandardCharsets.US_ASCII) : format.encode(value);
        BYTES.setRelease(this, encoded);
        return encoded;
    }

    /** Returns the size in bytes, or -1 if the payload is not encoded yet. */
    public int knownSize() {
        byte[] cached = (byte[]) BYTES.getAcquire(this);
        return cached == null ? -1 : cached.length;
    }

    /**
     * Returns the value as an object of the given format, and decodes it if necessary.
     *
     * @throws io.distsync.error.UndecodableStateException if the format cannot decode the payload
     */
    @SuppressWarnings("unchecked") // accepts() checks the type
    public <T> T value(PayloadFormat<T> targetFormat) {
        Object cached = OBJECT.getAcquire(this);
        if (cached instanceof EncodedValue encoded) {
            return targetFormat.decode(encoded.bytes());
        }
        if (cached != null && targetFormat.accepts(cached)) {
            return (T) cached;
        }
        T decoded = targetFormat.decode(bytes());
        if (cached == null && Mutability.isImmutable(decoded)) {
            OBJECT.setRelease(this, decoded);
        }
        return decoded;
    }

    /**
     * Returns the value as a decimal integer.
     *
     * @throws NumberFormatException if the value is not an integer
     */
    public long integer() {
        Object cached = OBJECT.getAcquire(this);
        if (cached instanceof Long || cached instanceof Integer) {
            return ((Number) cached).longValue();
        }
        return Long.parseLong(new String(bytes(), StandardCharsets.US_ASCII));
    }

    /** Compares the objects if both payloads have one, and the encoded bytes otherwise. */
    @Override
    public boolean equals(@Nullable Object other) {
        if (this == other) {
            return true;
        }
        if (!(other instanceof Payload that)) {
            return false;
        }
        Object thisObject = OBJECT.getAcquire(this);
        Object thatObject = OBJECT.getAcquire(that);
        return (thisObject != null && thatObject != null)
                ? thisObject.equals(thatObject)
                : Arrays.equals(bytes(), that.bytes());
    }

    /** Returns a constant, because equal payloads may hold different forms. Do not use payloads as map keys. */
    @Override
    public int hashCode() {
        return 1;
    }

    /** Returns a description that never includes the content. */
    @Override
    public String toString() {
        int size = knownSize();
        return size < 0 ? "Payload[object]" : "Payload[" + size + " bytes]";
    }
}
