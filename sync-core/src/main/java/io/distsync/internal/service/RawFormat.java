package io.distsync.internal.service;

import io.distsync.backend.PayloadFormat;
import io.distsync.codec.Codec;
import java.lang.reflect.Type;

/** Stores byte arrays unchanged. A topic selects this format by using this class as its type. */
public final class RawFormat implements PayloadFormat<byte[]> {

    /** Returns a codec that knows this format and delegates all other types. */
    public static Codec addedTo(Codec codec) {
        return new Codec() {
            @Override
            @SuppressWarnings("unchecked") // only topics of byte arrays use this type
            public <T> PayloadFormat<T> format(Type type) {
                return RawFormat.class.equals(type) ? (PayloadFormat<T>) new RawFormat() : codec.format(type);
            }
        };
    }

    @Override
    public byte[] encode(byte[] value) {
        return value;
    }

    @Override
    public byte[] decode(byte[] bytes) {
        return bytes;
    }

    @Override
    public boolean accepts(Object value) {
        return value instanceof byte[];
    }
}
