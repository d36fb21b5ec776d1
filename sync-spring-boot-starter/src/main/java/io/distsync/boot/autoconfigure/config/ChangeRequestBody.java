package io.distsync.boot.autoconfigure.config;

import io.distsync.internal.message.Text;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.StringJoiner;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Collects the body of a write request before Actuator reads it. Actuator would read a body of any size, and it accepts
 * only flat JSON. This class limits the size, and converts an object in {@code set} and an array in {@code remove} to text.
 */
final class ChangeRequestBody {

    /** Leaves room for a file of 2 MiB in Base64. */
    static final int MAX_BYTES = 4 << 20;

    /** Most clients read the response only after they have sent the whole body, so the rest is read and discarded. */
    private static final long MAX_DISCARDED_BYTES = 256 << 20;

    private static final int MAX_FIELDS = 100;

    private final ByteArrayOutputStream content = new ByteArrayOutputStream();
    private long size;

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
                .writeValueAsBytes(SyncConfigEndpoint.badRequest(String.valueOf(reason.getMessage()))
                        .getBody());
    }

    private static String flatten(String json) {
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
                    flat.append(JsonMapper.shared().writeValueAsString(toText(field, parser, json)));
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

    private static String toText(String field, JsonParser parser, String json) {
        if (field.equals("set") && parser.isExpectedStartObjectToken()) {
            int start = offset(parser);
            return json.substring(start, offset(parser.skipChildren()) + 1);
        }
        if (field.equals("remove") && parser.isExpectedStartArrayToken()) {
            StringJoiner names = new StringJoiner("\n");
            while (parser.nextToken() == JsonToken.VALUE_STRING) {
                names.add(parser.getString());
            }
            if (parser.currentToken() == JsonToken.END_ARRAY) {
                return names.toString();
            }
        }
        throw new IllegalArgumentException("the field '" + Text.quote(field)
                + "' has the wrong type; only set can be an object, and only remove an array of strings");
    }

    private static int offset(JsonParser parser) {
        return (int) parser.currentTokenLocation().getCharOffset();
    }
}
