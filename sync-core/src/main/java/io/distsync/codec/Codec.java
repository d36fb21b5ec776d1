package io.distsync.codec;

import io.distsync.backend.PayloadFormat;
import java.lang.reflect.Type;

/** A factory for the formats that encode and decode stored values. */
public interface Codec {

    /**
     * Returns the format for a type. A service calls this method once per type.
     *
     * @throws IllegalArgumentException if the codec cannot handle the type
     */
    <T> PayloadFormat<T> format(Type type);

    /**
     * Returns a JSON codec based on Jackson 3. It tolerates unknown properties, uses defaults for missing properties,
     * and never reads a type name from the data.
     */
    static Codec json() {
        return JacksonCodec.create();
    }
}
