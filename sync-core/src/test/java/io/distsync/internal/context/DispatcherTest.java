package io.distsync.internal.context;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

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

    private final Dispatcher dispatcher = new Dispatcher(pool, time);
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    @AfterEach
    void close() {
        released.complete(null);
        dispatcher.close(BOUND);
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
}
