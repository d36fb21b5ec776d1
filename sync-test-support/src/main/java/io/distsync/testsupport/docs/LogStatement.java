package io.distsync.testsupport.docs;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A statement in a published module that logs above DEBUG.
 *
 * @param event the name of the {@code LogEvent} constant
 * @param format the message, with {@code {}} placeholders
 */
public record LogStatement(Path source, String event, String format) {

    private static final Pattern STATEMENT = Pattern.compile(
            "\\bLogEvent\\s*\\.(\\w+)\\s*\\.on\\(log\\)[^;]*?\\.log\\(\\s*((?:\"(?:[^\"\\\\]|\\\\.)*\"\\s*\\+?\\s*)+)");
    private static final Pattern LITERAL = Pattern.compile("\"((?:[^\"\\\\]|\\\\.)*)\"");

    /** Returns all such statements in the published sources. */
    public static List<LogStatement> all() {
        return Repository.publishedSources().stream()
                .flatMap(source -> STATEMENT
                        .matcher(Repository.read(source))
                        .results()
                        .map(found -> new LogStatement(source, found.group(1), joined(found.group(2)))))
                .toList();
    }

    private static String joined(String literals) {
        return LITERAL.matcher(literals).results().map(found -> found.group(1)).collect(Collectors.joining());
    }
}
