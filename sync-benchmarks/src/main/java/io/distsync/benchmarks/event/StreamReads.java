package io.distsync.benchmarks.event;

import io.distsync.benchmarks.Spread;
import io.distsync.benchmarks.Workers;
import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Measures the memory of single events on Redis and the time to read one stream, with own and with shared entries. */
final class StreamReads {

    private static final int ROUNDS = 200;

    private StreamReads() {}

    static void measure(int eventsPerStream, int busyStreams, Consumer<String> out)
            throws IOException, InterruptedException {
        try (Deployment redis = new Deployment(Deployment.Mode.REDIS)) {
            out.accept(run(redis, eventsPerStream, busyStreams));
            out.accept(run(redis, eventsPerStream, 1));
        }
    }

    private static String run(Deployment redis, int events, int streams) {
        try (EventStore<ItemAdded> store = redis.open("orders-" + streams);
                Workers workers = new Workers(streams)) {
            store.position();
            long before = redis.usedBytes();
            AtomicInteger threads = new AtomicInteger();
            ThreadLocal<String> stream = ThreadLocal.withInitial(() -> "order-" + threads.getAndIncrement());
            workers.runOnEach(events, () -> store.append(stream.get(), Expected.any(), List.of(ItemAdded.SAMPLE)));
            long bytes = (redis.usedBytes() - before) / events / streams;
            List<Double> millis = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                long start = System.nanoTime();
                EventBenchmarks.verify(events, store.read("order-0", 0, events).size());
                millis.add(1_000 * EventBenchmarks.secondsSince(start));
            }
            return "%d streams: %d bytes per event, read of one stream %s ms"
                    .formatted(streams, bytes, Spread.of(millis.subList(ROUNDS / 2, ROUNDS)));
        }
    }
}
