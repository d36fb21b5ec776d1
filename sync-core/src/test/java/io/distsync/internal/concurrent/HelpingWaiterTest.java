package io.distsync.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class HelpingWaiterTest {

    private final List<Runnable> fallback = new ArrayList<>();
    private final HelpingWaiter waiter = new HelpingWaiter(fallback::add);
    private final CompletableFuture<Thread> result = new CompletableFuture<>();

    @Test
    void tasksRunInOrderAndNeverInline() throws InterruptedException {
        List<Integer> order = new ArrayList<>();
        waiter.execute(() -> {
            waiter.execute(() -> order.add(3));
            order.add(1);
        });
        waiter.execute(() -> order.add(2));
        assertThat(order).isEmpty();

        assertThat(waiter.await(result, 0)).isFalse();

        assertThat(order).containsExactly(1, 2, 3);
    }

    @Test
    void taskFromAnotherThreadRunsOnTheParkedThread() throws InterruptedException {
        whenParked(() -> waiter.execute(() -> result.complete(Thread.currentThread())));

        waiter.await(result);

        assertThat(result).isCompletedWithValue(Thread.currentThread());
    }

    @Test
    void completionByAnotherThreadEndsTheWait() throws InterruptedException {
        whenParked(() -> result.completeExceptionally(new IllegalStateException()));

        assertThat(waiter.await(result, Long.MAX_VALUE)).isTrue();
    }

    @Test
    void interruptEndsTheWait() {
        whenParked(Thread.currentThread()::interrupt);

        assertThatThrownBy(() -> waiter.await(result)).isInstanceOf(InterruptedException.class);
    }

    @Test
    void closePassesQueuedAndLaterTasksToTheFallback() {
        Runnable queued = () -> {};
        Runnable late = () -> {};
        waiter.execute(queued);

        waiter.close();
        waiter.execute(late);
        waiter.close();

        assertThat(fallback).containsExactly(queued, late);
    }

    private void whenParked(Runnable action) {
        Thread waiting = Thread.currentThread();
        Thread other = new Thread(() -> {
            while (!waiter.equals(LockSupport.getBlocker(waiting))) {
                Thread.onSpinWait();
            }
            action.run();
        });
        other.setDaemon(true);
        other.start();
    }
}
