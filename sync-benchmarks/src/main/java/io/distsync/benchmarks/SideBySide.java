package io.distsync.benchmarks;

import com.sun.management.OperatingSystemMXBean;
import io.distsync.testsupport.kafka.KafkaBroker;
import io.distsync.testsupport.kafka.KafkaProcess;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/**
 * Compares distsync with its alternative and its floor in one JVM. The contenders take short turns, so a comparison
 * needs about a minute.
 */
public final class SideBySide {

    private static final SharedServers REDIS_ONLY = new SharedServers("unused", "unused");

    /** The threads wait for each other after this many updates each. */
    private static final int BURST = 50;

    private final int warmUpRounds;
    private final int rounds;
    private final long turnMillis;
    private final List<Runnable> checks = new ArrayList<>();

    SideBySide(int warmUpRounds, int rounds, long turnMillis) {
        this.warmUpRounds = warmUpRounds;
        this.rounds = rounds;
        this.turnMillis = turnMillis;
    }

    /** Arguments: workload, warm-up rounds. */
    public static void main(String[] arguments) {
        new SideBySide(Integer.parseInt(arguments[1]), 7, 400).run(arguments[0]).forEach(System.out::println);
    }

    List<String> run(String workload) {
        try (Fixture fixture = new Fixture(REDIS_ONLY)) {
            return switch (workload) {
                case "single" ->
                    updates(
                            fixture,
                            1,
                            Way.TWO_TRIPS,
                            Way.OPTIMISTIC_UPDATE,
                            Way.OPTIMISTIC_UPDATE_PARKING,
                            Way.COMMIT_SCRIPT);
                case "hot-key" ->
                    updates(
                            fixture,
                            HotKey.THREADS,
                            Way.TWO_TRIPS,
                            Way.OPTIMISTIC_UPDATE,
                            Way.OPTIMISTIC_UPDATE_PARKING,
                            Way.BATCHED_INCREMENT,
                            Way.PARK_AND_WAKE);
                case "two-processes" -> twoProcesses(fixture);
                case "listener" -> listener(fixture);
                case "lock" -> lock(fixture);
                case "kafka" -> kafka();
                default -> throw new IllegalArgumentException("Unknown workload: " + workload);
            };
        }
    }

    private List<String> updates(Fixture fixture, int threads, Way... ways) {
        try (Workers workers = new Workers(threads)) {
            return compare("updates/s", List.of(ways), way -> {
                SharedState state = fixture.open(way);
                return checkedRate(state, threads * BURST, () -> workers.runOnEach(BURST, state::increment));
            });
        }
    }

    private List<String> twoProcesses(Fixture fixture) {
        int threads = HotKey.THREADS / 2;
        try (Workers workers = new Workers(threads)) {
            return compare("updates/s", List.of(Way.TWO_TRIPS, Way.OPTIMISTIC_UPDATE), way -> {
                SharedState state = fixture.open(way);
                Peer peer = fixture.start(List.of("-Xms256m", "-Xmx256m", "-XX:+AlwaysPreTouch"), way, threads, BURST);
                return checkedRate(state, 2 * threads * BURST, () -> {
                    peer.begin();
                    workers.runOnEach(BURST, state::increment);
                    peer.awaitDone();
                });
            });
        }
    }

    private List<String> kafka() {
        try (KafkaBroker broker = KafkaProcess.launchToMeasure(Contender.LONG_SESSION_TIMEOUT);
                Fixture fixture = new Fixture(new SharedServers(broker.bootstrapServers(), "unused"))) {
            return updates(fixture, 1, Way.KAFKA_TWO_TRIPS_AND_SEND_AWAITED, Way.KAFKA_UPDATE);
        }
    }

    private List<String> listener(Fixture fixture) {
        // The hand-written listeners run on the driver's event loop, unless they hand the message to another thread.
        record Receiver(Way way, boolean handsOff) {}
        List<Receiver> receivers = List.of(
                new Receiver(Way.ONE_TRIP_PUBLISHED, false),
                new Receiver(Way.OPTIMISTIC_UPDATE_PARKING, false), // only the unpaced warm-up would start the yielding
                new Receiver(Way.ONE_TRIP_PUBLISHED, true),
                new Receiver(Way.COMMIT_SCRIPT, true));
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try (Fixture second = new Fixture(REDIS_ONLY)) {
            return compare("median latency, us", receivers, receiver -> {
                Fixture redis = receiver.handsOff() ? second : fixture;
                ToDoubleFunction<Timing> nanos = PropagationLatency.repeatable(
                        redis.open(receiver.way()),
                        redis.open(receiver.way()),
                        receiver.handsOff() ? thread : Runnable::run);
                return () -> nanos.applyAsDouble(new Timing(turnMillis, turnMillis)) / 1e3;
            });
        } finally {
            thread.shutdownNow();
        }
    }

    private List<String> lock(Fixture fixture) {
        List<LocksWay> ways = List.of(
                LocksWay.REDISSON_LOCK, LocksWay.SYNC_LOCKS, LocksWay.SYNC_LOCKS_PARKING, LocksWay.LOCK_COMMITS);
        return compare("holds/s", ways, way -> {
            NamedLocks locks = fixture.open(way, Duration.ofSeconds(30));
            return () -> rate(() -> locks.acquire(way.name()).release());
        });
    }

    /** Returns a turn that measures updates per second. The stored counter is verified after the last round. */
    private DoubleSupplier checkedRate(SharedState state, int updatesPerBurst, Runnable burst) {
        long[] total = {0};
        checks.add(() -> state.check(total[0]));
        return () -> {
            double bursts = rate(() -> {
                burst.run();
                total[0] += updatesPerBurst;
            });
            state.awaitPublished(total[0]);
            return bursts * updatesPerBurst;
        };
    }

    /** Repeats the work for one turn and returns the repetitions per second. */
    private double rate(Runnable work) {
        long start = System.nanoTime();
        long repetitions = 0;
        do {
            work.run();
            repetitions++;
        } while (System.nanoTime() - start < TimeUnit.MILLISECONDS.toNanos(turnMillis));
        return repetitions * 1e9 / (System.nanoTime() - start);
    }

    private <C> List<String> compare(String figure, List<C> contenders, Function<C, DoubleSupplier> prepare) {
        List<DoubleSupplier> turns = contenders.stream().map(prepare).toList();
        for (int round = 0; round < warmUpRounds; round++) {
            for (DoubleSupplier turn : turns) {
                var unused = turn.getAsDouble();
            }
        }
        List<String> lines = AlternatingRounds.compare(
                rounds,
                List.of(figure, "busy processors of this JVM"),
                contenders,
                each -> withBusyProcessors(turns.get(contenders.indexOf(each))));
        checks.forEach(Runnable::run);
        checks.clear();
        return lines;
    }

    private static List<Double> withBusyProcessors(DoubleSupplier turn) {
        OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        long cpuNanos = system.getProcessCpuTime();
        long start = System.nanoTime();
        double figure = turn.getAsDouble();
        return List.of(figure, (double) (system.getProcessCpuTime() - cpuNanos) / (System.nanoTime() - start));
    }
}
