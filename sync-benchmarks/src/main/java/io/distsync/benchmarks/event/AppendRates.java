package io.distsync.benchmarks.event;

import io.distsync.benchmarks.Spread;
import io.distsync.benchmarks.Workers;
import java.io.IOException;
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
    private static final int WARM_UP_ROUNDS = 3;
    private static final int ROUNDS = 5;
    private static final String ON_REDIS = "distsync, Redis";
    private static final String LOCAL = "distsync, local";
    private static final String AXON = "Axon, H2 in memory";

    private final int appendsPerThread;
    private int runs;

    AppendRates(int events) {
        this.appendsPerThread = Math.max(1, events / THREADS);
    }

    void measure(Consumer<String> out) throws IOException, InterruptedException {
        try (Deployment redis = new Deployment(Deployment.Mode.REDIS);
                Deployment local = new Deployment(Deployment.Mode.LOCAL);
                Workers workers = new Workers(THREADS)) {
            Map<String, Journal> journals = new LinkedHashMap<>();
            journals.put(ON_REDIS, Journal.of(List.of(redis.open("orders"))));
            journals.put(
                    "INCR, then XADD", new HandWrittenJournal(redis.redis().uri(), HandWrittenJournal.Style.COMMANDS));
            journals.put(
                    "INCR and XADD in a script",
                    new HandWrittenJournal(redis.redis().uri(), HandWrittenJournal.Style.SCRIPT));
            journals.put(AXON, new AxonJournal(THREADS));
            journals.put(
                    "distsync, Redis, 4 nodes",
                    Journal.of(IntStream.range(0, 4)
                            .mapToObj(node -> redis.openOnNewNode("shared"))
                            .toList()));
            journals.put(LOCAL, Journal.of(List.of(local.open("orders"))));
            try {
                out.accept("| streams | contender | appends/s | distsync on Redis / contender |\n|---|---|---|---|");
                compare(journals, workers, 1, out);
                compare(journals, workers, THREADS, out);
            } finally {
                journals.values().forEach(Journal::close);
            }
        }
    }

    private void compare(Map<String, Journal> journals, Workers workers, int streams, Consumer<String> out) {
        Map<String, List<Double>> rates = new LinkedHashMap<>();
        for (int round = 0; round < WARM_UP_ROUNDS + ROUNDS; round++) {
            if (round == WARM_UP_ROUNDS) {
                rates.clear();
            }
            journals.forEach((name, journal) ->
                    rates.computeIfAbsent(name, absent -> new ArrayList<>()).add(rate(journal, workers, streams)));
        }
        List<Double> own = Objects.requireNonNull(rates.get(ON_REDIS));
        rates.forEach((name, values) -> {
            List<Double> ratios = IntStream.range(0, ROUNDS)
                    .mapToObj(round -> own.get(round) / values.get(round))
                    .toList();
            out.accept("| %d | %s | %s | %s |".formatted(streams, name, Spread.of(values), Spread.of(ratios)));
        });
    }

    private double rate(Journal journal, Workers workers, int streams) {
        String prefix = "order-" + runs++ + "-";
        AtomicInteger threads = new AtomicInteger();
        long start = System.nanoTime();
        workers.runOnEach(1, () -> {
            String stream = prefix + threads.getAndIncrement() % streams;
            for (int i = 0; i < appendsPerThread; i++) {
                journal.append(stream, ItemAdded.SAMPLE);
            }
        });
        double seconds = EventBenchmarks.secondsSince(start);
        long stored = IntStream.range(0, streams)
                .mapToLong(i -> journal.length(prefix + i))
                .sum();
        EventBenchmarks.verify((long) THREADS * appendsPerThread, stored);
        return stored / seconds;
    }
}
