package io.distsync.benchmarks.event;

import io.distsync.benchmarks.Spread;
import io.distsync.benchmarks.Workers;
import java.io.IOException;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Measures blocking appends by 50 threads. The contenders take turns in each round, and each result is verified. */
final class AppendRates {

    private static final int THREADS = 50;
    private static final int QUIET_ROUNDS = 3;
    private static final int ROUNDS = 7;
    private static final String ON_REDIS = "distsync, Redis";

    /** Limits the warm-up of a contender to twelve seconds for 30,000 appends per round. */
    private static final long WARM_UP_NANOS_PER_APPEND = 400_000;

    private final int appendsPerThread;
    private final int streams;
    private int runs;

    AppendRates(int events, int streams) {
        this.appendsPerThread = Math.max(1, events / THREADS);
        this.streams = streams;
    }

    void compareWith(List<String> contenders, Consumer<String> out) throws IOException, InterruptedException {
        try (Deployment redis = new Deployment(Deployment.Mode.REDIS);
                Deployment local = new Deployment(Deployment.Mode.LOCAL)) {
            Map<String, Journal> journals = new LinkedHashMap<>();
            journals.put(ON_REDIS, Journal.of(List.of(redis.open("orders"))));
            contenders.forEach(name -> journals.computeIfAbsent(name, absent -> open(name, redis, local)));
            report(measure(journals), out);
        }
    }

    private static Journal open(String contender, Deployment redis, Deployment local) {
        return switch (contender) {
            case "AXON" -> new AxonJournal(THREADS);
            case "NODES" ->
                Journal.of(IntStream.range(0, 4)
                        .mapToObj(node -> redis.openOnNewNode("shared"))
                        .toList());
            case "LOCAL" -> Journal.of(List.of(local.open("orders")));
            default -> new HandWrittenJournal(redis.redis().uri(), HandWrittenJournal.Style.valueOf(contender));
        };
    }

    private Map<String, List<Double>> measure(Map<String, Journal> journals) {
        try (Workers workers = new Workers(THREADS)) {
            // The contenders share library code, so the compiler must see all of them first.
            journals.values().forEach(journal -> rate(journal, workers));
            journals.values().forEach(journal -> warmUp(journal, workers));
            Map<String, List<Double>> rates = new LinkedHashMap<>();
            for (int round = 0; round < ROUNDS; round++) {
                journals.forEach((name, journal) ->
                        rates.computeIfAbsent(name, absent -> new ArrayList<>()).add(rate(journal, workers)));
            }
            return rates;
        } finally {
            journals.values().forEach(Journal::close);
        }
    }

    /** Runs until the JIT compiler has worked for less than a tenth of several consecutive rounds. */
    private void warmUp(Journal journal, Workers workers) {
        CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
        int appends = appendsPerThread * THREADS;
        long end = System.nanoTime() + WARM_UP_NANOS_PER_APPEND * appends;
        int quiet = 0;
        while (quiet < QUIET_ROUNDS && System.nanoTime() - end < 0) {
            long before = compiler.getTotalCompilationTime();
            double millis = 1_000.0 * appends / rate(journal, workers);
            quiet = compiler.getTotalCompilationTime() - before < millis / 10 ? quiet + 1 : 0;
        }
    }

    private void report(Map<String, List<Double>> rates, Consumer<String> out) {
        out.accept("| streams | contender | appends/s | distsync on Redis / contender |\n|---|---|---|---|");
        List<Double> own = Objects.requireNonNull(rates.get(ON_REDIS));
        rates.forEach((name, values) -> {
            List<Double> ratios = IntStream.range(0, ROUNDS)
                    .mapToObj(round -> own.get(round) / values.get(round))
                    .toList();
            out.accept("| %d | %s | %s | %s |".formatted(streams, name, Spread.of(values), Spread.of(ratios)));
        });
    }

    /** Each thread keeps its stream if the number of streams divides the number of threads, and rotates otherwise. */
    private double rate(Journal journal, Workers workers) {
        String prefix = "order-" + runs++ + "-";
        List<String> names =
                IntStream.range(0, streams).mapToObj(i -> prefix + i).toList();
        AtomicInteger threads = new AtomicInteger();
        long start = System.nanoTime();
        workers.runOnEach(1, () -> {
            int thread = threads.getAndIncrement();
            for (int i = 0; i < appendsPerThread; i++) {
                journal.append(names.get((thread + i * THREADS) % streams), ItemAdded.SAMPLE);
            }
        });
        double seconds = EventBenchmarks.secondsSince(start);
        long stored = names.stream().mapToLong(journal::length).sum();
        EventBenchmarks.verify((long) THREADS * appendsPerThread, stored);
        return stored / seconds;
    }
}
