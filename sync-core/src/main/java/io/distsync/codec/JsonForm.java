package io.distsync.codec;

import java.io.ByteArrayOutputStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;

/** A JSON reader and writer for one type and one set of mapper settings. */
final class JsonForm<T> {

    /**
     * The commit size already limits a value, so the parser limits only the nesting depth. That limit is higher than
     * the writer's.
     */
    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNameLength(Integer.MAX_VALUE)
                    .maxNumberLength(Integer.MAX_VALUE)
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNestingDepth(1_000)
                    .build())
            .enable(StreamReadFeature.USE_FAST_BIG_NUMBER_PARSER, StreamReadFeature.USE_FAST_DOUBLE_PARSER)
            .build();

    /** Preserves numbers exactly when a tree is read and written again. */
    private static final JsonMapper TREES = JsonMapper.builder(JSON)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build();

    private final ObjectReader reader;
    private final ObjectWriter writer;

    JsonForm(JsonMapper mapper, JavaType type) {
        reader = mapper.readerFor(type);
        writer = mapper.writerFor(type);
    }

    byte[] write(T value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
        try (JsonGenerator generator = JSON.createGenerator(ObjectWriteContext.empty(), bytes)) {
            writer.writeValue(generator, value);
        }
        return bytes.toByteArray();
    }

    @Nullable
    T read(byte[] bytes) {
        return read(reader, bytes);
    }

    /** Reads a value and records the properties that are unknown or missing. */
    @Nullable
    T read(byte[] bytes, StoredProperties.Differences differences) {
        return read(reader.withAttribute(StoredProperties.Differences.class, differences), bytes);
    }

    private @Nullable T read(ObjectReader reader, byte[] bytes) {
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), bytes)) {
            return reader.readValue(parser);
        }
    }

    static JsonNode tree(byte[] bytes) {
        return TREES.readTree(bytes);
    }

    static byte[] write(JsonNode tree) {
        return TREES.writeValueAsBytes(tree);
    }
}
