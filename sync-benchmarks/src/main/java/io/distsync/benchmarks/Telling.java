package io.distsync.benchmarks;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Measures the time from the start of an update to the last listener call. Updates run one at a time, at most 200 per
 * second.
 */
final class Telling {

    /*
     * Threads. One thread updates and waits. The contender's threads call the listeners, and calls to one listener
     * never overlap. The shared timestamp, latch and fault are thread-safe.
     */

    private static final long PACE_NANOS = TimeUnit.SECONDS.toNanos(1) / 200;
    private static final long PATIENCE_SECONDS = 30;
    private static final int FEWEST = 3;
    private static final int AT_ONCE = 256;

    private final LongAccumulator lastTold = new LongAccumulator(Math::max, Long.MIN_VALUE);
    private final AtomicReference<@Nullable String> fault = new AtomicReference<>();
    private volatile CountDownLatch untold = new CountDownLatch(0);

    /**
     * Returns the median nanoseconds until all listeners have received an update. A wrong outcome fails the run.
     *
     * @param listeners the number of listeners per receiving client
     * @param note the length of the state's note in characters
     */
    static double ofState(SharedState writer, List<SharedState> others, int listeners, int note, Span span) {
        Telling telling = new Telling();
        for (SharedState other : others) {
            other.listen(Stream.generate(telling::listener).limit(listeners).toList());
        }
        int all = others.size() * listeners;
        telling.once(() -> writer.annotate("x".repeat(note)), all);
        long[] updates = {1};
        double nanos = telling.medianNanos(
                () -> {
                    writer.increment();
                    updates[0]++;
                },
                all,
                span);
        writer.check(updates[0]);
        telling.check();
        return nanos;
    }

    /** Returns the median latency in nanoseconds for topics that have one listener each and are updated round-robin. */
    static double ofTopics(SharedTopics writer, SharedTopics other, int topics, Span span) {
        Telling telling = new Telling();
        telling.follow(writer, other, topics);
        long[] updates = new long[topics];
        Arrays.fill(updates, 1);
        long[] turn = {0};
        double nanos = telling.medianNanos(
                () -> {
                    int topic = (int) (turn[0]++ % topics);
                    writer.increment(topic).toCompletableFuture().join();
                    updates[topic]++;
                },
                1,
                span);
        for (int topic = 0; topic < topics; topic++) {
            Checks.same(
                    "counter of topic " + topic,
                    other.counter(topic).toCompletableFuture().join(),
                    updates[topic]);
        }
        telling.check();
        return nanos;
    }

    /** Stores a first state in each topic, subscribes, and waits until each listener has received that state. */
    private void follow(SharedTopics writer, SharedTopics other, int topics) {
        List<LongConsumer> listeners =
                Stream.generate(this::listener).limit(topics).toList();
        for (int from = 0; from < topics; from += AT_ONCE) {
            int to = Math.min(topics, from + AT_ONCE);
            untold = new CountDownLatch(to - from);
            CompletableFuture.allOf(IntStream.range(from, to)
                            .mapToObj(topic -> writer.increment(topic)
                                    .thenCompose(done -> other.follow(
                                            topic,
                                            (told, counter) ->
                                                    listeners.get(told).accept(counter)))
                                    .toCompletableFuture())
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
            await();
        }
    }

    /** Returns a listener that expects consecutive counters, starting at 1. */
    private LongConsumer listener() {
        return new LongConsumer() {
            private long heard;

            @Override
            public void accept(long counter) {
                lastTold.accumulate(System.nanoTime());
                if (counter != heard + 1) {
                    fault.compareAndSet(null, "received " + counter + " after " + heard);
                }
                heard = counter;
                untold.countDown();
            }
        };
    }

    private double medianNanos(Runnable update, int listeners, Span span) {
        run(update, listeners, span.warmUpMillis(), 0); // unpaced, to trigger JIT compilation
        return Spread.of(run(update, listeners, span.millis(), PACE_NANOS)).median();
    }

    private List<Double> run(Runnable update, int listeners, long millis, long paceNanos) {
        List<Double> nanos = new ArrayList<>();
        long due = System.nanoTime();
        long end = due + TimeUnit.MILLISECONDS.toNanos(millis);
        while (nanos.size() < FEWEST || System.nanoTime() - end < 0) {
            for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
                LockSupport.parkNanos(left);
            }
            due = System.nanoTime() + paceNanos;
            nanos.add((double) once(update, listeners));
        }
        return nanos;
    }

    private long once(Runnable update, int listeners) {
        lastTold.reset();
        untold = new CountDownLatch(listeners);
        long begin = System.nanoTime();
        update.run();
        await();
        return lastTold.get() - begin;
    }

    private void await() {
        try {
            boolean all = untold.await(PATIENCE_SECONDS, TimeUnit.SECONDS);
            check();
            Checks.require("all listeners are notified; missing: " + untold.getCount(), all);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private void check() {
        String found = fault.get();
        Checks.require("each state is delivered once and in order, but " + found, found == null);
    }
}
