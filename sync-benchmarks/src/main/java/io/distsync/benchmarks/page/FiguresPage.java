package io.distsync.benchmarks.page;

import io.distsync.benchmarks.map.MapFigures;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Figures;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Measures all figures and writes them into the manual, the READMEs and the results of this module. It replaces the text between the
 * comments {@code <!-- NAME -->} and {@code <!-- end of NAME -->} of each page.
 */
public final class FiguresPage {

    private static final Path PAGES = Path.of("docs", "operations");
    private static final Path PERFORMANCE = PAGES.resolve("performance.md");
    private static final Path SIZING = PAGES.resolve("sizing.md");
    private static final Path RESULTS = Path.of("sync-benchmarks", "RESULTS.md");
    private static final Path CHARTS = RESULTS.resolveSibling("charts");

    /**
     * The tables that can be measured alone. The sizes and the maps come first, because they need an otherwise unused heap.
     * The libraries come last, because Hazelcast's member keeps running.
     */
    public enum Part {
        SIZES,
        MAPS,
        DELAY,
        NODES,
        LOOPBACK,
        OVERLOAD,
        KEYS,
        CALLS,
        LIBRARIES;

        /** Returns the part with this name on the command line. */
        public static Part named(String name) {
            return Stream.of(values())
                    .filter(part -> part.name().equalsIgnoreCase(name))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("Unknown part or option: " + name));
        }
    }

    private final int percent;
    private final List<Row> loopback;
    private final PrintStream out;
    private final FleetRuns fleets;

    /**
     * Prepares a run in the root of the repository.
     *
     * @param percent scales the duration of the comparisons
     * @param modes limits the table without a delay to the rows of these modes, unless it is empty
     * @param out receives each row as soon as it is measured
     */
    public FiguresPage(int percent, List<String> modes, PrintStream out) {
        this.loopback = modes.isEmpty()
                ? Row.ALL
                : modes.stream().map(Row::inMode).flatMap(List::stream).toList();
        Checks.require("the working directory is the root of the repository", Files.isDirectory(PAGES));
        this.percent = percent;
        this.out = out;
        this.fleets = new FleetRuns(Duration.ofMillis(10L * percent), out);
    }

    /** Measures a part, and rewrites its tables and charts. A failed measurement leaves them unchanged. */
    public void write(Part part) throws IOException {

        switch (part) {
            case SIZES -> fill(SIZING, "sizes", Footprints.HEADER, Footprints.measure().stream());
            case MAPS -> writeMaps();
            case DELAY ->
                fill(
                        RESULTS,
                        "delay",
                        FleetRow.HEADER,
                        fleets.singleNodes().stream().map(FleetRow::markdown));
            case NODES -> writeNodes();

            case LOOPBACK -> writeLoopback();
            case OVERLOAD -> writeOverload();

            case KEYS -> {
                fill(
                        PERFORMANCE,
                        "keys",
                        MapTable.HEADER,
                        fleets.randomKeys().stream().flatMap(MapTable::rows));
                fill(
                        PERFORMANCE,
                        "arrivals",
                        MapTable.HEADER,
                        fleets.randomArrivals().stream().flatMap(MapTable::rows));
            }
            case CALLS ->
                fill(
                        PERFORMANCE,
                        "calls",
                        CallTable.HEADER,
                        fleets.everydayCalls().stream().map(CallTable::row));
            case LIBRARIES -> writeLibraries();
        }
    }

    private void writeLibraries() throws IOException {
        List<Figures> transfers = fleets.transfers("redis");
        Stream<Figures> bothStores = Stream.concat(transfers.stream(), fleets.transfers("postgres").stream());
        LibraryTable table = fleets.libraries();
        Figures slowFunctions = fleets.slowFunctions();
        List<Figures> manyCallers = fleets.manyCallers();
        fill(PERFORMANCE, "many callers", MapTable.HEADER, manyCallers.stream().flatMap(MapTable::rows));
        fill(PERFORMANCE, "libraries", LibraryTable.HEADER, table.medians());
        fill(PERFORMANCE, "speed-ups", LibraryTable.SPEED_UP_HEADER, table.speedUps());
        fill(PERFORMANCE, "slow functions", MapTable.HEADER, MapTable.rows(slowFunctions));
        fill(PERFORMANCE, "transfers", MapTable.HEADER, bothStores.flatMap(MapTable::rows));
        List<Figures> summary = List.of(
                table.singleThread(),
                table.hotKey(),
                table.randomKeys(),
                slowFunctions,
                transfers.get(1),
                table.listener());
        for (ReadmeTable readme : ReadmeTable.LANGUAGES) {
            fill(readme.file(), "libraries", readme.header(), readme.rows(summary));
        }
    }

    private void writeMaps() throws IOException {
        List<MapFigures> modes = new ArrayList<>();
        for (MapFigures.Mode mode : MapFigures.Mode.values()) {
            MapFigures figures = MapFigures.measure(mode, MapFigures.FULL_SIZE, MapFigures.ROUNDS);
            out.println(figures.loadRows() + "\n" + figures.changeRow());
            modes.add(figures);
        }
        fill(RESULTS, "loads", MapFigures.LOAD_HEADER, modes.stream().map(MapFigures::loadRows));
        fill(RESULTS, "changes", MapFigures.CHANGE_HEADER, modes.stream().map(MapFigures::changeRow));
    }

    private void writeOverload() throws IOException {
        List<Double> inTable = List.of(2.0, 10.0);
        List<List<Peak.Result>> inChart = Stream.of(Peak.Client.REDIS, Peak.Client.LETTUCE)
                .map(client -> peaks(client, List.of(0.5, 1.0, 2.0, 10.0)))
                .toList();
        Stream<List<Peak.Result>> others = Stream.of(Peak.Client.KAFKA, Peak.Client.POSTGRES, Peak.Client.RAFT)
                .map(client -> peaks(client, inTable));
        fill(
                RESULTS,
                "overload",
                Peak.HEADER,
                Stream.concat(inChart.stream(), others)
                        .flatMap(List::stream)
                        .filter(peak -> inTable.contains(peak.factor()))
                        .map(Peak.Result::markdown));
        Files.writeString(CHARTS.resolve("overload.svg"), Charts.byLoad(inChart));
    }

    private List<Peak.Result> peaks(Peak.Client client, List<Double> factors) {
        List<Peak.Result> peaks = new ArrayList<>();
        for (double factor : factors) {
            Peak.Result peak = Peak.measure(client, factor, Duration.ofMillis(600L * percent));
            out.println(peak.markdown());
            peaks.add(peak);
        }
        return peaks;
    }

    private void writeNodes() throws IOException {
        List<Charts.Series> states = fleets.states();
        Stream<FleetRow> rows = Stream.concat(
                        states.stream().map(Charts.Series::rows), Stream.of(fleets.locks(), fleets.roomy()))
                .flatMap(List::stream);
        fill(
                RESULTS,
                "nodes",
                FleetRow.HEADER,
                rows.filter(row -> FleetRuns.TABLE_NODES.contains(row.nodes())).map(FleetRow::markdown));
        Files.writeString(CHARTS.resolve("nodes.svg"), Charts.byNodes(states));
    }

    private void writeLoopback() throws IOException {
        List<String> measured = MeasuredRow.measure(loopback, percent, out);
        List<String> lines = merge(measured, Files.readString(RESULTS));
        fill(RESULTS, "figures", MeasuredRow.HEADER, lines.stream());
        Files.writeString(CHARTS.resolve("speed-ups.svg"), Charts.speedUps(lines));
    }

    /** Returns the lines of the table without a delay. A row that was not measured keeps its line of the page. */
    static List<String> merge(List<String> measured, String page) {
        return Row.ALL.stream()
                .flatMap(row -> Stream.concat(measured.stream(), page.lines())
                        .filter(line -> line.startsWith(row.firstCells()))
                        .limit(1))
                .toList();
    }

    private static void fill(Path file, String name, String header, Stream<String> rows) throws IOException {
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
