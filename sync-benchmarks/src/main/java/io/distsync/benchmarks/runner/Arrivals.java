package io.distsync.benchmarks.runner;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Times the way of a change to its listeners. Each listener must receive the counters 1, 2, 3 and so on, without a gap
 * or a duplicate. One thread writes, and only one change is under way at a time.
 */
public final class Arrivals {

    private final AtomicLong lastArrivalNanos = new AtomicLong(Long.MIN_VALUE);
    private volatile CountDownLatch pending = new CountDownLatch(0);
    private volatile @Nullable String fault;

    /** Returns a new listener. It ignores the initial counter 0. */
    public LongConsumer newListener() {
        AtomicLong last = new AtomicLong();
        return counter -> {
            long previous = last.getAndSet(counter);
            if (counter == 0 && previous == 0) {
                return;
            }
            if (counter != previous + 1) {
                fault = "a listener received " + counter + " after " + previous;
            }
            lastArrivalNanos.accumulateAndGet(System.nanoTime(), Math::max);
            pending.countDown();
        };
    }

    /** Returns the nanoseconds from the start of the write until the given number of listeners have received it. */
    public long time(int listeners, Runnable write) {
        CountDownLatch arrived = new CountDownLatch(listeners);
        pending = arrived;
        long start = System.nanoTime();
        write.run();
        Checks.require(
                "every listener receives the change",
                Checks.unchecked(() -> arrived.await(Checks.TIMEOUT.toSeconds(), TimeUnit.SECONDS)));
        verify();
        return lastArrivalNanos.get() - start;
    }

    /** Throws an exception if a listener has received a wrong counter. */
    public void verify() {
        String found = fault;
        if (found != null) {
            throw new IllegalStateException("Check failed: " + found);
        }
    }
}
