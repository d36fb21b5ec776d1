package io.distsync.benchmarks.event;

import io.distsync.election.SyncElections;
import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import io.distsync.event.MapReadModel;
import io.distsync.event.Projection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Appends 50,000 events per second to 50 streams, and samples the lag of a projection that counts them in a map. */
final class ProjectionLag {

    private static final int STREAMS = 50;
    private static final int EVENTS_PER_SECOND = 50_000;

    private static final int SAMPLES = 10;

    private ProjectionLag() {}

    static void measure(Deployment.Mode mode, int events, int perAppend, Consumer<String> out)
            throws IOException, InterruptedException {
        try (Deployment deployment = new Deployment(mode);
                SyncElections elections = SyncElections.using(deployment.service())) {
            run(deployment, elections, "warm-up", events / 2, perAppend);
            out.accept(run(deployment, elections, "orders", events, perAppend));
        }
    }

    private static String run(Deployment deployment, SyncElections elections, String name, int events, int perAppend) {
        MapReadModel<ItemAdded, Long> counts = MapReadModel.of(
                deployment.service(),
                name,
                Long.class,
                event -> Set.of(event.stream()),
                (key, count, event) -> count == null ? 1 : count + 1);
        LongSupplier projected = () -> counts.list("", null, STREAMS).values().stream()
                .mapToLong(Long::longValue)
                .sum();
        try (EventStore<ItemAdded> store = deployment.open(name)) {
            Projection projection = store.projection("counts", counts).start(elections);
            AtomicLong acknowledged = new AtomicLong();
            List<CompletableFuture<?>> pending = new ArrayList<>();
            List<Long> lags = new ArrayList<>();
            int appends = Math.max(SAMPLES, events / perAppend);
            long start = System.nanoTime();
            for (int i = 1; i <= appends; i++) {
                LockSupport.parkNanos(
                        start + TimeUnit.SECONDS.toNanos(i) * perAppend / EVENTS_PER_SECOND - System.nanoTime());
                pending.add(store.appendAsync(
                                "order-" + i % STREAMS,
                                Expected.any(),
                                Collections.nCopies(perAppend, ItemAdded.SAMPLE))
                        .thenRun(() -> acknowledged.addAndGet(perAppend)));
                if (i % (appends / SAMPLES) == 0) {
                    long applied = projected.getAsLong();
                    lags.add(Math.max(0, acknowledged.get() - applied));
                }
            }
            pending.forEach(CompletableFuture::join);
            double appendSeconds = EventBenchmarks.secondsSince(start);
            projection
                    .whenProcessed(store.position())
                    .orTimeout(2, TimeUnit.MINUTES)
                    .join();
            double seconds = EventBenchmarks.secondsSince(start);
            EventBenchmarks.verify(acknowledged.get(), projected.getAsLong());
            return "appended %.0f events/s, projected %.0f events/s, lag in events %s"
                    .formatted(acknowledged.get() / appendSeconds, acknowledged.get() / seconds, lags);
        }
    }
}
