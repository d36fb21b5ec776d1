package io.distsync.benchmarks.page;

import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Figures;
import io.distsync.benchmarks.runner.Timeline;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/**
 * Measures all figures and writes them into the manual. It replaces the text between the comments {@code <!-- NAME -->} and
 * {@code <!-- end of NAME -->} of each page.
 */
public final class FiguresPage {

    private static final Path PAGES = Path.of("docs", "operations");
    private static final Path RESULTS = Path.of("sync-benchmarks", "target", "figures");

    private final boolean resume;
    private final PrintStream out;

    private FiguresPage(boolean resume, PrintStream out) {
        this.resume = resume;
        this.out = out;
    }

    /**
     * Runs the command in the root of the repository. A failed measurement leaves the pages unchanged.
     *
     * @param resume whether to keep the results that an interrupted run has saved
     */
    public static void write(boolean resume, PrintStream out) throws IOException {
        Checks.require("the working directory is the root of the repository", Files.isDirectory(PAGES));
        Row.ALL.forEach(Row::select); // fails at once without etcd
        Files.createDirectories(RESULTS);
        new FiguresPage(resume, out).write();
    }

    /** Replaces the table of fleets, and the sentence that precedes it. */
    public static void writeFleets(String caption, List<String> rows) throws IOException {
        fill("fleets.md", "fleets", caption + "\n\n" + Figures.COST_HEADER, rows.stream());
    }

    private void write() throws IOException {
        List<MeasuredRow> rows = new ArrayList<>();
        for (Row row : Row.ALL) {
            rows.add(new MeasuredRow(row, result(row.comparison(), Timeline.class, () -> MeasuredRow.measure(row))));
            out.println(rows.get(rows.size() - 1).markdown());
        }
        IdleCost[] idle =
                result("idle", IdleCost[].class, () -> IdleCost.measure().toArray(IdleCost[]::new));
        String[] sizes =
                result("sizes", String[].class, () -> Footprints.measure().toArray(String[]::new));

        fill("performance.md", "figures", MeasuredRow.HEADER, rows.stream().map(MeasuredRow::markdown));
        fill("performance.md", "idle", IdleCost.HEADER, Stream.of(idle).map(IdleCost::markdown));
        fill("sizing.md", "sizes", Footprints.HEADER, Stream.of(sizes));
        Files.writeString(PAGES.resolve("performance-speed-ups.svg"), Charts.speedUps(rows));
        Files.writeString(PAGES.resolve("performance-warm-up.svg"), Charts.warmUp(rows.get(0)));
    }

    private <T> T result(String name, Class<T> type, Supplier<T> measurement) {
        Path file = RESULTS.resolve(name + ".json");
        if (!resume || !Files.exists(file)) {
            JsonMapper.shared().writeValue(file, measurement.get());
        }
        return JsonMapper.shared().readValue(file, type);
    }

    private static void fill(String page, String name, String header, Stream<String> rows) throws IOException {
        Path file = PAGES.resolve(page);
        String table = rows.collect(Collectors.joining("\n", header + "\n", "\n"));
        Files.writeString(file, replace(Files.readString(file), name, table));
    }

    static String replace(String page, String name, String table) {
        String start = "<!-- " + name + " -->\n";
        int from = page.indexOf(start);
        int to = page.indexOf("<!-- end of " + name + " -->");
        Checks.require("the page has both comments for " + name, from >= 0 && to > from);
        return page.substring(0, from + start.length()) + "\n" + table + "\n" + page.substring(to);
    }
}
