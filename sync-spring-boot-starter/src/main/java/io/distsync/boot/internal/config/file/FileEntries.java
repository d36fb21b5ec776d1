package io.distsync.boot.internal.config.file;

import io.distsync.config.InvalidConfigException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

/** Collects the properties of one file within its limits, and creates the exceptions that point into it. */
public final class FileEntries {

    static final int MAX_DEPTH = 64;

    private static final int MAX_KEYS = 10_000;
    private static final int MAX_KEY_LENGTH = 1_024;

    /** Aliases and nesting repeat text, so the properties can be much larger than the file. */
    private static final int MAX_CHARACTERS = 2 << 20;

    /** The keys of the largest document cannot have more levels in total. */
    private static final int MAX_TOTAL_LEVELS = 128 * 1024;

    private static final Pattern KEY = Pattern.compile("(?:[\\w.-]++|\\[[^\\[\\]]++])++");
    private static final Pattern CONDITION =
            Pattern.compile("(?i)spring\\.(config\\.activate\\..*|profiles(\\[\\d+])?)");

    /** Earlier versions of Spring Boot drop an empty map from a file, and cannot bind an empty value to a map. */
    private static final boolean BINDS_EMPTY_MAPS = bindsEmptyMaps();

    private final String file;
    private final List<Map<String, String>> documents = new ArrayList<>();
    private final Set<String> lists = new LinkedHashSet<>();
    private Map<String, String> document = new LinkedHashMap<>();
    private Map<ConfigurationPropertyName, Definition> definitions = new HashMap<>();
    private Map<String, Integer> listSizes = new HashMap<>();
    private int conditionLine;
    private int keys;
    private int characters;
    private int levels;

    private record Definition(String key, String value, int line) {}

    public FileEntries(String file) {
        this.file = file;
    }

    void add(String key, String value, int line) {
        ConfigurationPropertyName name = name(key, line);
        Definition earlier = definitions.putIfAbsent(name, new Definition(key, value, line));
        if (earlier != null && !earlier.value().equals(value)) {
            String remedy = earlier.key().equals(key)
                    ? "; remove one of them"
                    : " as '" + earlier.key() + "'; remove one of them, or put the keys of a map in brackets";
            throw problem(line, "'" + key + "' has another value in line " + earlier.line() + remedy);
        }
        if (document.putIfAbsent(key, value) == null) {
            count(key.length() + value.length(), name.getNumberOfElements(), line);
        }
        if (conditionLine == 0 && CONDITION.matcher(key).matches()) {
            conditionLine = line;
        }
    }

    void addEmptyMap(String key, int line) {
        if (BINDS_EMPTY_MAPS) {
            add(key, "", line);
        }
    }

    /** Records that the file states all elements of a list. */
    void addList(String name, int size, int line) {
        if (listSizes.computeIfAbsent(name, absent -> size) != size) {
            throw problem(line, "the list '" + name + "' has other elements in an earlier line; remove one of them");
        }
        lists.add(name);
    }

    /** Returns the key of a member of a nested object. */
    String child(String parent, String name, int line) {
        return checkLength(parent.isEmpty() || name.startsWith("[") ? parent + name : parent + "." + name, line);
    }

    /** Ends the current document. The keys of the next one take precedence. */
    void endDocument() {
        if (!document.isEmpty()) {
            documents.add(document);
            document = new LinkedHashMap<>();
            definitions = new HashMap<>();
            listSizes = new HashMap<>();
        }
    }

    public Map<String, String> values() {
        endDocument();
        if (documents.isEmpty()) {
            // Otherwise, the empty file of a failed export could replace a whole document.
            throw problem("the file has no properties");
        }
        if (documents.size() == 1) {
            return documents.get(0);
        }
        if (conditionLine > 0) {
            throw problem(conditionLine, "this part applies only under a condition; import one file for each profile");
        }
        return DocumentLayers.merge(documents, this);
    }

    public Set<String> lists() {
        return Collections.unmodifiableSet(lists);
    }

    private ConfigurationPropertyName name(String key, int line) {
        if (!KEY.matcher(checkLength(key, line)).matches()) {
            // The message omits the key, because a malformed line may be part of a value.
            throw problem(line, "a key consists of A-Z a-z 0-9 . - _, with other characters only inside [ ]");
        }
        ConfigurationPropertyName name = ConfigurationPropertyName.adapt(key, '.');
        if (name.getNumberOfElements() > MAX_DEPTH) {
            throw problem(
                    line, "a key may have at most " + MAX_DEPTH + " levels, but has " + name.getNumberOfElements());
        }
        return name;
    }

    private String checkLength(String key, int line) {
        if (key.length() > MAX_KEY_LENGTH) {
            throw problem(line, "a key may have at most " + MAX_KEY_LENGTH + " characters, but has " + key.length());
        }
        return key;
    }

    private void count(int length, int depth, int line) {
        characters += length;
        levels += depth;
        if (levels > MAX_TOTAL_LEVELS) {
            throw problem(line, "the keys of a file may have at most " + MAX_TOTAL_LEVELS + " levels in total");
        }
        if (++keys > MAX_KEYS) {
            throw problem(line, "a file may have at most " + MAX_KEYS + " keys");
        }
        if (characters > MAX_CHARACTERS) {
            throw problem(line, "the keys and values of a file may have at most " + MAX_CHARACTERS + " characters");
        }
    }

    private static boolean bindsEmptyMaps() {
        try {
            return new Binder(new MapConfigurationPropertySource(Map.of("map", "")))
                    .bind("map", Bindable.mapOf(String.class, String.class))
                    .isBound();
        } catch (BindException e) {
            return false;
        }
    }

    public InvalidConfigException problem(int line, String description) {
        return new InvalidConfigException(List.of(file + ", line " + line + ": " + description));
    }

    public InvalidConfigException problem(String description) {
        return new InvalidConfigException(List.of(file + ": " + description));
    }
}
