package io.distsync.benchmarks;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Measures the time from the start of an update to the last listener call. Updates run one at a time, at most 200 per
 * second.
 */
final class PropagationLatency {

    /*
     * Threads. One thread updates and waits. The contender's threads call the listeners, and calls to one listener
     * never overlap. The shared timestamp, latch and fault are thread-safe.
     */

    private static final long PACE_NANOS = TimeUnit.SECONDS.toNanos(1) / 200;
    private static final long TIMEOUT_SECONDS = 30;
    private static final int MIN_SAMPLES = 3;
    private static final int MAX_IN_FLIGHT = 256;

    private final LongAccumulator lastDeliveryNanos = new LongAccumulator(Math::max, Long.MIN_VALUE);
    private final AtomicReference<@Nullable String> fault = new AtomicReference<>();
    private volatile CountDownLatch pending = new CountDownLatch(0);

    /**
     * Returns the median nanoseconds until all listeners have received an update. A wrong outcome fails the run.
     *
     * @param listeners the number of listeners per receiving client
     * @param noteLength the length of the state's note in characters
     */
    static double ofState(
            SharedState writer, List<SharedState> receivers, int listeners, int noteLength, Timing timing) {
        PropagationLatency latency = new PropagationLatency();
        for (SharedState receiver : receivers) {
            receiver.listen(Stream.generate(latency::listener).limit(listeners).toList());
        }
        int all = receivers.size() * listeners;
        return latency.prepare(writer, all, noteLength).applyAsDouble(timing);
    }

    /** Returns a repeatable measurement with one listener, which the receiver calls through the executor. */
    static ToDoubleFunction<Timing> repeatable(SharedState writer, SharedState receiver, Executor executor) {
        PropagationLatency latency = new PropagationLatency();
        LongConsumer listener = latency.listener();
        receiver.listen(counter -> executor.execute(() -> listener.accept(counter)));
        return latency.prepare(writer, 1, 0);
    }

    private ToDoubleFunction<Timing> prepare(SharedState writer, int listeners, int noteLength) {
        timeUpdate(
                noteLength == 0 ? writer::increment : () -> writer.incrementWithNote("x".repeat(noteLength)),
                listeners);
        long[] updates = {1};
        Runnable update = () -> {
            writer.increment();
            updates[0]++;
        };
        return timing -> {
            double nanos = medianNanos(update, listeners, timing);
            writer.check(updates[0]);
            check();
            return nanos;
        };
    }

    /** Returns the median latency in nanoseconds for topics that have one listener each and are updated round-robin. */
    static double ofTopics(SharedTopics writer, SharedTopics receiver, int topics, Timing timing) {
        PropagationLatency latency = new PropagationLatency();
        latency.follow(writer, receiver, topics);
        long[] updates = new long[topics];
        Arrays.fill(updates, 1);
        long[] turn = {0};
        double nanos = latency.medianNanos(
                () -> {
                    int topic = (int) (turn[0]++ % topics);
                    writer.increment(topic).toCompletableFuture().join();
                    updates[topic]++;
                },
                1,
                timing);
        for (int topic = 0; topic < topics; topic++) {
            Checks.requireEqual(
                    "counter of topic " + topic,
                    receiver.counter(topic).toCompletableFuture().join(),
                    updates[topic]);
        }
        latency.check();
        return nanos;
    }

    /** Stores a first state in each topic, subscribes, and waits until each listener has received that state. */
    private void follow(SharedTopics writer, SharedTopics receiver, int topics) {
        List<LongConsumer> listeners =
                Stream.generate(this::listener).limit(topics).toList();
        for (int from = 0; from < topics; from += MAX_IN_FLIGHT) {
            int to = Math.min(topics, from + MAX_IN_FLIGHT);
            pending = new CountDownLatch(to - from);
            CompletableFuture.allOf(IntStream.range(from, to)
                            .mapToObj(topic -> writer.increment(topic)
                                    .thenCompose(done -> receiver.follow(
                                            topic,
                                            (index, counter) ->
                                                    listeners.get(index).accept(counter)))
                                    .toCompletableFuture())
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
            await();
        }
    }

    /** Returns a listener that expects consecutive counters, starting at 1. */
    private LongConsumer listener() {
        return new LongConsumer() {
            private long lastCounter;

            @Override
            public void accept(long counter) {
                lastDeliveryNanos.accumulate(System.nanoTime());
                if (counter != lastCounter + 1) {
                    fault.compareAndSet(null, "received " + counter + " after " + lastCounter);
                }
                lastCounter = counter;
                pending.countDown();
            }
        };
    }

    private double medianNanos(Runnable update, int listeners, Timing timing) {
        run(update, listeners, timing.warmUpMillis(), 0); // unpaced, to trigger JIT compilation
        return Spread.of(run(update, listeners, timing.millis(), PACE_NANOS)).median();
    }

    private List<Double> run(Runnable update, int listeners, long millis, long paceNanos) {
        List<Double> nanos = new ArrayList<>();
        long due = System.nanoTime();
        long end = due + TimeUnit.MILLISECONDS.toNanos(millis);
        while (nanos.size() < MIN_SAMPLES || System.nanoTime() - end < 0) {
            for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
                LockSupport.parkNanos(left);
            }
            due = System.nanoTime() + paceNanos;
            nanos.add((double) timeUpdate(update, listeners));
        }
        return nanos;
    }

    private long timeUpdate(Runnable update, int listeners) {
        lastDeliveryNanos.reset();
        pending = new CountDownLatch(listeners);
        long begin = System.nanoTime();
        update.run();
        await();
        return lastDeliveryNanos.get() - begin;
    }

    private void await() {
        try {
            boolean all = pending.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            check();
            Checks.require("all listeners are notified; missing: " + pending.getCount(), all);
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
