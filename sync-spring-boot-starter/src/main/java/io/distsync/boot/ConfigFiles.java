package io.distsync.boot;

import io.distsync.config.InvalidConfigException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import org.springframework.util.ClassUtils;

/**
 * Reads {@code .properties} and YAML files for {@link io.distsync.config.ConfigChange#setAll}. Ambiguous content is
 * rejected. The message names the file and the line, but no value.
 */
public final class ConfigFiles {

    private static final int MAX_BYTES = 2 << 20;

    private ConfigFiles() {}

    /**
     * Parses a file of up to 2 MiB in UTF-8, UTF-16 or UTF-32.
     *
     * @param name the file's name, whose extension selects the format
     * @throws InvalidConfigException if the content is malformed or ambiguous
     */
    public static Map<String, String> parse(String name, byte[] content) {
        return parse(name, content, StandardCharsets.UTF_8);
    }

    /** Parses a file in the given charset, unless its first bytes identify a Unicode encoding. */
    public static Map<String, String> parse(String name, byte[] content, Charset charset) {
        FileEntries entries = new FileEntries(name);
        if (content.length > MAX_BYTES) {
            throw entries.problem(
                    "a file may have at most " + MAX_BYTES + " bytes, but this one has " + content.length);
        }
        // Notepad appends .txt to names with an extension that it does not know.
        String lowerName = name.toLowerCase(Locale.ROOT).replaceFirst("\\.txt$", "");
        if (lowerName.endsWith(".properties")) {
            PropertiesParser.parse(FileDecoder.decode(content, charset, entries), entries);
        } else if (!lowerName.endsWith(".yaml") && !lowerName.endsWith(".yml")) {
            throw entries.problem("the name must end with .properties, .yaml or .yml");
        } else if (ClassUtils.isPresent("org.yaml.snakeyaml.Yaml", ConfigFiles.class.getClassLoader())) {
            YamlParser.parse(FileDecoder.decode(content, charset, entries), entries);
        } else {
            throw entries.problem("YAML needs org.yaml:snakeyaml on the class path");
        }
        return entries.values();
    }
}
