package io.distsync.testsupport.docs;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A constant of an enum whose name ends with {@code LogEvent}. The constants are read from the sources, because no test
 * has all published modules on its class path.
 *
 * @param constant the names of the enum and the constant, such as {@code LogEvent.VIEW_RESET}
 */
public record DeclaredLogEvent(String constant, String id, String level, String meaning) {

    private static final Pattern CONSTANT = Pattern.compile(
            "^ {4}(\\w+)\\(\\s*\"([^\"]*)\",\\s*Level\\.(\\w+),\\s*" + LogStatement.LITERALS, Pattern.MULTILINE);

    /** Returns the events of all published modules, ordered by the name of their enum. */
    public static List<DeclaredLogEvent> all() {
        return Repository.publishedSources().stream()
                .filter(source -> typeOf(source).endsWith("LogEvent"))
                .sorted(Comparator.comparing((Path source) -> !typeOf(source).equals("LogEvent"))
                        .thenComparing(DeclaredLogEvent::typeOf))
                .flatMap(DeclaredLogEvent::in)
                .toList();
    }

    private static Stream<DeclaredLogEvent> in(Path source) {
        return CONSTANT.matcher(Repository.read(source))
                .results()
                .map(found -> new DeclaredLogEvent(
                        typeOf(source) + "." + found.group(1),
                        found.group(2),
                        found.group(3),
                        LogStatement.joined(found.group(4))));
    }

    private static String typeOf(Path source) {
        return source.getFileName().toString().replace(".java", "");
    }
}
