package io.distsync.benchmarks;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A group of benchmarks that run in alternation, so that background load affects them equally.
 *
 * @param name the name on the command line and of the report files
 * @param secondary the JMH secondary result to compare, or {@code null} for the primary score
 * @param extraFigures further counters to report for each case
 */
record Suite(
        String name,
        String title,
        @Nullable String secondary,
        List<Figure> extraFigures,
        List<Case> cases,
        List<Ratio> ratios) {

    Suite(String name, String title, @Nullable String secondary, List<Case> cases, List<Ratio> ratios) {
        this(name, title, secondary, List.of(), cases, ratios);
    }

    Suite {
        extraFigures = List.copyOf(extraFigures);
        cases = List.copyOf(cases);
        ratios = List.copyOf(ratios);
    }

    /**
     * One benchmark with its parameters.
     *
     * @param params the JMH parameters that override the defaults
     * @param goal the target for the score, or {@code null}
     */
    record Case(
            String label,
            Class<?> type,
            String method,
            int threads,
            Map<String, String> params,
            @Nullable Goal goal) {

        Case {
            params = Map.copyOf(params);
        }

        Case(String label, Class<?> type, String method, int threads) {
            this(label, type, method, threads, null);
        }

        Case(String label, Class<?> type, String method, int threads, @Nullable Goal goal) {
            this(label, type, method, threads, Map.of(), goal);
        }

        /** Returns the case that updates a state with the given implementation. */
        static Case of(Way way, Class<?> type) {
            return new Case(way.label(), type, "update", 1, Map.of("way", way.name()), null);
        }

        /** Returns the case for a lock implementation, with the given number of threads per process. */
        static Case of(LocksWay way, int threads) {
            Map<String, String> params = Map.of("way", way.name(), "threads", Integer.toString(threads));
            return new Case(way.label(), RedisLocks.class, "hold", 1, params, null);
        }

        static List<Case> allOf(Class<?> type, Way... ways) {
            return Arrays.stream(ways).map(way -> of(way, type)).toList();
        }

        Case with(String param, String value) {
            Map<String, String> more = new HashMap<>(params);
            more.put(param, value);
            return new Case(label, type, method, threads, more, goal);
        }

        /** Returns the benchmark's JMH name. */
        String benchmark() {
            return type.getName() + "." + method;
        }
    }

    /**
     * A counter that is reported in addition to the score.
     *
     * @param goal the target for the counter, or {@code null}
     */
    record Figure(String counter, @Nullable Goal goal) {}

    /**
     * The ratio of two scores from the same round.
     *
     * @param goal the target for contender / baseline, or {@code null}
     */
    record Ratio(
            String contender, String baseline, @Nullable Goal goal) {

        Ratio(Way contender, Way baseline, @Nullable Goal goal) {
            this(contender.label(), baseline.label(), goal);
        }

        Ratio(LocksWay contender, LocksWay baseline, @Nullable Goal goal) {
            this(contender.label(), baseline.label(), goal);
        }
    }

    static List<Suite> all() {
        return Stream.of(LocalSuites.all(), RedisSuites.all(), LockSuites.all(), KafkaSuites.all())
                .flatMap(List::stream)
                .toList();
    }
}
