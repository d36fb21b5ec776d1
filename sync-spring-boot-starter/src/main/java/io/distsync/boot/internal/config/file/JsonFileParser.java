package io.distsync.boot.internal.config.file;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;

/** Flattens a JSON object to the keys that the same YAML would have. Numbers keep their text. */
public final class JsonFileParser {

    private static final JsonFactory JSON = new JsonFactory();

    private final JsonParser parser;
    private final FileEntries entries;

    private JsonFileParser(JsonParser parser, FileEntries entries) {
        this.parser = parser;
        this.entries = entries;
    }

    /** Omits the messages of Jackson's syntax errors, because they quote the file. */
    public static void parse(String text, FileEntries entries) {
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), text)) {
            new JsonFileParser(parser, entries).parseRoot();
        } catch (StreamConstraintsException e) {
            throw entries.problem(e.getOriginalMessage());
        } catch (JacksonException e) {
            TokenStreamLocation location = e.getLocation();
            throw location == null
                    ? entries.problem("invalid JSON")
                    : entries.problem(
                            location.getLineNr(),
                            "invalid JSON at column " + location.getColumnNr()
                                    + "; put text in double quotes, and remove comments and trailing commas");
        }
    }

    private void parseRoot() {
        if (parser.nextToken() != JsonToken.START_OBJECT) {
            throw entries.problem(line(), "expected a JSON object");
        }
        flattenObject("");
        if (parser.nextToken() != null) {
            throw entries.problem(line(), "text follows the JSON object");
        }
    }

    private void flatten(String key) {
        if (parser.streamReadContext().getNestingDepth() > FileEntries.MAX_DEPTH) {
            throw entries.problem(line(), "a key may have at most " + FileEntries.MAX_DEPTH + " levels");
        }
        switch (parser.currentToken()) {
            case START_OBJECT -> flattenObject(key);
            case START_ARRAY -> flattenArray(key);
            case VALUE_NULL ->
                throw entries.problem(line(), "null is ambiguous; write \"\" for an empty value, or remove the key");
            default -> entries.add(key, parser.getString(), line());
        }
    }

    private void flattenObject(String key) {
        String name = parser.nextName();
        if (name == null && !key.isEmpty()) {
            entries.addEmptyMap(key, line());
        }
        for (; name != null; name = parser.nextName()) {
            parser.nextToken();
            flatten(entries.child(key, name, line()));
        }
    }

    private void flattenArray(String key) {
        int size = 0;
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            flatten(entries.child(key, "[" + size++ + "]", line()));
        }
        if (size == 0) {
            entries.add(key, "", line());
        }
        entries.addList(key, size, line());
    }

    private int line() {
        return parser.currentTokenLocation().getLineNr();
    }
}
