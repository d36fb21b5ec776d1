package io.distsync.benchmarks;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Benchmarks that are measured together, in turns, so that what disturbs one of them disturbs the others too.
 *
 * @param name what the suite is asked for by; also the name of its files
 * @param secondary the counter that is compared instead of the benchmarks' own scores, or {@code null}
 * @param besides what else is reported of each case
 */
record Suite(
        String name,
        String title,
        @Nullable String secondary,
        List<Figure> besides,
        List<Case> cases,
        List<Ratio> ratios) {

    Suite(String name, String title, @Nullable String secondary, List<Case> cases, List<Ratio> ratios) {
        this(name, title, secondary, List.of(), cases, ratios);
    }

    Suite {
        besides = List.copyOf(besides);
        cases = List.copyOf(cases);
        ratios = List.copyOf(ratios);
    }

    /**
     * One benchmark.
     *
     * @param params values of the benchmark's parameters; the others have their defaults
     * @param goal what its score has to reach, or {@code null}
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

        /** A way to keep a state in Redis, or in what one would take instead. */
        static Case of(Way way, Class<?> type) {
            return new Case(way.label(), type, "update", 1, Map.of("way", way.name()), null);
        }

        /** A way to lock, by so many threads of each process. */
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

        /** The name JMH knows the benchmark by. */
        String benchmark() {
            return type.getName() + "." + method;
        }
    }

    /**
     * A counter that is reported besides the score.
     *
     * @param goal what it has to reach, or {@code null}
     */
    record Figure(String counter, @Nullable Goal goal) {}

    /**
     * A comparison of two scores of the same round.
     *
     * @param goal what contender / baseline has to reach, or {@code null}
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
