package io.distsync.soak;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Renders the outcome of a run as Markdown and CSV. */
final class Report {

    private final Outcome outcome;
    private final String name;

    Report(Outcome outcome) {
        this.outcome = outcome;
        this.name = outcome.plan().mode().argument();
    }

    /** Writes the samples and the tables into the folder. */
    void write(Path folder) throws IOException {
        Files.createDirectories(folder);
        Files.writeString(
                folder.resolve(name + ".csv"),
                outcome.samples().stream()
                        .map(Sample::csv)
                        .collect(Collectors.joining("\n", Sample.HEADER + "\n", "\n")));
        Files.writeString(folder.resolve(name + ".md"), markdown());
    }

    String markdown() {
        Plan plan = outcome.plan();
        StringBuilder text = new StringBuilder();
        text.append("### ").append(plan.mode().title()).append("\n\n");
        text.append(String.format(
                Locale.ROOT,
                "**%s.** %d minutes of load, %d nodes with %d workers each; %s; %s %s, JDK %s, %d processors, heap of at"
                        + " most %d MB; seed %d.\n\n",
                outcome.passed() ? "Passed" : "Failed",
                plan.length().toMinutes(),
                Plan.NODES,
                plan.workers(),
                outcome.store(),
                System.getProperty("os.name"),
                System.getProperty("os.arch"),
                System.getProperty("java.vm.version"),
                Runtime.getRuntime().availableProcessors(),
                Runtime.getRuntime().maxMemory() >> 20,
                plan.seed()));
        text.append("| resource | first half → second half | limit | |\n|---|---|---|---|\n");
        outcome.levels().forEach(level -> text.append(level.row()).append('\n'));
        text.append(
                plan.judgesLevels() ? "\n" : "\nThe run is too short to level off, so growth does not fail it.\n\n");
        outcome.leaks().forEach(left -> text.append("- Leaked: ").append(left).append('\n'));
        outcome.violations()
                .forEach(violations -> text.append("- Violation: ")
                        .append(firstLine(violations))
                        .append('\n'));
        text.append("| operation | done | not applied | unknown |\n|---|---|---|---|\n");
        outcome.operations().all().forEach((kind, results) -> row(text, kind, results));
        row(text, "all", new long[] {
            outcome.operations().total(EventCounts.Result.DONE),
            outcome.operations().total(EventCounts.Result.NOT_APPLIED),
            outcome.operations().total(EventCounts.Result.UNKNOWN)
        });
        text.append("\n| fault | count |\n|---|---|\n");
        counts(text, outcome.faults());
        text.append("\n| planned operation | count |\n|---|---|\n");
        counts(text, outcome.procedures());
        text.append("\n| observed event | count |\n|---|---|\n");
        counts(text, outcome.observations());
        text.append("\nThreads in the final idle phase: ")
                .append(outcome.threads().entrySet().stream()
                        .map(each -> each.getValue() + " `" + each.getKey() + "`")
                        .collect(Collectors.joining(", ")))
                .append(".\n");
        return text.toString();
    }

    private static void row(StringBuilder text, String kind, long[] results) {
        text.append(String.format(Locale.ROOT, "| %s | %,d | %,d | %,d |\n", kind, results[0], results[1], results[2]));
    }

    private static void counts(StringBuilder text, EventCounts counts) {
        for (Map.Entry<String, long[]> each : counts.all().entrySet()) {
            text.append(String.format(Locale.ROOT, "| %s | %,d |\n", each.getKey(), each.getValue()[0]));
        }
    }

    private static String firstLine(String text) {
        List<String> lines = text.lines().toList();
        return lines.isEmpty() ? "" : lines.get(0);
    }
}
