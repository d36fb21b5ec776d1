package io.distsync.internal.backend;

import io.distsync.backend.Payload;
import io.distsync.backend.PayloadFormat;
import org.jspecify.annotations.Nullable;

/** Shows what a payload holds. It neither calls a codec nor changes the payload. */
public final class HeldForm {

    /** A payload returns any object that the format accepts, and caches no array that the format decodes. */
    private static final PayloadFormat<Object> AS_HELD = new PayloadFormat<>() {
        @Override
        public boolean accepts(Object value) {
            return true;
        }

        @Override
        public Object decode(byte[] bytes) {
            return bytes;
        }

        @Override
        public byte[] encode(Object value) {
            throw new UnsupportedOperationException();
        }
    };

    private HeldForm() {}

    /** Returns the object of the payload, or its encoded bytes if it has none. The caller must not modify the result. */
    public static @Nullable Object of(@Nullable Payload payload) {
        return payload == null ? null : payload.value(AS_HELD);
    }
}
