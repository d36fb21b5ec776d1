package io.distsync.backend.faults;

import io.distsync.testsupport.docs.Repository;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A procedure of the manual. Every section with numbered steps is a procedure.
 *
 * @param title the heading of the section
 * @param commands the SQL statements and command lines in the code blocks of the section; {@code redis-cli} lines lack
 *     the name of the program
 */
record Procedure(String title, List<String> commands) {

    static final List<String> GENERAL_PAGES = List.of(
            "docs/operations/runbook.md",
            "docs/operations/runbook-recipes.md",
            "docs/operations/redis.md",
            "docs/operations/upgrading.md",
            "docs/operations/backup.md",
            "docs/operations/raft.md");
    static final List<String> POSTGRES_PAGES = List.of("docs/operations/postgresql.md");

    private static final Pattern BEFORE_HEADING = Pattern.compile("^(?=#{2,} )", Pattern.MULTILINE);
    private static final Pattern FIRST_STEP = Pattern.compile("^ *1\\. ", Pattern.MULTILINE);
    private static final Pattern BLOCK = Pattern.compile("```(sql|bash)\\R(.*?)```", Pattern.DOTALL);
    private static final Pattern PROGRAM = Pattern.compile("(redis-cli|pg_dump|pg_restore|createdb) ");

    static List<Procedure> all() {
        return on(pages());
    }

    static List<Procedure> on(List<String> pages) {
        return pages.stream().map(Repository::read).flatMap(Procedure::parse).toList();
    }

    static Procedure titled(String title) {
        return all().stream()
                .filter(procedure -> procedure.title().equals(title))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException("the manual has no procedure '" + title + "'"));
    }

    static Stream<Procedure> parse(String page) {
        return BEFORE_HEADING
                .splitAsStream(page)
                .filter(section -> FIRST_STEP.matcher(section).find())
                .map(Procedure::of);
    }

    /** Returns the sections of all pages that have no numbered steps, such as those of the symptoms. */
    static Stream<String> otherSections() {
        return pages().stream()
                .map(Repository::read)
                .flatMap(BEFORE_HEADING::splitAsStream)
                .filter(section -> !FIRST_STEP.matcher(section).find());
    }

    /** Returns the commands in the code blocks of a text. */
    static List<String> commandsIn(String text) {
        return BLOCK.matcher(text)
                .results()
                .flatMap(block -> block.group(1).equals("sql") ? statements(block.group(2)) : lines(block.group(2)))
                .toList();
    }

    private static List<String> pages() {
        return Stream.concat(GENERAL_PAGES.stream(), POSTGRES_PAGES.stream()).toList();
    }

    private static Procedure of(String section) {
        return new Procedure(section.lines().findFirst().orElseThrow().replaceFirst("^#+ ", ""), commandsIn(section));
    }

    private static Stream<String> statements(String block) {
        return Stream.of(block.strip().split(";")).map(sql -> sql.strip().replaceAll("\\s+", " "));
    }

    private static Stream<String> lines(String block) {
        return block.lines()
                .map(String::strip)
                .filter(line -> PROGRAM.matcher(line).lookingAt())
                .map(line -> line.replaceFirst("^redis-cli ", ""));
    }
}
