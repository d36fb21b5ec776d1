package io.distsync.boot.internal.cache;

import io.distsync.error.UndecodableStateException;
import io.distsync.internal.recipe.cache.CacheFormat;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Field;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.json.JsonMapper;

/**
 * The stored form of the values of Spring's caches. Such a cache has no value type, so each value describes itself.
 * Strings, booleans, integers and null are plain JSON. Every other value is an array:
 *
 * <pre>
 * ["Long", "7"]                                        a {@link Scalar}
 * ["LIST", 1, 2]                                       a {@link Container}
 * ["enum", "shop.Size", "LARGE"]
 * ["constant", "shop.Access", "shop.Access.DENIED"]    the value of a static field
 * ["array", "int", 1, 2]
 * ["optional", 1]
 * [["shop.Item", "int id", "boolean sold"], 7, true]   the first object of a class
 * [0, 8, false]                                        another object of the first class
 * ["ref", 0]                                           the first object again; records do not count
 * ["same", 0]                                          the first record, container, array or mutable scalar again
 * </pre>
 *
 * <p>The encoder decodes each result once, so a value that fails to decode never reaches another node.
 */
public final class CacheValueFormat implements CacheFormat<Object> {

    static final String ENUM = "enum";
    static final String CONSTANT = "constant";
    static final String ARRAY = "array";
    static final String OPTIONAL = "optional";
    static final String REFERENCE = "ref";
    static final String SAME = "same";

    private final TrustedClasses trusted;

    public CacheValueFormat(TrustedClasses trusted) {
        this.trusted = trusted;
    }

    static String nameOf(Field constant) {
        return constant.getDeclaringClass().getName() + "." + constant.getName();
    }

    @Override
    public byte[] encode(Object value, int maxBytes) {
        try {
            ByteArrayOutputStream buffer = new LimitedBuffer(maxBytes);
            JsonGenerator json = JsonMapper.shared().createGenerator(buffer);
            new ValueEncoder(trusted, json).write(value);
            json.close(); // After a failure, closing would write to the buffer again.
            byte[] bytes = buffer.toByteArray();
            var unused = read(bytes);
            return bytes;
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            throw new IllegalArgumentException(
                    "Cannot encode a " + value.getClass().getName() + ": " + reason(e), e);
        }
    }

    @Override
    public Object decode(byte[] bytes) {
        try {
            return read(bytes);
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            throw new UndecodableStateException("Cannot decode a cached value: " + reason(e), e);
        }
    }

    private Object read(byte[] bytes) {
        return new ValueDecoder(trusted).read(JsonMapper.shared().readValue(bytes, Object.class));
    }

    private static String reason(Throwable failure) {
        return failure instanceof StackOverflowError
                ? "its hashCode or equals follows a cycle"
                : String.valueOf(failure.getMessage());
    }

    private static final class LimitedBuffer extends ByteArrayOutputStream {

        private final int maxBytes;

        LimitedBuffer(int maxBytes) {
            this.maxBytes = maxBytes;
        }

        @Override
        public synchronized void write(byte[] bytes, int offset, int length) {
            if (length > maxBytes - count) {
                throw new IllegalArgumentException("it exceeds the max-value-size of " + maxBytes + " bytes");
            }
            super.write(bytes, offset, length);
        }
    }
}
