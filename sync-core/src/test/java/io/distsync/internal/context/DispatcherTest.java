package io.distsync.internal.context;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DispatcherTest {

    private final VirtualTime time = new VirtualTime();
    private final AtomicBoolean atLimit = new AtomicBoolean();

    @SuppressWarnings("ErroneousThreadPoolConstructorChecker") // The dispatcher raises the core size.
    private final ThreadPoolExecutor pool =
            new ThreadPoolExecutor(1, Integer.MAX_VALUE, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), task -> {
                if (atLimit.get()) {
                    throw new OutOfMemoryError("simulated thread limit");
                }
                Thread thread = new Thread(task);
                thread.setDaemon(true);
                return thread;
            });

    private final AtomicLong usedNanos = new AtomicLong();
    private final Dispatcher dispatcher = new Dispatcher(pool, time, usedNanos::get);
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    @AfterEach
    void close() {
        released.complete(null);
        dispatcher.close(BOUND);
    }

    @ParameterizedTest
    @CsvSource({"100, true", "20000, false"})
    void slowlyMovingQueueAddsThreadsUnlessTheCallbacksCompute(long usedMicros, boolean grows)
            throws InterruptedException {
        usedNanos.set(TimeUnit.MICROSECONDS.toNanos(usedMicros));
        BlockingQueue<CompletableFuture<Void>> running = new LinkedBlockingQueue<>();
        for (int i = 0; i < 100; i++) {
            dispatcher.execute(() -> {
                CompletableFuture<Void> end = released.copy();
                running.add(end);
                end.join();
            });
        }

        for (int check = 0; check < 4; check++) {
            CompletableFuture<Void> end = running.take();
            time.advance(Duration.ofMillis(10));
            end.complete(null);
        }

        assertThat(pool.getCorePoolSize()).isEqualTo(grows ? 2 : 1);
    }

    @Test
    void processorTimeCoversOnlyTheMeasuredThreads() {
        ProcessorTime processorTime = new ProcessorTime();

        processorTime.measure(() -> assertThat(processorTime.takeNanos()).isStrictlyBetween(0L, Long.MAX_VALUE));

        assertThat(processorTime.takeNanos()).isZero();
    }

    @Test
    void callbacksWaitAtTheThreadLimitAndThenPassABlockedOne() {
        dispatcher.execute(released::join);
        atLimit.set(true);
        CompletableFuture<Void> first = CompletableFuture.runAsync(() -> {}, dispatcher);
        time.advance(Duration.ofMillis(100));
        CompletableFuture<Void> second = CompletableFuture.runAsync(() -> {}, dispatcher);
        assertThat(first).isNotDone();

        atLimit.set(false);
        time.advance(Duration.ofSeconds(2));

        assertThat(CompletableFuture.allOf(first, second)).succeedsWithin(BOUND);
    }

    @Test
    void logStatementRunsAtTheThreadLimit() {
        AtomicBoolean logged = new AtomicBoolean();
        atLimit.set(true);
        assertThatCode(() -> dispatcher.logLater(() -> logged.set(true))).doesNotThrowAnyException();
        assertThat(logged).isTrue();
    }
}
