package io.distsync.benchmarks.fleet;

import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Trial;
import io.distsync.benchmarks.state.SharedState;
import io.distsync.benchmarks.state.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** Quiet nodes update a state beside a busy one. The figure of a turn is the time of their slowest update. */
final class QuietNodes implements Trial {

    private static final Duration PAUSE = Duration.ofMillis(200);

    private final Meter meter;
    private final SharedState busy;
    private final int busyThreads;
    private final List<Runnable> quiet;
    private final AtomicInteger waiting = new AtomicInteger();
    private final LongAdder updates = new LongAdder();

    QuietNodes(Fleet fleet, Store store, int busyThreads) {
        Checks.require("the fleet has at least two nodes", fleet.size() > 1);
        this.meter = fleet.meter();
        this.busy = Workload.connect(store);
        this.busyThreads = busyThreads;
        fleet.moveAway();
        this.quiet = Stream.generate(() -> meter.observe(Workload.connect(store)::increment))
                .limit(fleet.size() - 1L)
                .toList();
    }

    @Override
    public double run(Duration turn) {
        long end = System.nanoTime() + turn.toNanos();
        waiting.set(quiet.size());
        List<Runnable> threads = new ArrayList<>(Collections.nCopies(busyThreads, () -> runBusy(end)));
        quiet.forEach(update -> threads.add(() -> runQuiet(update, end)));
        CompletableFuture.allOf(threads.stream()
                        .map(thread -> CompletableFuture.runAsync(thread, task -> new Thread(task, "node").start()))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
        return (double) meter.slowestNanos();
    }

    /** Outlasts the quiet nodes or their timeout, because the end of the turn would otherwise rescue a starving update. */
    private void runBusy(long end) {
        long limit = end + Meter.DEFAULT_TIMEOUT.plus(PAUSE).toNanos();
        while (waiting.get() > 0 && System.nanoTime() - limit < 0) {
            busy.increment();
            updates.increment();
            meter.count(1);
        }
    }

    private void runQuiet(Runnable update, long end) {
        do {
            Checks.pause(PAUSE);
            update.run();
            updates.increment();
        } while (System.nanoTime() - end < 0);
        waiting.decrementAndGet();
    }

    @Override
    public void verify() {
        busy.verify(updates.sum());
    }
}
