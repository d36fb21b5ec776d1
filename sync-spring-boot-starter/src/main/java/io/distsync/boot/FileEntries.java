package io.distsync.boot;

import io.distsync.config.InvalidConfigException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/** Collects the properties of one file, and creates the exceptions that point into it. */
final class FileEntries {

    private static final int MAX_KEY_LENGTH = 1_024;
    private static final Pattern KEY = Pattern.compile("(?:[\\w.-]++|\\[[^\\[\\]]++])++");

    private final String file;
    private final Map<ConfigurationPropertyName, Definition> definitions = new LinkedHashMap<>();

    private record Definition(String key, String value, int line) {}

    FileEntries(String file) {
        this.file = file;
    }

    void add(String key, String value, int line) {
        if (key.length() > MAX_KEY_LENGTH) {
            throw problem(line, "a key may have at most " + MAX_KEY_LENGTH + " characters, but has " + key.length());
        }
        if (!KEY.matcher(key).matches()) {
            // The message omits the key, because a malformed line may be part of a value.
            throw problem(line, "a key consists of A-Z a-z 0-9 . - _, with other characters only inside [ ]");
        }
        Definition earlier =
                definitions.putIfAbsent(ConfigurationPropertyName.adapt(key, '.'), new Definition(key, value, line));
        if (earlier != null && !earlier.value().equals(value)) {
            throw problem(line, "'" + key + "' has another value in line " + earlier.line() + "; remove one of them");
        }
    }

    Map<String, String> values() {
        if (definitions.isEmpty()) {
            // Otherwise, the empty file of a failed export could replace a whole document.
            throw problem("the file has no properties");
        }
        Map<String, String> values = new LinkedHashMap<>();
        definitions.values().forEach(definition -> values.put(definition.key(), definition.value()));
        return values;
    }

    InvalidConfigException secondDocument(int line) {
        return problem(line, "a second document begins; import one file for each profile");
    }

    InvalidConfigException problem(int line, String description) {
        return new InvalidConfigException(List.of(file + ", line " + line + ": " + description));
    }

    InvalidConfigException problem(String description) {
        return new InvalidConfigException(List.of(file + ": " + description));
    }
}
