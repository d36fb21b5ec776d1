package io.distsync.benchmarks;

import io.distsync.benchmarks.runner.Comparison;
import io.distsync.benchmarks.runner.Rounds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalInt;
import org.springframework.util.PatternMatchUtils;

/** The comparisons and the rounds that the arguments select. */
record CommandLine(List<Comparison> comparisons, Rounds rounds) {

    static final String USAGE = """
            Usage: page [PART...] [--percent N] [--mode M]...
                                          measures the figures of the manual and writes them into it
                   list                   prints the comparisons and their contenders
                   [NAME...] [OPTION...]  runs the named comparisons, or all of them
                   fleet list             prints the comparisons with many nodes and a delay
                   fleet [NAME...] [OPTION...]
                                          runs them, by default with 5 rounds of 1000 ms
                   maps [MODE...] [--entries N] [--rounds N]
                                          listens to large maps, by default of 1000000 entries in 3 rounds
              PART         sizes, maps, delay, nodes, loopback, overload, keys, calls or libraries (default: all)
              MODE         redis, kafka or postgres (default: all)
              --percent N  scales the duration of the page's comparisons (default: 100)
              --mode M     limits the part loopback to redis, kafka, postgresql, raft or local (default: all)
              NAME         may contain * for any text, as in 'postgres-*'
              --warm-up N  rounds before the wait for a quiet JIT compiler; 0 skips both (default: 8)
              --rounds N   measured rounds (default: 7)
              --millis N   duration of one contender's turn in a round (default: 400)
              --peers N    runs only distsync and the first N peers (default: all)
              --nodes N    nodes of each fleet (default: depends on the comparison)
              --delay N    milliseconds added to each round trip of a fleet (default: 1)""";

    /** A turn is long enough for several operations of each of 30 nodes. */
    private static final List<String> FLEET_DEFAULTS = List.of("--rounds", "5", "--millis", "1000");

    static CommandLine parse(List<Comparison> available, List<String> arguments) {
        List<Comparison> named = new ArrayList<>();
        int warmUp = 8;
        int measured = 7;
        int millis = 400;
        int peers = Integer.MAX_VALUE;
        for (Iterator<String> words = arguments.iterator(); words.hasNext(); ) {
            String word = words.next();
            switch (word) {
                case "--warm-up" -> warmUp = number(word, words, 0);
                case "--rounds" -> measured = number(word, words, 1);
                case "--millis" -> millis = number(word, words, 1);
                case "--peers" -> peers = number(word, words, 0);
                default -> named.addAll(find(available, word));
            }
        }
        int limit = peers;
        return new CommandLine(
                (named.isEmpty() ? available : named)
                        .stream()
                                .map(comparison -> comparison.withFirstPeers(limit))
                                .toList(),
                new Rounds(warmUp, measured, Duration.ofMillis(millis)));
    }

    /** Parses the arguments that follow {@code fleet}. */
    static CommandLine parseFleet(List<String> arguments) {
        List<String> others = new ArrayList<>(FLEET_DEFAULTS);
        OptionalInt nodes = OptionalInt.empty();
        Duration delay = Duration.ofMillis(1);
        for (Iterator<String> words = arguments.iterator(); words.hasNext(); ) {
            String word = words.next();
            switch (word) {
                case "--nodes" -> nodes = OptionalInt.of(number(word, words, 1));
                case "--delay" -> delay = Duration.ofMillis(number(word, words, 0));
                default -> others.add(word);
            }
        }
        return parse(Benchmarks.fleets(nodes, delay), others);
    }

    static int number(String option, Iterator<String> words, int min) {
        String value = words.hasNext() ? words.next() : "";
        if (!value.matches("\\d{1,9}") || Integer.parseInt(value) < min) {
            throw new IllegalArgumentException(
                    option + " needs a number of at least " + min + ", but got '" + value + "'");
        }
        return Integer.parseInt(value);
    }

    private static List<Comparison> find(List<Comparison> available, String pattern) {
        List<Comparison> found = available.stream()
                .filter(comparison -> PatternMatchUtils.simpleMatch(pattern, comparison.name()))
                .toList();
        if (found.isEmpty()) {
            throw new IllegalArgumentException("Unknown comparison or option: " + pattern);
        }
        return found;
    }
}
