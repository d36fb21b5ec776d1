package io.distsync.cache.internal.key;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes and serializes the messages of Protocol Buffers. The fields of a message cannot identify it, because
 * they remember sizes and hash codes, and hold a text either as a string or as bytes.
 */
public final class Protobuf {

    private static final String MESSAGE = ".protobuf.AbstractMessageLite";

    private static final ClassValue<Optional<Class<?>>> MESSAGE_TYPES = new ClassValue<>() {
        @Override
        protected Optional<Class<?>> computeValue(Class<?> type) {
            Class<?> base = type;
            while (base != null && !base.getName().endsWith(MESSAGE)) { // libraries relocate the package
                base = base.getSuperclass();
            }
            return Optional.ofNullable(base);
        }
    };

    private Protobuf() {}

    public static boolean isMessage(Object object) {
        return MESSAGE_TYPES.get(object.getClass()).isPresent();
    }

    /** Returns the deterministic bytes of a message, or {@code null} if the key is no message. */
    static byte @Nullable [] serialize(Object key) {
        Class<?> message = MESSAGE_TYPES.get(key.getClass()).orElse(null);
        if (message == null) {
            return null;
        }
        try {
            Class<?> stream =
                    Class.forName(message.getPackageName() + ".CodedOutputStream", true, message.getClassLoader());
            byte[] bytes = new byte[(int) message.getMethod("getSerializedSize").invoke(key)];
            Object output = stream.getMethod("newInstance", byte[].class).invoke(null, (Object) bytes);
            stream.getMethod("useDeterministicSerialization").invoke(output);
            message.getMethod("writeTo", stream).invoke(key, output);
            return bytes;
        } catch (ReflectiveOperationException e) {
            throw KeyIds.unsuitable(key.getClass(), "it cannot be serialized: " + e);
        }
    }
}
