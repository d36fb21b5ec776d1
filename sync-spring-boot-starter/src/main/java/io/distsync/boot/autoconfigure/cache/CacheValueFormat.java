package io.distsync.boot.autoconfigure.cache;

import io.distsync.backend.PayloadFormat;
import io.distsync.error.UndecodableStateException;
import java.util.Objects;
import tools.jackson.databind.json.JsonMapper;

/**
 * The stored form of the values of Spring's caches. Such a cache has no value type, so each value describes itself.
 * Strings, booleans, integers and null are plain JSON. Every other value is an array:
 *
 * <pre>
 * ["Long", "7"]                               a {@link Scalar}
 * ["LIST", 1, 2]                              a {@link Container}
 * ["enum", "shop.Size", "LARGE"]
 * ["array", "int", 1, 2]
 * ["optional", 1]
 * [["shop.Item", "id", "name"], 7, "tea"]     the first object of a class
 * [0, 8, "milk"]                              another object of the first class
 * ["ref", 0]                                  the first object again; records do not count
 * </pre>
 */
final class CacheValueFormat implements PayloadFormat<Object> {

    static final String ENUM = "enum";
    static final String ARRAY = "array";
    static final String OPTIONAL = "optional";
    static final String REFERENCE = "ref";

    private final TrustedClasses trusted;

    CacheValueFormat(TrustedClasses trusted) {
        this.trusted = trusted;
    }

    @Override
    public byte[] encode(Object value) {
        try {
            return JsonMapper.shared().writeValueAsBytes(new ValueEncoder(trusted).encode(value));
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    "Cannot encode a " + value.getClass().getName() + ": " + e.getMessage(), e);
        }
    }

    @Override
    public Object decode(byte[] bytes) {
        try {
            return Objects.requireNonNull(
                    new ValueDecoder(trusted).decode(JsonMapper.shared().readValue(bytes, Object.class)), "it is null");
        } catch (RuntimeException | LinkageError e) {
            throw new UndecodableStateException("Cannot decode a cached value: " + e.getMessage(), e);
        }
    }

    @Override
    public boolean accepts(Object value) {
        return true;
    }
}
