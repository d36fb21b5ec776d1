package io.distsync.sample;

import io.distsync.testsupport.docs.Repository;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** The line with the label "Symptom" that begins a section of the runbook. */
record Symptom(String page, String heading, String text) {

    private static final String FOLDER = "docs/operations/";
    private static final List<String> PAGES =
            List.of("runbook.md", "runbook-recovery.md", "postgresql.md", "redis.md", "raft.md", "runbook-recipes.md");
    private static final Pattern SECTION =
            Pattern.compile("^#{2,3} (.+)\\R+\\*\\*Symptom:\\*\\* (.+?)\\.?$", Pattern.MULTILINE);

    static List<Symptom> all() {
        return PAGES.stream()
                .flatMap(page -> SECTION.matcher(Repository.read(FOLDER + page))
                        .results()
                        .map(found -> new Symptom(page, found.group(1), found.group(2))))
                .toList();
    }

    /** Returns the address of the section, as an alert names it. */
    String section() {
        return FOLDER + target();
    }

    /** Returns a Markdown link to the section, for the first page of the runbook. */
    String link() {
        return "[" + text + "](" + target().replace("runbook.md", "") + ")";
    }

    private String target() {
        return page + "#"
                + heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
    }
}
