package io.distsync.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.time.TimeSource;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class HelpingWaiterTest {

    private final List<Runnable> fallback = new ArrayList<>();
    private final HelpingWaiter waiter = new HelpingWaiter(fallback::add, AdaptiveYield.NEVER);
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

        assertThat(waiter.tryExecute(() -> {})).isFalse();
        assertThat(fallback).containsExactly(queued, late);
    }

    @Test
    void taskEndsTheYielding() throws InterruptedException {
        VirtualTime stopped = new VirtualTime();
        HelpingWaiter yielding = yieldingWaiter(stopped);
        AtomicInteger probes = new AtomicInteger();

        yielding.awaitUntil(
                () -> {
                    if (probes.incrementAndGet() == 10) {
                        yielding.execute(() -> result.complete(Thread.currentThread()));
                    }
                    return result.isDone() || probes.get() == 1_000;
                },
                stopped,
                stopped.nanos() + 1);

        assertThat(result).isCompletedWithValue(Thread.currentThread());
        assertThat(probes).hasValueLessThan(20);
    }

    @Test
    void callerParksAfterYieldingInVain() throws InterruptedException {
        VirtualTime time = new VirtualTime();
        HelpingWaiter yielding = yieldingWaiter(time);
        AtomicInteger probes = new AtomicInteger();
        whenParked(yielding, () -> {
            result.complete(Thread.currentThread());
            yielding.wake();
        });

        yielding.awaitUntil(
                () -> {
                    probes.incrementAndGet();
                    time.advance(Duration.ofNanos(AdaptiveYield.SHARED_NANOS / AdaptiveYield.MIN_YIELDS + 1));
                    return result.isDone();
                },
                time,
                time.nanos() + Duration.ofMinutes(1).toNanos());

        assertThat(probes).hasValueBetween(AdaptiveYield.MIN_YIELDS, 2 * AdaptiveYield.MIN_YIELDS - 1);
    }

    @Test
    void loneCallerStopsYielding() throws InterruptedException {
        VirtualTime time = new VirtualTime();
        HelpingWaiter lone = yieldingWaiter(time);
        AtomicInteger probes = new AtomicInteger();
        int withoutYielding = 0;

        for (int i = 0; i < 2 * AdaptiveYield.WINDOW; i++) {
            probes.set(0); // a caller that yields evaluates the condition a third time
            lone.awaitUntil(() -> probes.incrementAndGet() > 1, time, time.nanos() + 1);
            withoutYielding += probes.get() == 2 ? 1 : 0;
        }

        assertThat(withoutYielding).isEqualTo(AdaptiveYield.WINDOW);
    }

    private HelpingWaiter yieldingWaiter(TimeSource time) {
        AdaptiveYield active = new AdaptiveYield(time);
        for (int i = 0; i < AdaptiveYield.WINDOW; i++) {
            active.until(() -> true);
        }
        return new HelpingWaiter(fallback::add, active);
    }

    private void whenParked(Runnable action) {
        whenParked(waiter, action);
    }

    private static void whenParked(HelpingWaiter parking, Runnable action) {
        Thread waiting = Thread.currentThread();
        Thread other = new Thread(() -> {
            while (!parking.equals(LockSupport.getBlocker(waiting))) {
                Thread.onSpinWait();
            }
            action.run();
        });
        other.setDaemon(true);
        other.start();
    }
}
