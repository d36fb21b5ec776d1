package io.distsync.boot.internal.config.endpoint;

import io.distsync.boot.internal.endpoint.ChangeRequestBody;
import io.distsync.internal.message.Text;
import java.util.StringJoiner;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** Converts an object in the field {@code set} and an array in the field {@code remove} to text. */
final class ChangeFields {

    private ChangeFields() {}

    static String toText(String field, JsonParser parser, String json) {
        if (field.equals("set") && parser.isExpectedStartObjectToken()) {
            return ChangeRequestBody.sourceOf(parser, json);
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
}
