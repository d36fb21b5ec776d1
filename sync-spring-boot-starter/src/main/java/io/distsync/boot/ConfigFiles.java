package io.distsync.boot;

import io.distsync.boot.internal.config.file.FileEntries;
import io.distsync.boot.internal.config.file.JsonFileParser;
import io.distsync.boot.internal.config.file.PropertiesParser;
import io.distsync.boot.internal.config.file.YamlParser;
import io.distsync.config.ConfigChange;
import io.distsync.config.InvalidConfigException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.util.ClassUtils;

/**
 * Reads {@code .properties}, YAML and JSON files for {@link ConfigChange#setAll}. Ambiguous content is
 * rejected. The message names the file and the line, but no value.
 */
public final class ConfigFiles {

    private static final int MAX_BYTES = 2 << 20;
    private static final String MARK = "\uFEFF";

    /** Also matches the character that replaces invalid bytes. */
    private static final Pattern NO_TEXT = Pattern.compile("[\\p{Cc}\uFEFF\uFFFD&&[^\\t\\f]]");

    private ConfigFiles() {}

    /**
     * Parses a file of up to 2 MiB and 10,000 keys in UTF-8, or in UTF-16 with a byte-order mark. If the file has several documents, the
     * later ones take precedence.
     *
     * @param name the file's name, whose extension selects the format
     * @throws InvalidConfigException if the content is malformed or ambiguous
     */
    public static Map<String, String> parse(String name, byte[] content) {
        return parse(name, content, StandardCharsets.UTF_8);
    }

    /** Parses a file in the given charset, unless it has a byte-order mark. */
    public static Map<String, String> parse(String name, byte[] content, Charset charset) {
        return read(name, content, charset).values();
    }

    /**
     * Adds edits to a change. Unlike in a file, a key such as {@code hosts[0]} changes only that element. A JSON array or
     * the line {@code hosts[]=a,b} replaces a whole list.
     *
     * @param text a JSON object, or lines in the {@code .properties} format
     * @throws InvalidConfigException if the text is malformed or ambiguous
     */
    public static void edit(ConfigChange change, String text) {
        String name = text.stripLeading().startsWith("{") ? "set.json" : "set.properties";
        FileEntries entries = read(name, text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
        Map<String, String> values = entries.values();
        entries.lists().forEach(list -> change.set(list, ""));
        values.forEach(change::set);
    }

    private static FileEntries read(String name, byte[] content, Charset charset) {
        FileEntries entries = new FileEntries(name);
        if (content.length > MAX_BYTES) {
            throw entries.problem(
                    "a file may have at most " + MAX_BYTES + " bytes, but this one has " + content.length);
        }
        // Notepad appends .txt to names with an extension that it does not know.
        String lowerName = name.toLowerCase(Locale.ROOT).replaceFirst("\\.txt$", "");
        if (lowerName.endsWith(".properties")) {
            PropertiesParser.parse(decode(content, charset, entries), entries);
        } else if (lowerName.endsWith(".json")) {
            JsonFileParser.parse(decode(content, charset, entries), entries);
        } else if (!lowerName.endsWith(".yaml") && !lowerName.endsWith(".yml")) {
            throw entries.problem("the name must end with .properties, .yaml, .yml or .json");
        } else if (ClassUtils.isPresent("org.yaml.snakeyaml.Yaml", ConfigFiles.class.getClassLoader())) {
            YamlParser.parse(decode(content, charset, entries), entries);
        } else {
            throw entries.problem("YAML needs org.yaml:snakeyaml on the class path");
        }
        return entries;
    }

    /** Returns the text, with {@code \n} as the line separator. */
    private static String decode(byte[] content, Charset given, FileEntries entries) {
        Charset charset = Stream.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16BE, StandardCharsets.UTF_16LE)
                .filter(each -> new String(content, 0, Math.min(content.length, 4), each).startsWith(MARK))
                .findFirst()
                .orElse(given);
        List<String> lines = new String(content, charset)
                .replaceFirst("^" + MARK, "")
                .lines()
                .toList();
        for (int i = 0; i < lines.size(); i++) {
            if (NO_TEXT.matcher(lines.get(i)).find()) {
                throw entries.problem(
                        i + 1,
                        "the text is not valid " + charset
                                + " or has a control character; save it as UTF-8, or specify its charset,"
                                + " such as windows-1252");
            }
        }
        return String.join("\n", lines) + "\n";
    }
}
