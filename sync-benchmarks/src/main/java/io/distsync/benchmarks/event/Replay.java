package io.distsync.benchmarks.event;

import io.distsync.benchmarks.Spread;
import io.distsync.election.SyncElections;
import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import io.distsync.event.MemoryReadModel;
import io.distsync.event.Projection;
import io.distsync.lock.SyncLocks;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Measures the memory of stored events, their replay by a projection, and the latency of a lock during the replay. */
final class Replay {

    private static final int STREAMS = 5_000;
    private static final int ROUNDS = 3;

    private Replay() {}

    static void measure(Deployment.Mode mode, int events, int perAppend, Consumer<String> out)
            throws IOException, InterruptedException {
        try (Deployment deployment = new Deployment(mode);
                SyncElections elections = SyncElections.using(deployment.service());
                SyncLocks locks = SyncLocks.using(deployment.service());
                EventStore<ItemAdded> store = deployment.open("orders")) {
            store.position();
            long before = deployment.usedBytes();
            fill(store, events, perAppend);
            long bytes = deployment.usedBytes() - before;
            List<Double> seconds = new ArrayList<>();
            List<Double> busy = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                MemoryReadModel<ItemAdded, Long> count = MemoryReadModel.of(
                        () -> 0L, (sum, event) -> sum + event.data().quantity());
                long start = System.nanoTime();
                try (Projection projection = store.projection("count", count).start(elections)) {
                    CompletableFuture<Double> done = projection
                            .whenProcessed(store.position())
                            .thenApply(ignored -> EventBenchmarks.secondsSince(start))
                            .orTimeout(2, TimeUnit.MINUTES);
                    do {
                        busy.add(lockMillis(locks));
                    } while (!done.isDone());
                    seconds.add(done.join());
                }
                EventBenchmarks.verify(events, count.state());
            }
            List<Double> idle = Stream.generate(() -> lockMillis(locks))
                    .limit(Math.min(busy.size(), 100))
                    .toList();
            out.accept("%d bytes per event (estimated %d), replay %s s, lock idle %s, lock during the replay %s"
                    .formatted(
                            bytes / events,
                            store.bytes() / events,
                            Spread.of(seconds),
                            percentiles(idle),
                            percentiles(busy)));
        }
    }

    private static void fill(EventStore<ItemAdded> store, int events, int perAppend) {
        Deque<CompletableFuture<?>> inFlight = new ArrayDeque<>();
        for (int done = 0; done < events; done += perAppend) {
            inFlight.add(store.appendAsync(
                    "order-" + done / perAppend % STREAMS,
                    Expected.version((long) done / perAppend / STREAMS * perAppend),
                    Collections.nCopies(Math.min(perAppend, events - done), ItemAdded.SAMPLE)));
            if (inFlight.size() > 500) {
                inFlight.remove().join();
            }
        }
        inFlight.forEach(CompletableFuture::join);
    }

    /** Acquires and releases a lock, after a pause that keeps the probe's own load low. */
    private static double lockMillis(SyncLocks locks) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        long start = System.nanoTime();
        locks.runWithLock("probe", Duration.ofMinutes(1), grant -> {});
        return 1_000 * EventBenchmarks.secondsSince(start);
    }

    private static String percentiles(List<Double> millis) {
        List<Double> sorted = millis.stream().sorted().toList();
        return "p50 %s ms, p99 %s ms"
                .formatted(
                        Spread.format(sorted.get(sorted.size() / 2)),
                        Spread.format(sorted.get(sorted.size() * 99 / 100)));
    }
}
