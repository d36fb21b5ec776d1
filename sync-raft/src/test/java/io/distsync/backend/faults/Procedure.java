package io.distsync.backend.faults;

import io.distsync.testsupport.docs.Repository;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A procedure of the manual. Every section with numbered steps is a procedure.
 *
 * @param title the heading of the section
 * @param commands the {@code redis-cli} lines in the code blocks of the section, without the program's name
 */
record Procedure(String title, List<String> commands) {

    private static final List<String> PAGES = List.of(
            "docs/operations/runbook.md",
            "docs/operations/runbook-recipes.md",
            "docs/operations/runbook-stores.md",
            "docs/operations/redis-procedures.md",
            "docs/operations/upgrading.md",
            "docs/modes/raft.md");
    private static final Pattern BEFORE_HEADING = Pattern.compile("^(?=#{2,} )", Pattern.MULTILINE);
    private static final Pattern FIRST_STEP = Pattern.compile("^ *1\\. ", Pattern.MULTILINE);
    private static final String PROGRAM = "redis-cli ";

    static List<Procedure> all() {
        return PAGES.stream().map(Repository::read).flatMap(Procedure::parse).toList();
    }

    static Procedure titled(String title) {
        return all().stream()
                .filter(procedure -> procedure.title().equals(title))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException(PAGES + " have no procedure '" + title + "'"));
    }

    static Stream<Procedure> parse(String page) {
        return BEFORE_HEADING
                .splitAsStream(page)
                .filter(section -> FIRST_STEP.matcher(section).find())
                .map(Procedure::of);
    }

    private static Procedure of(String section) {
        List<String> lines = section.lines().map(String::strip).toList();
        return new Procedure(
                lines.get(0).replaceFirst("^#+ ", ""),
                lines.stream()
                        .filter(line -> line.startsWith(PROGRAM))
                        .map(line -> line.substring(PROGRAM.length()))
                        .toList());
    }
}
