package io.distsync.internal.codec;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TreeNode;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.tree.ArrayTreeNode;
import tools.jackson.core.tree.ObjectTreeNode;
import tools.jackson.core.type.ResolvedType;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;

/** Connects a mapper to parsers and generators that ignore the application's stream settings and limits. */
final class Json {

    /**
     * The commit size already limits a value, so the parser limits only the nesting depth. That limit is higher than
     * the writer's.
     */
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNameLength(Integer.MAX_VALUE)
                    .maxNumberLength(Integer.MAX_VALUE)
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNestingDepth(1_000)
                    .build())
            .enable(StreamReadFeature.USE_FAST_BIG_NUMBER_PARSER, StreamReadFeature.USE_FAST_DOUBLE_PARSER)
            .build();

    private static final Lazy<JsonMapper> TREES = new Lazy<>(() -> JsonMapper.builder(FACTORY)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build());

    private final JsonMapper mapper;
    private final ObjectReadContext reading = new Reading();
    private final ObjectWriteContext writing = new Writing();

    Json(JsonMapper mapper) {
        this.mapper = mapper;
    }

    JsonGenerator generator(OutputStream bytes) {
        return FACTORY.createGenerator(writing, bytes);
    }

    byte[] write(ObjectWriter writer, @Nullable Object value) {
        return write(writer, value, new BoundedBytes(Integer.MAX_VALUE));
    }

    byte[] write(ObjectWriter writer, @Nullable Object value, BoundedBytes bytes) {
        try (JsonGenerator generator = generator(bytes)) {
            writer.writeValue(generator, value);
        }
        return bytes.toByteArray();
    }

    @SuppressWarnings("TypeParameterUnusedInFormals") // the reader knows the type
    <T> @Nullable T read(ObjectReader reader, byte[] bytes) {
        try (JsonParser parser = FACTORY.createParser(reading, bytes)) {
            return reader.readValue(parser);
        }
    }

    /** Parses JSON without rounding its numbers. */
    static JsonNode tree(byte[] bytes) {
        return TREES.get().readTree(bytes);
    }

    /** Consumes the parser's current value and returns it as {@code "name":value}, with its numbers unchanged. */
    static byte[] copyProperty(String name, JsonParser parser) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator generator = FACTORY.createGenerator(ObjectWriteContext.empty(), bytes)) {
            generator.writeStartObject().writeName(name);
            int depth = 0;
            do {
                if (parser.currentToken().isNumeric()) {
                    generator.writeNumber(parser.getString());
                } else {
                    generator.copyCurrentEvent(parser);
                }
                depth += parser.currentToken().isStructStart() ? 1 : 0;
                depth -= parser.currentToken().isStructEnd() ? 1 : 0;
            } while (depth > 0 && parser.nextToken() != null);
            generator.writeEndObject();
        }
        return Arrays.copyOfRange(bytes.toByteArray(), 1, bytes.size() - 1);
    }

    /** Serves deserializers that call {@link JsonParser#readValueAsTree} or {@link JsonParser#readValueAs}. */
    @SuppressWarnings("TypeParameterUnusedInFormals") // Jackson declares these methods
    private final class Reading extends ObjectReadContext.Base {

        private ObjectReader nested() {
            return mapper.reader()
                    .without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .without(DeserializationFeature.UNWRAP_ROOT_VALUE);
        }

        @Override
        public JsonFactory tokenStreamFactory() {
            return FACTORY;
        }

        @Override
        public ObjectTreeNode createObjectNode() {
            return mapper.createObjectNode();
        }

        @Override
        public ArrayTreeNode createArrayNode() {
            return mapper.createArrayNode();
        }

        @Override
        public <T extends TreeNode> T readTree(JsonParser parser) {
            return nested().forType(JsonNode.class).readValue(parser);
        }

        @Override
        public <T> T readValue(JsonParser parser, Class<T> type) {
            return nested().forType(type).readValue(parser);
        }

        @Override
        public <T> T readValue(JsonParser parser, TypeReference<T> type) {
            return nested().forType(type).readValue(parser);
        }

        @Override
        public <T> T readValue(JsonParser parser, ResolvedType type) {
            return nested().forType((JavaType) type).readValue(parser);
        }
    }

    /** Serves serializers that call {@link JsonGenerator#writePOJO} or {@link JsonGenerator#writeTree}. */
    private final class Writing extends ObjectWriteContext.Base {

        @Override
        public JsonFactory tokenStreamFactory() {
            return FACTORY;
        }

        @Override
        public void writeValue(JsonGenerator generator, Object value) {
            mapper.writer().without(SerializationFeature.WRAP_ROOT_VALUE).writeValue(generator, value);
        }

        @Override
        public void writeTree(JsonGenerator generator, TreeNode tree) {
            writeValue(generator, tree);
        }
    }
}
