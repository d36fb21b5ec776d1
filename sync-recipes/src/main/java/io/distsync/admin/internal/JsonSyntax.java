package io.distsync.admin.internal;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.json.JsonFactory;

/** Checks JSON that a person has written. */
final class JsonSyntax {

    private static final JsonFactory STRICT = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private JsonSyntax() {}

    /**
     * Accepts exactly one JSON value other than {@code null}, in which no object repeats a name.
     *
     * @throws IllegalArgumentException otherwise. The message has the location of the fault, but no content
     */
    static void check(byte[] bytes) {
        try (JsonParser parser = STRICT.createParser(ObjectReadContext.empty(), bytes)) {
            JsonToken first = parser.nextToken();
            parser.skipChildren();
            if (first == null || first == JsonToken.VALUE_NULL || parser.nextToken() != null) {
                throw new IllegalArgumentException("the value must be exactly one JSON value other than null");
            }
        } catch (JacksonException e) {
            TokenStreamLocation at = e.getLocation();
            throw new IllegalArgumentException("the value is not well-formed JSON, or repeats a name"
                    + (at == null ? "" : ", at line " + at.getLineNr() + ", column " + at.getColumnNr()));
        }
    }
}
