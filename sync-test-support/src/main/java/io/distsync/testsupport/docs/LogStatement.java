package io.distsync.testsupport.docs;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A statement in a published module that logs above DEBUG.
 *
 * @param event the {@linkplain DeclaredLogEvent#constant constant} of the event
 * @param format the message, with {@code {}} placeholders
 */
public record LogStatement(Path source, String event, String format) {

    /** Captures string literals that are joined with plus signs. */
    static final String LITERALS = "((?:\"(?:[^\"\\\\]|\\\\.)*\"\\s*\\+?\\s*)+)";

    private static final Pattern STATEMENT =
            Pattern.compile("\\b(\\w*LogEvent)\\s*\\.(\\w+)\\s*\\.on\\(log\\)[^;]*?\\.log\\(\\s*" + LITERALS);
    private static final Pattern LITERAL = Pattern.compile("\"((?:[^\"\\\\]|\\\\.)*)\"");

    /** Returns all such statements in the published sources. */
    public static List<LogStatement> all() {
        return Repository.publishedSources().stream()
                .flatMap(source -> STATEMENT
                        .matcher(Repository.read(source))
                        .results()
                        .map(found -> new LogStatement(
                                source, found.group(1) + "." + found.group(2), joined(found.group(3)))))
                .toList();
    }

    static String joined(String literals) {
        return LITERAL.matcher(literals).results().map(found -> found.group(1)).collect(Collectors.joining());
    }
}
