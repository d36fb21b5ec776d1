package io.distsync.codec;

import io.distsync.backend.PayloadFormat;
import io.distsync.internal.codec.JsonFormat;
import java.lang.reflect.Type;
import tools.jackson.databind.json.JsonMapper;

/**
 * A JSON codec based on a Jackson 3 mapper. It uses the mapper's modules, mix-ins and serializers. It writes without
 * the mapper's features, naming strategies, default inclusion, root wrapping and date format, because a change to an
 * application's web API must not change stored data. It can still read values that were written with these settings.
 *
 * <p>The codec never enables polymorphic typing, and it deactivates the mapper's default typing.
 */
public final class JacksonCodec implements Codec {

    private final JsonMapper mapper;
    private final boolean writesMapperSettings;

    private JacksonCodec(JsonMapper mapper, boolean writesMapperSettings) {
        this.mapper = mapper;
        this.writesMapperSettings = writesMapperSettings;
    }

    /** Creates a codec with a default mapper. */
    public static JacksonCodec create() {
        return using(JsonMapper.builder().build());
    }

    /**
     * Creates a codec with a copy of the mapper. The copy tolerates unknown and missing properties and reads no type
     * names.
     */
    public static JacksonCodec using(JsonMapper mapper) {
        return new JacksonCodec(mapper, false);
    }

    /**
     * Returns a codec that writes with the mapper's features, naming strategies, root wrapping and date format, so that
     * earlier releases can read its values. Use it only while this node shares topics with nodes of such a release.
     */
    public JacksonCodec writingMapperSettings() {
        return new JacksonCodec(mapper, true);
    }

    @Override
    public <T> PayloadFormat<T> format(Type type) {
        return new JsonFormat<>(mapper.constructType(type), mapper, writesMapperSettings);
    }
}
