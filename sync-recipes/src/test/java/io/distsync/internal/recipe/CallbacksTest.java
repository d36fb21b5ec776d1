package io.distsync.internal.recipe;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.internal.concurrent.Mailbox;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CallbacksTest {

    private final VirtualTime time = new VirtualTime();
    private final Callbacks callbacks = new Callbacks(Callbacks.growingPool("callbacks"), time);

    @AfterEach
    void close() {
        callbacks.close();
    }

    @Test
    void blockedCallbacksDelayNoOther() {
        CompletableFuture<Void> last = new CompletableFuture<>();
        for (int i = 0; i < 20; i++) {
            callbacks.execute(last::join);
        }
        callbacks.execute(() -> last.complete(null));

        assertThat(last).succeedsWithin(BOUND);
    }

    @Test
    void interruptDoesNotReachTheNextCallback() {
        CompletableFuture<Void> queued = new CompletableFuture<>();
        try (Callbacks oneThread = new Callbacks(Callbacks.limitedPool("callbacks", 1), time)) {
            oneThread.execute(() -> {
                queued.join();
                Thread.currentThread().interrupt();
            });
            CompletableFuture<Boolean> interrupted = CompletableFuture.supplyAsync(Thread::interrupted, oneThread);
            queued.complete(null);

            assertThat(interrupted).succeedsWithin(BOUND).isEqualTo(false);
        }
    }

    @Test
    void callbackWaitsForAThreadAtTheThreadLimit() {
        AtomicBoolean atLimit = new AtomicBoolean(true);
        ExecutorService pool = Executors.newCachedThreadPool(task -> {
            if (atLimit.getAndSet(false)) {
                throw new OutOfMemoryError("simulated thread limit");
            }
            return new Thread(task);
        });
        try (Callbacks limited = new Callbacks(pool, time)) {
            CompletableFuture<Void> called = CompletableFuture.runAsync(() -> {}, limited);
            assertThat(called).isNotDone();

            time.advance(Duration.ofSeconds(1));

            assertThat(called).succeedsWithin(BOUND);
        }
    }

    @Test
    void callbackAfterCloseCanWaitForTheMailboxThatStartedIt() {
        CompletableFuture<Void> returned = new CompletableFuture<>();
        Mailbox mailbox = Mailbox.direct(returned::completeExceptionally);
        callbacks.close();

        mailbox.post(() -> callbacks.execute(() -> {
            assertThat(CompletableFuture.runAsync(() -> {}, mailbox::post)).succeedsWithin(BOUND);
            returned.complete(null);
        }));

        assertThat(returned).succeedsWithin(BOUND);
    }
}
