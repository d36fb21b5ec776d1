package io.distsync;

import static io.distsync.Nodes.failureOf;
import static io.distsync.Nodes.join;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distsync.ScriptedBackend.Fault;
import io.distsync.ScriptedBackend.Held;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.DeadlineExceededException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.ServiceClosedException;
import io.distsync.time.TimeSource;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests writes that a timeout, an interrupt, a cancellation or a closing service ends. */
class CommitCancellationTest extends ScriptedStoreTestBase {

    @ParameterizedTest
    @EnumSource(Write.class)
    @DisplayName("S13: an unknown outcome is reported only at the deadline")
    void unknownUntilTheDeadline(Write write) {
        SyncService node = nodes.open(builder -> builder.timeout(SHORT_TIMEOUT));
        Topic<Counter> topic = nodes.counters();
        nodes.rival(topic, Counter.of(10));
        long start = System.nanoTime();
        connection().always(Fault.replyLost());
        assertThat(failureOf(() -> write.start(node, topic))).isInstanceOf(OutcomeUnknownException.class);
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(SHORT_TIMEOUT);
        assertThat(requests()).as("attempts, including retries").hasSizeGreaterThan(1);
        assertThat(requests().stream().distinct()).hasSize(1);
        connection().always(Fault.pass());
        write.assertAppliedOnce(node, topic);
        assertThat(nodes.head(topic).revision()).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(Write.class)
    @DisplayName("S13: a write fails as not applied if the store is unavailable until the deadline")
    void unavailableUntilTheDeadline(Write write) {
        SyncService node = ScheduledService.onTimerOf(nodes.open(builder -> builder.timeout(SHORT_TIMEOUT)));
        Topic<Counter> topic = nodes.counters();
        Version before = nodes.rival(topic, Counter.of(10));
        connection().always(Fault.unavailable());
        assertThat(failureOf(() -> write.start(node, topic))).isInstanceOf(NotAppliedException.class);
        connection().always(Fault.pass());
        assertThat(node.optimisticUpdate(topic, state -> state).version()).isEqualTo(before);
    }

    @Test
    @DisplayName("S58: expire fails as not applied if the store is unavailable until the deadline")
    void expireDuringAnOutage() {
        SyncService node = ScheduledService.onTimerOf(nodes.open(builder -> builder.timeout(SHORT_TIMEOUT)));
        SyncMap<Counter> map = node.map(nodes.counters());
        map.put("key", Counter.of(1), LeaseOptions.ttl(Duration.ofHours(1)));
        connection().cut();

        assertThat(failureOf(() -> map.expireAsync("key", Duration.ofHours(1))))
                .isInstanceOf(NotAppliedException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @DisplayName("API: a timeout names the topic, the store, the start of the outage and the cause")
    void timeoutNamesTheCause(boolean reads) {
        SyncService node = nodes.open(builder -> builder.timeout(SHORT_TIMEOUT));
        Topic<Counter> topic = nodes.counters();
        connection().cut();
        assertThat(failureOf(() -> reads ? node.fetchLatestAsync(topic) : node.sendAsync(topic, Counter.of(1))))
                .isInstanceOf(DeadlineExceededException.class)
                .hasMessageStartingWith("topic '" + topic.name() + "' in scripted: not applied within 300 ms;"
                        + " the store has been unreachable since 20")
                .cause()
                .isInstanceOf(BackendUnavailableException.class);
        connection().heal();
        assertThat(node.send(topic, Counter.of(2)).value()).isEqualTo(Counter.of(2));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @DisplayName("API: the timeout of a fenced update covers all of its steps")
    void fencedUpdateEndsInTime(boolean waits) {
        Duration timeout = Duration.ofSeconds(10);
        AtomicLong skipped = new AtomicLong();
        TimeSource system = TimeSource.system();
        TimeSource skipping = new TimeSource() {
            @Override
            public long nanos() {
                return system.nanos() + skipped.get();
            }

            @Override
            public long epochMillis() {
                return system.epochMillis();
            }
        };
        SyncService node = ScheduledService.onTimerOf(
                nodes.open(builder -> builder.timeout(timeout).time(skipping)));
        Topic<Counter> topic = nodes.counters().withFunctionsOnAnyThread(); // The clock skips before the timer starts.
        Version token = new Version(1, 7, 0);
        connection().always(Fault.unavailable());
        UnaryOperator<Counter> slow = state -> {
            skipped.addAndGet(timeout.minus(SHORT_TIMEOUT).toNanos());
            return state.plus(1);
        };
        long start = system.nanos();
        assertThat(failureOf(() -> waits
                        ? CompletableFuture.completedFuture(node.fencedUpdate(topic, "lock", token, slow))
                        : node.fencedUpdateAsync(topic, "lock", token, slow)))
                .isInstanceOf(NotAppliedException.class);
        assertThat(Duration.ofNanos(system.nanos() - start)).isLessThan(timeout.dividedBy(2));
    }

    @Test
    @DisplayName("S19: an interrupt during a commit yields outcome unknown and keeps the interrupt flag")
    void interruptInFlight() {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        Held held = new Held();
        connection().next(held);
        ConcurrentLinkedQueue<Boolean> flags = new ConcurrentLinkedQueue<>();
        Together.Running<?> update = Together.start("update", () -> {
            try {
                return node.optimisticUpdate(topic, state -> state.plus(1));
            } finally {
                flags.add(Thread.currentThread().isInterrupted());
            }
        });
        held.awaitArrival();
        update.interrupt();
        assertThat(update.failure()).isInstanceOf(OutcomeUnknownException.class);
        assertThat(flags).containsExactly(true);
        held.release();
        assertThat(node.optimisticUpdate(topic, state -> state.plus(1)).value()).isEqualTo(Counter.of(2));
    }

    @Test
    @DisplayName("S19: an interrupt withdraws a queued update and leaves the other queued updates")
    void interruptWhileQueued() {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        Held held = new Held();
        connection().next(held);
        CompletableFuture<?> first = node.sendAsync(topic, Counter.ZERO);
        held.awaitArrival();
        Together.Running<?> waiting =
                Together.start("waiting", () -> node.optimisticUpdate(topic, state -> state.plus(1_000)));
        eventually()
                .untilAsserted(() -> assertThat(node.status().pendingUpdates()).isEqualTo(2));
        CompletableFuture<Versioned<Counter>> neighbour = node.optimisticUpdateAsync(topic, state -> state.plus(1));
        waiting.interrupt();
        assertThat(waiting.failure()).isInstanceOf(NotAppliedException.class);
        held.release();
        join(first);
        assertThat(join(neighbour).value()).isEqualTo(Counter.of(1));
    }

    @Test
    @DisplayName("API: cancelling an update in flight returns false and yields outcome unknown")
    void cancelInFlight() {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        Held held = new Held();
        connection().next(held);
        CompletableFuture<Versioned<Counter>> update = node.optimisticUpdateAsync(topic, state -> state.plus(1));
        held.awaitArrival();
        assertThat(update.cancel(true)).isFalse();
        assertThat(update.isCancelled()).isFalse();
        assertThat(failureOf(() -> update)).isInstanceOf(OutcomeUnknownException.class);
        held.release();
        assertThat(node.optimisticUpdate(topic, state -> state.plus(1)).value()).isEqualTo(Counter.of(2));
    }

    @Test
    @DisplayName("API: cancelling a fenced update in flight returns false and yields outcome unknown")
    void cancelFencedUpdateInFlight() {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        Held held = new Held();
        connection().next(held);
        CompletableFuture<Versioned<Counter>> update =
                node.fencedUpdateAsync(topic, "lock", new Version(1, 7, 0), state -> state.plus(1));
        held.awaitArrival();
        assertThat(update.cancel(true)).isFalse();
        assertThat(failureOf(() -> update)).isInstanceOf(OutcomeUnknownException.class);
        held.release();
        assertThat(node.optimisticUpdate(topic, state -> state.plus(1)).value()).isEqualTo(Counter.of(2));
    }

    @Test
    @DisplayName("API: an update that is cancelled while the store is unavailable is never applied")
    void cancelBetweenAttempts() {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        CompletableFuture<CompletableFuture<Versioned<Counter>>> own = new CompletableFuture<>();
        AtomicInteger sent = new AtomicInteger();
        connection()
                .always(Fault.after(
                        () -> {
                            if (sent.incrementAndGet() == 3) {
                                // two attempts have already failed as not applied
                                join(own).cancel(false);
                            }
                        },
                        Fault.unavailable()));
        CompletableFuture<Versioned<Counter>> update = node.optimisticUpdateAsync(topic, state -> state.plus(1));
        own.complete(update);
        Throwable failure = failureOf(() -> update);
        assertThat(failure).isInstanceOfAny(CancellationException.class, OutcomeUnknownException.class);
        connection().always(Fault.pass());
        long stored = node.optimisticUpdate(topic, state -> state).value().value();
        assertThat(stored).isZero();
    }

    @Test
    @DisplayName("API: retries of a commit without a reply stop after its last caller has timed out")
    void abandonedCommitIsNotRetried() {
        SyncService node = nodes.open(builder -> builder.timeout(SHORT_TIMEOUT));
        Topic<Counter> topic = nodes.counters();
        connection().always(Fault.requestLost());
        assertThat(failureOf(() -> node.sendAsync(topic, Counter.of(1)))).isInstanceOf(OutcomeUnknownException.class);
        eventually()
                .untilAsserted(() -> assertThat(node.status().pendingUpdates()).isZero());
        connection().always(Fault.pass());
        assertThat(node.fetchLatest(topic)).isEmpty();
        assertThat(node.send(topic, Counter.of(2)).version().revision()).isEqualTo(1);
    }

    @Test
    @DisplayName("API: close reports a commit that outlasts the grace period as outcome unknown")
    void closeWithACommitInFlight() {
        SyncService node = nodes.open(builder -> builder.shutdownGrace(Duration.ofMillis(100)));
        Topic<Counter> topic = nodes.counters();
        Held held = new Held();
        connection().next(held);
        CompletableFuture<?> sent = node.sendAsync(topic, Counter.of(1));
        held.awaitArrival();
        CompletableFuture<?> queued = node.sendAsync(topic, Counter.of(2));
        node.close();
        assertThat(failureOf(() -> sent)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(failureOf(() -> queued)).isInstanceOf(NotAppliedException.class);
        held.release();
        assertThat(nodes.head(topic).revision()).isEqualTo(1);
    }

    @Test
    @DisplayName("API: close waits for the reply to a commit in flight")
    void closeWaitsForTheReply() {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        Held held = new Held();
        connection().next(held);
        CompletableFuture<Versioned<Counter>> sent = node.sendAsync(topic, Counter.of(1));
        held.awaitArrival();
        Together.Running<?> closing = Together.start("closing", () -> {
            node.close();
            return null;
        });
        eventually().untilAsserted(() -> assertThat(node.isClosed()).isTrue());
        held.release();
        closing.result();
        assertThat(join(sent).value()).isEqualTo(Counter.of(1));
    }

    @Test
    @DisplayName("S20: close ends the reads that wait for an unreachable store")
    void closeEndsRetriedReads() {
        SyncService node = nodes.open(builder -> builder.timeout(Duration.ofHours(1)));
        Topic<Counter> topic = nodes.counters();
        connection().cut();
        CompletableFuture<?> pending = node.map(topic).getAsync("key");
        Together.Running<?> blocked = Together.start("reader", () -> catchThrowable(() -> node.fetchLatest(topic)));
        eventually().until(() -> connection().reads() > 4);

        node.close();

        assertThat(failureOf(() -> pending)).isInstanceOf(ServiceClosedException.class);
        assertThat(blocked.result()).isInstanceOf(ServiceClosedException.class);
    }
}
