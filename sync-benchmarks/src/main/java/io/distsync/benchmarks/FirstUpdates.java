package io.distsync.benchmarks;

import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Measures the first updates of a new JVM in Redis mode, beside the hand-written script. */
public final class FirstUpdates {

    private static final int UPDATES = 1_000;
    private static final List<String> FIGURES = List.of(
            "from main to the first update, ms",
            "classes loaded until then",
            "median of the next 1,000 updates, us",
            "median of another 1,000 updates, us");

    private FirstUpdates() {}

    /** Arguments: the number of rounds, then any options for the measured JVMs. */
    public static void main(String[] arguments) {
        List<String> options = Stream.of(arguments).skip(1).toList();
        run(Integer.parseInt(arguments[0]), options).forEach(System.out::println);
    }

    static List<String> run(int rounds, List<String> options) {
        return AlternatingRounds.compare(
                rounds, FIGURES, List.of(Way.TWO_TRIPS, Way.OPTIMISTIC_UPDATE), way -> measure(way, options));
    }

    private static List<Double> measure(Way way, List<String> options) {
        try (RedisServer redis = RedisServer.start(Durability.NONE);
                Peer peer = Peer.start(options, NewProcess.class, way.name(), redis.uri())) {
            return Stream.of(peer.awaitDone().split(" ")).map(Double::valueOf).toList();
        }
    }

    /** The measured JVM. */
    public static final class NewProcess {

        private NewProcess() {}

        /** Arguments: way, Redis URI. */
        public static void main(String[] arguments) {
            System.out.println(Peer.DONE);
            List<Number> figures = new ArrayList<>();
            long start = System.nanoTime();
            try (SharedState state = Way.valueOf(arguments[0]).open(new Servers(arguments[1], null, null))) {
                state.increment();
                figures.add((System.nanoTime() - start) / 1e6);
                figures.add(ManagementFactory.getClassLoadingMXBean().getTotalLoadedClassCount());
                figures.add(medianMicros(state));
                figures.add(medianMicros(state));
                state.check(1 + 2 * UPDATES);
            }
            System.out.println(
                    Peer.DONE + figures.stream().map(Number::toString).collect(Collectors.joining(" ")));
        }

        private static double medianMicros(SharedState state) {
            List<Double> micros = new ArrayList<>();
            for (int i = 0; i < UPDATES; i++) {
                long start = System.nanoTime();
                state.increment();
                micros.add((System.nanoTime() - start) / 1e3);
            }
            return Spread.of(micros).median();
        }
    }
}
