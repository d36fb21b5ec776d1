package io.distsync.boot.internal.config.file;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.util.StringUtils;

/**
 * Parses the {@code .properties} format. {@link Properties} decodes each entry. This class adds line numbers, drops
 * trailing whitespace, and rejects lines that {@code Properties} would silently misread. It also supports Spring Boot's
 * extensions: {@code #---} between documents, and {@code hosts[]=a,b} for a list.
 */
public final class PropertiesParser {

    private static final Pattern KEY_AND_SEPARATOR = Pattern.compile("(?:[^\\\\=:\\s]++|\\\\.)*+\\s*?[=:\\t]");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(u\\p{XDigit}{4}|[tnrf\\\\=:#!,'\" \\t])?");
    private static final Pattern WINDOWS_PATH = Pattern.compile("\\b[A-Za-z]:\\\\[tnrf]");

    private static final Pattern QUOTED = Pattern.compile("[=:]?\\s*+([\"']).*\\1");

    private static final Pattern DOCUMENT_SEPARATOR = Pattern.compile("[#!]---\\s*");
    private static final Pattern ELEMENT = Pattern.compile("\\G(?!\\z)((?:[^\\\\,]++|\\\\.)*+),?", Pattern.DOTALL);

    private PropertiesParser() {}

    public static void parse(String text, FileEntries entries) {
        List<String> lines = text.lines().toList();
        String commentPrefix = "";
        boolean separated = false;
        int next = 0;
        while (next < lines.size()) {
            String raw = lines.get(next++);
            String line = raw.stripLeading();
            int number = next;
            if (line.startsWith("#") || line.startsWith("!")) {
                // As in Spring Boot, a separator next to a comment is only a comment.
                separated = DOCUMENT_SEPARATOR.matcher(raw).matches() && !commentPrefix.equals(line.substring(0, 1));
                commentPrefix = separated ? commentPrefix : line.substring(0, 1);
                continue;
            }
            commentPrefix = "";
            if (line.isEmpty()) {
                continue;
            }
            if (separated) {
                entries.endDocument();
                separated = false;
            }
            StringBuilder entry = new StringBuilder();
            while (endsWithEscape(line)) {
                entry.append(line, 0, line.length() - 1);
                line = next < lines.size() ? lines.get(next++).stripLeading() : "";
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
        Map.Entry<String, String> property = load(stripped);
        if (property.getKey().endsWith("[]")) {
            boolean repeatsSeparator = separator.group().endsWith("\t") && !isTableRow;
            addList(property.getKey(), repeatsSeparator ? rest.substring(1).strip() : rest, line, entries);
        } else {
            entries.add(property.getKey(), property.getValue(), line);
        }
    }

    private static void addList(String key, String elements, int line, FileEntries entries) {
        String name = key.substring(0, key.length() - "[]".length());
        Matcher element = ELEMENT.matcher(elements.isEmpty() ? "," : elements); // Spring Boot reads one empty element.
        int size = 0;
        while (element.find()) {
            entries.add(
                    name + "[" + size++ + "]", load("key=" + element.group(1)).getValue(), line);
        }
        entries.addList(name, size, line);
    }

    private static boolean endsWithEscape(String line) {
        return (line.length() - StringUtils.trimTrailingCharacter(line, '\\').length()) % 2 == 1;
    }

    private static Map.Entry<String, String> load(String entry) {
        try {
            Properties properties = new Properties();
            properties.load(new StringReader(entry));
            String key = properties.stringPropertyNames().iterator().next();
            return Map.entry(key, properties.getProperty(key));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
