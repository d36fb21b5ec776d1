package io.distsync.boot.internal.endpoint;

import io.distsync.internal.message.Text;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Collects the body of a write request before Actuator reads it. Actuator would read a body of any size, and it accepts
 * only flat JSON. This class limits the size, and converts objects and arrays to text.
 */
public final class ChangeRequestBody {

    /** Leaves room for a file of 2 MiB in Base64. */
    public static final int MAX_BYTES = 4 << 20;

    /** Most clients read the response only after they have sent the whole body, so the rest is read and discarded. */
    private static final long MAX_DISCARDED_BYTES = 256 << 20;

    private static final int MAX_FIELDS = 100;

    private final ByteArrayOutputStream content = new ByteArrayOutputStream();
    private final Structures structures;
    private long size;

    /** The rule of an endpoint for fields that are objects or arrays. */
    @FunctionalInterface
    public interface Structures {

        /**
         * Returns the text for the object or array at which the parser stands, and moves the parser to its end.
         *
         * @throws IllegalArgumentException if the field cannot have this type
         */
        String toText(String field, JsonParser parser, String json);
    }

    ChangeRequestBody(Structures structures) {
        this.structures = structures;
    }

    /** Adds the next part of the body, and returns whether the caller should continue to read. */
    boolean add(byte[] part, int length) {
        size += length;
        if (size <= MAX_BYTES) {
            content.write(part, 0, length);
        }
        return size <= MAX_DISCARDED_BYTES;
    }

    /**
     * Returns the body for Actuator.
     *
     * @throws IllegalArgumentException if the request must be rejected
     */
    byte[] flatten() {
        if (size > MAX_BYTES) {
            throw new IllegalArgumentException("a request may have at most " + MAX_BYTES + " bytes, but this one has "
                    + (size > MAX_DISCARDED_BYTES ? "more than " + MAX_DISCARDED_BYTES : size));
        }
        byte[] bytes = content.toByteArray();
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
            return flatten(text.startsWith("\uFEFF") ? text.substring(1) : text).getBytes(StandardCharsets.UTF_8);
        } catch (StreamConstraintsException e) {
            throw new IllegalArgumentException(e.getOriginalMessage());
        } catch (CharacterCodingException | JacksonException e) {
            return bytes; // Actuator knows other encodings, and rejects malformed JSON.
        }
    }

    /** Returns the response body for a request that {@link #flatten()} has rejected. */
    static byte[] rejection(IllegalArgumentException reason) {
        return JsonMapper.shared()
                .writeValueAsBytes(
                        Map.of("outcome", "not-applied", "problems", List.of(String.valueOf(reason.getMessage()))));
    }

    private String flatten(String json) {
        StringBuilder flat = new StringBuilder();
        int copied = 0;
        try (JsonParser parser = JsonMapper.shared().createParser(json.toCharArray())) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                return json;
            }
            Set<String> fields = new HashSet<>();
            for (String field = parser.nextName(); field != null; field = parser.nextName()) {
                checkNew(field, fields);
                if (parser.nextToken().isStructStart()) {
                    flat.append(json, copied, offset(parser));
                    flat.append(JsonMapper.shared().writeValueAsString(structures.toText(field, parser, json)));
                    copied = offset(parser) + 1;
                }
            }
        }
        return flat.append(json, copied, json.length()).toString();
    }

    private static void checkNew(String field, Set<String> fields) {
        if (!fields.add(field)) {
            throw new IllegalArgumentException("the field '" + Text.quote(field) + "' occurs twice");
        }
        if (fields.size() > MAX_FIELDS) {
            throw new IllegalArgumentException("a request may have at most " + MAX_FIELDS + " fields");
        }
    }

    /** Returns the text of the object or array at which the parser stands, and moves the parser to its end. */
    public static String sourceOf(JsonParser parser, String json) {
        int start = offset(parser);
        return json.substring(start, offset(parser.skipChildren()) + 1);
    }

    private static int offset(JsonParser parser) {
        return (int) parser.currentTokenLocation().getCharOffset();
    }
}
