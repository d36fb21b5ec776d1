package io.distsync.cache;

import io.distsync.backend.PayloadFormat;
import io.distsync.cache.internal.key.Protobuf;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.codec.ExactFormat;
import io.distsync.internal.recipe.cache.CacheFormat;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Restricts the format of a codec or an application to values that it reads back exactly.
 *
 * <p>JSON ends with a <i>seal</i>: the hash of the type's shape, written as white space. Earlier releases parse such
 * JSON as before, and this release recognizes a value of another version of the type.
 */
final class CheckedFormat<V> implements CacheFormat<V> {

    private static final String DIGITS = " \t\n\r";
    private static final int SEAL_LENGTH = Integer.SIZE / 2;

    private final PayloadFormat<V> format;
    private final ExactFormat<V> exact;
    private volatile byte @Nullable [] knownSeal;

    private CheckedFormat(PayloadFormat<V> format) {
        this.format = format;
        exact = ExactFormat.of(format);
    }

    static <V> CacheFormat<V> of(PayloadFormat<V> format) {
        return format instanceof CacheFormat<V> own ? own : new CheckedFormat<>(format);
    }

    @Override
    public byte[] encode(V value, int maxBytes) {
        byte[] seal = seal();
        boolean isJson = seal.length > 0;
        if (!isJson && Protobuf.isMessage(value)) {
            return encodeMessage(value);
        }
        ValueOutline outline = new ValueOutline(value);
        if (isJson && outline.minBytes() > maxBytes) {
            throw new IllegalArgumentException(
                    "it has at least " + outline.minBytes() + " bytes, and the limit is " + maxBytes);
        }
        byte[] bytes = exact.encode(value);
        Set<ValueOutline.Trait> lost = new HashSet<>(outline.traits());
        lost.removeAll(new ValueOutline(format.decode(bytes)).traits());
        if (!lost.isEmpty()) {
            throw new IllegalArgumentException(
                    "a copy would lose " + lost.iterator().next().description());
        }
        byte[] sealed = ByteBuffer.allocate(bytes.length + seal.length)
                .put(bytes)
                .put(seal)
                .array();
        String clearText = exact.clearText(value);
        if (clearText != null) {
            throw new UnshareableException(clearText, sealed);
        }
        return sealed;
    }

    /** Refuses a value that can be copied, but must not leave the process. */
    static final class UnshareableException extends IllegalArgumentException {

        private static final long serialVersionUID = 1L;

        final transient byte[] bytes;

        UnshareableException(String reason, byte[] bytes) {
            super(reason);
            this.bytes = bytes;
        }
    }

    /** The fields of equal messages differ, but their {@code equals} compares everything. */
    private byte[] encodeMessage(V message) {
        byte[] bytes = format.encode(message);
        if (!message.equals(format.decode(bytes))) {
            throw new IllegalArgumentException("it is read back as another message");
        }
        return bytes;
    }

    @Override
    public V decode(byte[] bytes) {
        byte[] seal = seal();
        if (seal.length == 0) {
            return format.decode(bytes);
        }
        boolean sealed = isSealed(bytes);
        if (sealed && !Arrays.equals(bytes, bytes.length - SEAL_LENGTH, bytes.length, seal, 0, SEAL_LENGTH)) {
            throw new UndecodableStateException("it was written for another version of its type");
        }
        ExactFormat.Inspection<V> inspection = exact.inspect(bytes);
        // The shape omits classes that only the value names, such as unregistered subtypes.
        if (!sealed || exact.isSuspect()) {
            requireNone(inspection.unknown(), "its type lacks the stored properties ");
            requireNone(inspection.missing(), "it was written without the properties ");
        }
        if (!sealed && new ValueOutline(inspection.value()).mayCopyAConstant()) {
            throw new UndecodableStateException("an earlier release may have written it for a constant");
        }
        return inspection.value();
    }

    @Override
    public V decodeAgain(byte[] bytes) {
        return format.decode(bytes);
    }

    /** Is empty for a format other than JSON. Is computed late, because a cache must open for any type. */
    private byte[] seal() {
        byte[] seal = knownSeal;
        if (seal == null) {
            seal = sealOf(exact.shape());
            knownSeal = seal;
        }
        return seal;
    }

    private static void requireNone(List<String> properties, String problem) {
        if (!properties.isEmpty()) {
            throw new UndecodableStateException(problem + properties);
        }
    }

    private static boolean isSealed(byte[] bytes) {
        for (int i = bytes.length - SEAL_LENGTH; i < bytes.length; i++) {
            if (i < 0 || DIGITS.indexOf(bytes[i]) < 0) {
                return false;
            }
        }
        return true;
    }

    private static byte[] sealOf(String shape) {
        byte[] seal = new byte[shape.isEmpty() ? 0 : SEAL_LENGTH];
        for (int i = 0; i < seal.length; i++) {
            seal[i] = (byte) DIGITS.charAt((shape.hashCode() >>> (2 * i)) & 3);
        }
        return seal;
    }
}
