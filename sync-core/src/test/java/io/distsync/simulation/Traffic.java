package io.distsync.simulation;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The calls of one service to topics with one value each. The same steps make the same calls, whatever their outcomes are. */
final class Traffic {

    /** The outcome of a call. */
    record Call(
            int number,
            String topic,
            boolean writes,
            long startMillis,
            long millis,
            @Nullable Throwable failure) {}

    private final Simulation world;
    private final Random random = new Random(1);
    private final List<SyncMap<String>> maps;
    private final String value;
    private final List<CompletableFuture<Call>> calls = new ArrayList<>();
    private final long start;
    private int writePercent;

    /** Writes and reads each value once, so that the service knows its size. */
    Traffic(Simulation world, SyncService service, int topics, int valueBytes) {
        this.world = world;
        this.value = "x".repeat(valueBytes);
        this.maps = IntStream.range(0, topics)
                .mapToObj(i -> service.map(Topic.of(topic(i), String.class)))
                .toList();
        for (SyncMap<String> map : maps) {
            world.runUntil(map.putAsync("k", value).thenCompose(put -> map.getAsync("k"))::isDone, 60_000);
        }
        this.start = world.now();
    }

    static String topic(int index) {
        return "state" + index;
    }

    void setWritePercent(int percent) {
        writePercent = percent;
    }

    /** Makes calls at random times, and advances the time. */
    void flow(double callsPerSecond, long millis) {
        double pause = 1_000 / callsPerSecond;
        for (double at = 0; at < millis; at += random.nextExponential() * pause) {
            world.after((long) at, nextCall());
        }
        world.run(millis);
    }

    void burst(int count) {
        for (int i = 0; i < count; i++) {
            nextCall().run();
        }
    }

    private Runnable nextCall() {
        int number = calls.size();
        int topic = random.nextInt(maps.size());
        boolean writes = random.nextInt(100) < writePercent;
        CompletableFuture<Call> call = new CompletableFuture<>();
        calls.add(call);
        return () -> {
            long began = world.now();
            SyncMap<String> map = maps.get(topic);
            var unused = (writes ? map.putAsync("k", value) : map.getAsync("k"))
                    .whenComplete((result, failure) -> call.complete(
                            new Call(number, topic(topic), writes, began - start, world.now() - began, failure)));
        };
    }

    /** Awaits the calls since the last invocation, and returns them in their order. */
    List<Call> outcomes() {
        calls.forEach(call -> world.runUntil(call::isDone, 2 * world.timeout.toMillis()));
        List<Call> outcomes = calls.stream().map(CompletableFuture::join).toList();
        calls.clear();
        return outcomes;
    }

    List<Call> failures() {
        return outcomes().stream().filter(call -> call.failure() != null).toList();
    }
}
