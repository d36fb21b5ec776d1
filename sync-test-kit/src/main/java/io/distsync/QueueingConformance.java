package io.distsync;

import static io.distsync.Nodes.failureOf;
import static io.distsync.Nodes.join;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.error.DeadlineExceededException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests operations that wait in the node: interrupts, cancellation, deadlines and dependent actions. */
abstract class QueueingConformance {

    abstract Nodes nodes();

    @Test
    @DisplayName("S19: an interrupt withdraws a queued operation as not applied and leaves the interrupt flag set")
    void interruptWithdrawsAQueuedOperation() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Gate gate = nodes().occupy(node, topic);
        AtomicInteger runs = new AtomicInteger();
        ConcurrentLinkedQueue<Boolean> flags = new ConcurrentLinkedQueue<>();
        Together.Running<?> waiting = Together.start("interrupted", () -> {
            try {
                return node.optimisticUpdate(topic, state -> {
                    runs.incrementAndGet();
                    return state.plus(1);
                });
            } finally {
                flags.add(Thread.currentThread().isInterrupted());
            }
        });
        eventually()
                .untilAsserted(() -> assertThat(node.status().pendingUpdates()).isEqualTo(2));
        waiting.interrupt();
        assertThat(waiting.failure()).isInstanceOf(NotAppliedException.class).hasMessageContaining("interrupt");
        assertThat(flags).containsExactly(true);
        gate.open();
        assertThat(node.optimisticUpdate(topic, state -> state.plus(10)).value())
                .isEqualTo(Counter.of(10));
        assertThat(runs).hasValue(0);
    }

    @Test
    @DisplayName("S19: a call from an interrupted thread reports its actual outcome and leaves the flag set")
    void interruptedCallerReceivesTheActualOutcome() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Together.Running<Optional<Boolean>> applied = Together.start("interrupted", () -> {
            Thread.currentThread().interrupt();
            Optional<Boolean> done;
            try {
                node.optimisticUpdate(topic, state -> state.plus(1));
                done = Optional.of(true);
            } catch (NotAppliedException e) {
                done = Optional.of(false);
            } catch (OutcomeUnknownException e) {
                done = Optional.empty(); // the commit was already in flight
            }
            assertThat(Thread.currentThread().isInterrupted()).isTrue();
            return done;
        });
        applied.result()
                .ifPresent(
                        done -> assertThat(node.fetchLatest(topic).isPresent()).isEqualTo(done));
    }

    @Test
    @DisplayName("API: an operation that is cancelled in the queue is never applied")
    @Representative
    void cancelledOperationIsNeverApplied() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Gate gate = nodes().occupy(node, topic);
        AtomicInteger runs = new AtomicInteger();
        List<CompletableFuture<?>> cancelled = List.of(
                node.optimisticUpdateAsync(topic, state -> {
                    runs.incrementAndGet();
                    return state.plus(1);
                }),
                node.sendAsync(topic, Counter.of(77)),
                node.deleteAsync(topic),
                node.compareAndSetAsync(topic, Version.ABSENT, Counter.of(78)));
        for (CompletableFuture<?> future : cancelled) {
            assertThat(future.cancel(false)).isTrue();
            assertThat(future.isCancelled()).isTrue();
            assertThat(failureOf(() -> future)).isInstanceOf(CancellationException.class);
        }
        gate.open();
        assertThat(node.optimisticUpdate(topic, state -> state.plus(10)).value())
                .isEqualTo(Counter.of(10));
        assertThat(runs).hasValue(0);
        assertThat(nodes().log(topic)).hasSize(1);
    }

    @Test
    @DisplayName("API: cancelling a completed future has no effect")
    void cancellingACompletedFutureHasNoEffect() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        CompletableFuture<Versioned<Counter>> update = node.optimisticUpdateAsync(topic, state -> state.plus(1));
        Versioned<Counter> result = join(update);
        assertThat(update.cancel(true)).isFalse();
        assertThat(update.isCancelled()).isFalse();
        assertThat(join(update)).isEqualTo(result);
    }

    @Test
    @DisplayName("API: if cancel races with the commit, a cancelled update is not applied and none applies twice")
    void cancelRacingWithTheCommitReportsTheOutcome() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        int applied = 0;
        int unknown = 0;
        for (int round = 0; round < 300; round++) {
            CompletableFuture<?>[] update = new CompletableFuture<?>[1];
            Gate submitted = nodes().gate();
            Together.run(2, thread -> {
                if (thread == 0) {
                    update[0] = node.optimisticUpdateAsync(topic, state -> state.plus(1));
                    submitted.open();
                } else {
                    submitted.pass();
                    update[0].cancel(true);
                }
            });
            Throwable failure = join(update[0].handle((value, thrown) -> thrown));
            if (failure == null) {
                applied++;
            } else if (failure instanceof OutcomeUnknownException) {
                unknown++;
            } else {
                assertThat(failure).isInstanceOf(CancellationException.class);
            }
        }
        // This no-op queues behind all updates, so no commit is in flight when it returns.
        long stored = node.optimisticUpdate(topic, state -> state).value().value();
        assertThat(stored).isBetween((long) applied, (long) applied + unknown);
    }

    @Test
    @DisplayName("API: a dependent action of a future may use the same topic, even with blocking calls")
    void dependentActionMayUpdateTheSameTopic() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Gate gate = nodes().occupy(node, topic);
        CompletableFuture<Versioned<Counter>> chained = node.optimisticUpdateAsync(topic, state -> state.plus(1))
                .thenApply(first -> node.optimisticUpdate(topic, state -> state.plus(1)))
                .thenApply(second -> node.send(topic, second.value().plus(1)));
        CompletableFuture<Versioned<Counter>> concurrent = node.optimisticUpdateAsync(topic, state -> state.plus(100));
        gate.open();
        join(chained);
        join(concurrent);
        assertThat(node.fetchLatest(topic).orElseThrow().value().value()).isIn(3L, 103L);
    }

    @Test
    @DisplayName("API: a slow function on one topic does not delay other topics")
    void slowFunctionDelaysNoOtherTopic() {
        SyncService node = nodes().open();
        Topic<Counter> slow = nodes().counters();
        Gate gate = nodes().occupy(node, slow);
        for (int i = 0; i < 20; i++) {
            Topic<Counter> other = nodes().counters();
            assertThat(node.optimisticUpdate(other, state -> state.plus(1)).value())
                    .isEqualTo(Counter.of(1));
        }
        assertThat(node.status().pendingUpdates()).isEqualTo(1);
        gate.open();
        eventually()
                .untilAsserted(() -> assertThat(node.status().pendingUpdates()).isZero());
    }

    @Test
    @DisplayName("API: an asynchronous call does not wait for the queue")
    void asyncDoesNotWait() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Gate gate = nodes().occupy(node, topic);
        CompletableFuture<Versioned<Counter>> update = node.optimisticUpdateAsync(topic, state -> state.plus(1));
        assertThat(update).isNotDone();
        assertThat(node.status().pendingUpdates()).isEqualTo(2);
        gate.open();
        assertThat(join(update).value()).isEqualTo(Counter.of(1));
    }

    @Test
    @DisplayName("API: an operation queued behind a slow function fails at its deadline and is never applied")
    void queuedOperationFailsAtItsDeadline() {
        SyncService node = nodes().open(builder -> builder.timeout(Duration.ofMillis(300)));
        Topic<Counter> topic = nodes().counters();
        Gate gate = nodes().gate();
        Together.Running<Boolean> slow = Together.start("slow", () -> {
            try {
                node.optimisticUpdate(topic, state -> {
                    gate.pass();
                    return state.plus(1);
                });
                return true;
            } catch (NotAppliedException e) {
                return false;
            }
        });
        gate.awaitArrival();
        Throwable queued = failureOf(() -> node.optimisticUpdateAsync(topic, state -> state.plus(10)));
        assertThat(queued).isInstanceOf(DeadlineExceededException.class);
        gate.open();
        boolean slowApplied = slow.result();
        eventually()
                .untilAsserted(() -> assertThat(node.status().pendingUpdates()).isZero());
        long stored =
                node.fetchLatest(topic).map(state -> state.value().value()).orElse(0L);
        assertThat(stored).as("the stored state matches the reported outcome").isEqualTo(slowApplied ? 1 : 0);
        assertThat(node.optimisticUpdate(topic, state -> state.plus(100))
                        .value()
                        .value())
                .isEqualTo(stored + 100);
    }
}
