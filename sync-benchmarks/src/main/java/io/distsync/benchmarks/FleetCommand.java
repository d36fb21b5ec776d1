package io.distsync.benchmarks;

import io.distsync.benchmarks.fleet.Mode;
import io.distsync.benchmarks.fleet.RedisFleets;
import io.distsync.benchmarks.postgres.PostgresFleets;
import io.distsync.benchmarks.raft.RaftFleets;
import io.distsync.benchmarks.runner.Comparison;
import io.distsync.benchmarks.runner.Rounds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * The arguments that follow {@code fleet}.
 *
 * @param write whether the table replaces that of the manual
 */
record FleetCommand(CommandLine selection, Duration delay, boolean write) {

    /** A turn is long enough for several operations of each of 100 nodes. */
    private static final List<String> DEFAULTS = List.of("--warm-up", "8", "--rounds", "5", "--millis", "1000");

    static FleetCommand parse(List<String> arguments) {
        List<String> others = new ArrayList<>(DEFAULTS);
        OptionalInt nodes = OptionalInt.empty();
        Duration delay = Duration.ofMillis(1);
        boolean write = false;
        for (Iterator<String> words = arguments.iterator(); words.hasNext(); ) {
            String word = words.next();
            switch (word) {
                case "--nodes" -> nodes = OptionalInt.of(CommandLine.number(word, words, 1));
                case "--delay" -> delay = Duration.ofMillis(CommandLine.number(word, words, 0));
                case "--write" -> write = true;
                default -> others.add(word);
            }
        }
        return new FleetCommand(CommandLine.parse(comparisons(nodes, delay), others), delay, write);
    }

    private static List<Comparison> comparisons(OptionalInt nodes, Duration delay) {
        return Stream.of(
                        RedisFleets.all(new Mode("redis", "Redis", nodes, delay)),
                        PostgresFleets.all(new Mode("postgres", "PostgreSQL", nodes, delay)),
                        RedisFleets.withKafka(new Mode("kafka", "Kafka", nodes, delay)),
                        RaftFleets.all(new Mode("raft", "Raft", nodes, delay)))
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the sentences that state the settings above the table. */
    String caption() {
        Rounds rounds = selection.rounds();
        return "The delay is %d ms. Each contender ran %d times for %d ms, after %d such runs as a warm-up."
                .formatted(delay.toMillis(), rounds.measured(), rounds.turn().toMillis(), rounds.warmUp());
    }
}
