package io.distsync.presence.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;

/** Repeats a write about 50 times a second, and passes it a counter. */
public final class SteadyWrites implements AutoCloseable {

    private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> task;

    public SteadyWrites(IntConsumer write) {
        AtomicInteger count = new AtomicInteger();
        task = executor.scheduleWithFixedDelay(
                () -> write.accept(count.incrementAndGet()), 0, 20, TimeUnit.MILLISECONDS);
    }

    /** Waits for the last write, and fails if a write has failed. */
    public void finish() {
        close();
        assertThat(task).isCancelled();
    }

    @Override
    public void close() {
        executor.shutdown();
        eventually().until(executor::isTerminated);
    }
}
