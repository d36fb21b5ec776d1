package io.distsync.benchmarks.map;

import io.distsync.SyncService;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.benchmarks.runner.Spread;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The figures of listening to large maps in one mode. */
public final class MapFigures {

    /** The number of entries of the largest map in the manual. */
    public static final int FULL_SIZE = 1_000_000;

    /** The number of rounds for the manual. */
    public static final int ROUNDS = 3;

    /** The first two lines of the table of {@link #loadRows}. */
    public static final String LOAD_HEADER = """
            | Mode | Entries | Contender | Passes | Commits | Time | Speed | Heap | Heap ratio |
            |---|---|---|---|---|---|---|---|---|""";

    /** The first two lines of the table of {@link #changeRow}. */
    public static final String CHANGE_HEADER = """
            | Mode | Bytes per change, by handles | Arrived as `EXPIRED` | Last arrival |
            |---|---|---|---|""";

    /** The modes with a server. */
    public enum Mode {
        REDIS("Redis"),
        KAFKA("Kafka"),
        POSTGRES("PostgreSQL");

        private final String title;

        Mode(String title) {
            this.title = title;
        }

        /** Returns the mode with this name on the command line. */
        public static Mode named(String name) {
            return Stream.of(values())
                    .filter(mode -> mode.name().equalsIgnoreCase(name))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("Unknown mode or option: " + name));
        }

        private Servers start(Fixture fixture) {
            return switch (this) {
                case REDIS -> new RedisServers(fixture);
                case KAFKA -> new KafkaServers(fixture);
                case POSTGRES -> new PostgresServers(fixture);
            };
        }
    }

    private final Mode mode;
    private final List<Integer> handles;
    final List<Loads.Result> loads = new ArrayList<>();
    final List<Double> bytesPerChange;
    final Expiries expiries;

    private MapFigures(Mode mode, Fixture fixture, int entries, int rounds) {
        this.mode = mode;
        Servers servers = mode.start(fixture);
        SyncService writer = fixture.service(servers.writer());
        Loads map = new Loads(fixture, servers, writer.map(Entries.LOADED));
        map.growTo(entries / 10);
        var unused = map.measure(rounds); // warms up
        loads.addAll(map.measure(rounds));
        map.growTo(entries);
        loads.addAll(map.measure(rounds));
        handles = List.of(1, 100, Math.max(200, entries / 100));
        bytesPerChange = new Handles(fixture, servers, writer.map(Entries.HANDLED)).measure(handles);
        expiries = Expiries.measure(fixture, servers, writer.map(Entries.EXPIRING), entries / 10);
    }

    /**
     * Starts the servers, and measures all figures.
     *
     * @param entries the size of the larger map. The smaller map and the burst of expiries have a tenth of it, and the node with
     *     the most handles has a hundredth.
     * @param rounds the number of loads of each map by each contender
     * @throws IllegalStateException if a contender fails or has a wrong result
     */
    public static MapFigures measure(Mode mode, int entries, int rounds) {
        try (Fixture fixture = new Fixture()) {
            return new MapFigures(mode, fixture, entries, rounds);
        }
    }

    /** Returns a line for each size and contender. */
    public String loadRows() {
        return loads.stream().map(this::row).collect(Collectors.joining("\n"));
    }

    private String row(Loads.Result load) {
        boolean first = load.passes() > 0;
        return "| %s | %s | %s | %s | %s/s | %s s | %s | %s MB | %s |"
                .formatted(
                        first ? mode.title : "",
                        first ? count(load.entries()) : "",
                        load.contender(),
                        first ? load.passes() : "",
                        Spread.format(load.commitsPerSecond()),
                        decimal(load.seconds()),
                        decimal(load.speedRatio()),
                        Spread.format(load.heapBytes() / 1e6),
                        decimal(load.heapRatio()));
    }

    /** Returns the line with the handles and the expiries. */
    public String changeRow() {
        List<String> bytes = new ArrayList<>();
        for (int i = 0; i < handles.size(); i++) {
            bytes.add(count(handles.get(i)) + ": " + Spread.format(bytesPerChange.get(i)));
        }
        return "| %s | %s | %s of %s | %s s |"
                .formatted(
                        mode.title,
                        String.join("; ", bytes),
                        count(expiries.expired()),
                        count(expiries.entries()),
                        decimal(expiries.seconds()));
    }

    private static String count(int number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    private static String decimal(double value) {
        return String.format(Locale.ROOT, "%.2f", value);
    }
}
