package io.distsync.boot;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.util.StringUtils;

/**
 * Parses the {@code .properties} format. {@link Properties} decodes each entry. This class adds line numbers, drops
 * trailing whitespace, and rejects lines that {@code Properties} would silently misread.
 */
final class PropertiesParser {

    private static final Pattern KEY_AND_SEPARATOR = Pattern.compile("(?:[^\\\\=:\\s]++|\\\\.)*+\\s*?[=:\\t]");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(u\\p{XDigit}{4}|[tnrf\\\\=:#!'\" \\t])?");
    private static final Pattern WINDOWS_PATH = Pattern.compile("\\b[A-Za-z]:\\\\[tnrf]");

    private static final Pattern QUOTED = Pattern.compile("[=:]?\\s*+([\"']).*\\1");

    private PropertiesParser() {}

    static void parse(String text, FileEntries entries) {
        List<String> lines = text.lines().map(String::stripLeading).toList();
        int next = 0;
        while (next < lines.size()) {
            String line = lines.get(next++);
            int number = next;
            if (line.matches("[#!]---\\s*")) {
                throw entries.secondDocument(number);
            }
            if (line.isEmpty() || line.startsWith("#") || line.startsWith("!")) {
                continue;
            }
            StringBuilder entry = new StringBuilder();
            while (endsWithEscape(line)) {
                entry.append(line, 0, line.length() - 1);
                line = next < lines.size() ? lines.get(next++) : "";
            }
            parseEntry(entry.append(line).toString(), number, entries);
        }
    }

    private static void parseEntry(String entry, int line, FileEntries entries) {
        Matcher separator = KEY_AND_SEPARATOR.matcher(entry);
        if (!separator.lookingAt()) {
            throw entries.problem(
                    line, "expected a key, then '=', ':' or a tab, then the value; a comment begins with #");
        }
        String stripped = entry.stripTrailing();
        if (endsWithEscape(stripped)) {
            throw entries.problem(
                    line, "whitespace follows the last backslash; remove it, or write a space as \\u0020");
        }
        if (WINDOWS_PATH.matcher(entry).find()
                || ESCAPE.matcher(entry).results().anyMatch(escape -> escape.group(1) == null)) {
            throw entries.problem(
                    line, "a single backslash starts an escape; write \\\\ for a backslash, as in a path");
        }
        String rest = entry.substring(separator.end()).strip();
        boolean isTableRow = separator.group().endsWith("\t") && !rest.startsWith("=") && !rest.startsWith(":");
        if (isTableRow && (rest.startsWith("\"") || rest.contains("\t"))) {
            throw entries.problem(
                    line,
                    "the row has quotes or a third column, which may or may not belong to the value; write key=value");
        }
        if (QUOTED.matcher(rest).matches()) {
            throw entries.problem(
                    line,
                    "the quotes would become part of the value; remove them, or put a backslash before the first one");
        }
        load(stripped).forEach((key, value) -> entries.add((String) key, (String) value, line));
    }

    private static boolean endsWithEscape(String line) {
        return (line.length() - StringUtils.trimTrailingCharacter(line, '\\').length()) % 2 == 1;
    }

    private static Properties load(String entry) {
        try {
            Properties properties = new Properties();
            properties.load(new StringReader(entry));
            return properties;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
