package io.distsync.benchmarks.page;

import io.distsync.benchmarks.Benchmarks;
import io.distsync.benchmarks.runner.Comparison;
import io.distsync.benchmarks.runner.Figures;
import io.distsync.benchmarks.runner.Rounds;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Measures the fleets of the manual in this JVM, 1 ms from their stores. Each comparison belongs to one table. */
final class FleetRuns {

    static final List<Integer> TABLE_NODES = List.of(3, 30);

    static final List<String> SINGLE_NODES = List.of(
            "redis-single-thread",
            "kafka-single-thread",
            "postgres-single-thread",
            "redis-topics",
            "redis-maps",
            "kafka-topics",
            "postgres-topics",
            "postgres-free-lock");

    /** A delayed workload is too slow to get its code compiled, so these first run without a delay. */
    static final List<String> WARM_UP =
            List.of("redis-state", "postgres-state", "postgres-topics", "postgres-free-lock");

    /** The fleets whose server has connections to spare. */
    static final List<String> ROOMY = List.of("postgres-state-600", "postgres-lock-600");

    private static final List<String> RANDOM_KEYS = List.of("redis-keys", "postgres-keys");
    private static final String LIBRARIES = "libraries-";
    private static final List<Integer> CHART_NODES = List.of(1, 3, 10, 30);
    private static final String POSTGRES_STATE = "postgres-state";
    private static final String POSTGRES_LOCK = "postgres-lock";
    private static final Duration DELAY = Duration.ofMillis(1);

    private final Duration turn;
    private final PrintStream out;
    private boolean warm;

    FleetRuns(Duration turn, PrintStream out) {
        this.turn = turn;
        this.out = out;
    }

    /** The random keys come first, because they have enough calls to get the code compiled, also in Hazelcast's member. */
    LibraryTable libraries() {
        Figures randomKeys = measure(find(LIBRARIES + "keys", 3, DELAY), new Rounds(10, 5, turn));
        Figures hotKey = measure(find(LIBRARIES + "hot-key", 3, DELAY), new Rounds(1, 5, turn));
        new Rounds(0, 6, turn).run(find(LIBRARIES + "listener", 1, Duration.ZERO));
        Rounds brief = new Rounds(1, 5, turn.dividedBy(2));
        return new LibraryTable(
                measure(find(LIBRARIES + "single-thread", 1, DELAY), brief),
                hotKey,
                randomKeys,
                measure(find(LIBRARIES + "listener", 1, DELAY), brief));
    }

    List<Figures> manyCallers() {
        return List.of(
                measure(find(LIBRARIES + "many-threads", 1, DELAY), new Rounds(1, 5, turn)),
                measure(find(LIBRARIES + "many-nodes", 10, DELAY), new Rounds(1, 5, turn)));
    }

    Figures slowFunctions() {
        return measure(find(LIBRARIES + "slow-functions", 3, DELAY), new Rounds(1, 5, turn));
    }

    /** Each call first runs without a delay, to get its code compiled. */
    List<Figures> everydayCalls() {
        List<String> names = Benchmarks.fleets(OptionalInt.empty(), DELAY).stream()
                .map(Comparison::name)
                .filter(name -> name.startsWith("calls-") || name.equals(LIBRARIES + "put-all"))
                .sorted(Comparator.comparing(name -> name.startsWith(LIBRARIES)))
                .toList();
        names.forEach(name -> new Rounds(0, 5, turn).run(find(name, 1, Duration.ZERO)));
        return names.stream()
                .map(name -> measure(find(name, 1, DELAY), new Rounds(1, 5, turn)))
                .toList();
    }

    List<Figures> randomKeys() {
        List<Figures> rows = new ArrayList<>();
        for (String name : RANDOM_KEYS) {
            for (int nodes : List.of(1, 3, 10)) {
                rows.add(measure(find(name, nodes, DELAY), new Rounds(1, 5, turn)));
            }
        }
        return rows;
    }

    /** Follows {@link #randomKeys}, which gets the code compiled. */
    List<Figures> randomArrivals() {
        return Stream.of(50, 99)
                .map(percentile -> measure(find("redis-arrivals-" + percentile, 1, DELAY), new Rounds(1, 5, turn)))
                .toList();
    }

    /** Returns the figures with one hot account, and with random accounts. */
    List<Figures> transfers(String store) {
        return Stream.of("-transfers-hot", "-transfers")
                .map(workload -> measure(find(store + workload, 3, DELAY), new Rounds(1, 5, turn)))
                .toList();
    }

    List<FleetRow> singleNodes() {
        return SINGLE_NODES.stream()
                .map(name -> row(name, 1, new Rounds(warmUpRounds(name), 5, turn.dividedBy(2))))
                .toList();
    }

    /** Each comparison of Kafka mode starts the JVM of a broker, and no earlier run has updated several Redis topics at once. */
    private static int warmUpRounds(String name) {
        return switch (name) {
            case "kafka-single-thread" -> 60;
            case "kafka-topics" -> 15;
            case "redis-topics", "redis-maps" -> 8;
            default -> 4;
        };
    }

    List<Charts.Series> states() {
        return List.of(
                new Charts.Series("Redis", rows("redis-state", CHART_NODES)),
                new Charts.Series("PostgreSQL", rows(POSTGRES_STATE, CHART_NODES)));
    }

    List<FleetRow> locks() {
        return rows(POSTGRES_LOCK, TABLE_NODES);
    }

    List<FleetRow> roomy() {
        return ROOMY.stream().map(name -> row(name, 30, rounds())).toList();
    }

    /** A size that only the chart shows needs only the first peer. */
    private List<FleetRow> rows(String name, List<Integer> sizes) {
        return sizes.stream()
                .map(nodes -> TABLE_NODES.contains(nodes)
                        ? row(name, nodes, rounds())
                        : new FleetRow(nodes, run(find(name, nodes, DELAY).withFirstPeers(1), rounds())))
                .toList();
    }

    private FleetRow row(String name, int nodes, Rounds rounds) {
        return new FleetRow(nodes, run(find(name, nodes, DELAY), rounds));
    }

    private Rounds rounds() {
        return new Rounds(2, 3, turn);
    }

    private Figures run(Comparison comparison, Rounds rounds) {
        if (!warm) {
            WARM_UP.forEach(name -> rounds().run(find(name, 3, Duration.ZERO)));
            warm = true;
        }
        return measure(comparison, rounds);
    }

    private Figures measure(Comparison comparison, Rounds rounds) {
        Figures figures = rounds.run(comparison);
        out.println(figures.costRows());
        return figures;
    }

    private static Comparison find(String name, int nodes, Duration delay) {
        return Benchmarks.fleets(OptionalInt.of(nodes), delay).stream()
                .filter(comparison -> comparison.name().equals(name))
                .findFirst()
                .orElseThrow();
    }
}
