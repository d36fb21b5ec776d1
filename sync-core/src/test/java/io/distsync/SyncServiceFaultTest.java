package io.distsync;

import static io.distsync.Nodes.failureOf;
import static io.distsync.Nodes.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distsync.ScriptedBackend.Delayed;
import io.distsync.ScriptedBackend.Fault;
import io.distsync.ScriptedBackend.Held;
import io.distsync.backend.Change;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Page;
import io.distsync.backend.PayloadFormat;
import io.distsync.backend.TopicOptions;
import io.distsync.codec.Codec;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.error.SyncException;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a write is applied at most once when commits and replies are lost, delayed, duplicated or rejected. */
class SyncServiceFaultTest extends ScriptedStoreTestBase {

    @ParameterizedTest
    @EnumSource(Write.class)
    @DisplayName("S13, S29: the retry after a lost reply returns the first outcome and creates no second change")
    void replyLost(Write write) {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        Version before = nodes.rival(topic, Counter.of(10));
        connection().next(Fault.replyLost());
        join(write.start(node, topic));
        write.assertAppliedOnce(node, topic);
        assertThat(nodes.head(topic).revision()).isEqualTo(before.revision() + 1);
        assertThat(requests()).hasSize(2);
        assertThat(requests().stream().distinct()).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(Write.class)
    @DisplayName("S13, S29: a write is applied once after a lost request and several lost replies")
    void severalRepliesLost(Write write) {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        Version before = nodes.rival(topic, Counter.of(10));
        connection()
                .next(
                        Fault.requestLost(),
                        Fault.replyLost(),
                        Fault.unavailable(),
                        Fault.replyLost(),
                        Fault.duplicated());
        join(write.start(node, topic));
        write.assertAppliedOnce(node, topic);
        assertThat(nodes.head(topic).revision()).isEqualTo(before.revision() + 1);
        assertThat(requests().stream().distinct()).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(Write.class)
    @DisplayName("S27: a retry returns the first outcome even if other nodes committed in between")
    void otherCommitsBeforeTheRetry(Write write) {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        nodes.rival(topic, Counter.of(10));
        connection().next(Fault.followedBy(Fault.replyLost(), () -> {
            nodes.rival(topic, "other", Counter.of(1));
            nodes.rival(topic, Counter.of(1_000));
        }));
        Object result = join(write.start(node, topic));
        if (result instanceof Versioned<?> versioned) {
            assertThat(versioned.version().revision()).isEqualTo(2);
        } else if (result instanceof CasResult<?> compared) {
            assertThat(compared.isCommitted()).isTrue();
            assertThat(compared.current().version().revision()).isEqualTo(2);
        } else if (result instanceof CommitOutcome<?> outcome) {
            assertThat(outcome.isCommitted()).isTrue();
        } else {
            assertThat(result).isEqualTo(true);
        }
        assertThat(node.fetchLatest(topic).orElseThrow().value()).isEqualTo(Counter.of(1_000));
        assertThat(nodes.head(topic).revision()).isEqualTo(4);
        // The cached state is stale, and the check of the next commit must detect that.
        assertThat(node.optimisticUpdate(topic, state -> state.plus(1)).value()).isEqualTo(Counter.of(1_001));
    }

    @Test
    @DisplayName("S29: an add that is retried after a lost reply is applied once")
    void retriedAddIsAppliedOnce() {
        SyncService node = nodes.open();
        Topic<Long> topic = Topic.of(nodes.newName(), Long.class);
        SyncMap<Long> map = node.map(topic);
        for (int i = 0; i < 10; i++) {
            connection().next(Fault.replyLost());
            assertThat(map.commit(commit -> commit.add("sum", 5)).isCommitted()).isTrue();
        }
        assertThat(map.get("sum").orElseThrow().value()).isEqualTo(50L);
    }

    @ParameterizedTest
    @EnumSource(Write.class)
    @DisplayName("S28: a retry that is older than the request memory fails as outcome unknown and is not applied again")
    void retryOlderThanTheRequestMemory(Write write) {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters().withRetention(TopicOptions.Retention.changes(256));
        nodes.rival(topic, Counter.of(10));
        connection().next(Fault.followedBy(Fault.replyLost(), () -> nodes.rivalBurst(topic, 2_000, 9_999)));
        assertThat(failureOf(() -> write.start(node, topic))).isInstanceOf(OutcomeUnknownException.class);
        assertThat(node.fetchLatest(topic).orElseThrow().value()).isEqualTo(Counter.of(9_999));
        assertThat(nodes.head(topic).revision()).isEqualTo(2_002);
    }

    @ParameterizedTest
    @EnumSource(Write.class)
    @DisplayName("S28: a first attempt that is too old was not applied and is retried")
    void firstAttemptTooOld(Write write) {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        nodes.rival(topic, Counter.of(10));
        connection().next(Fault.tooOld());
        join(write.start(node, topic));
        write.assertAppliedOnce(node, topic);
        assertThat(nodes.head(topic).revision()).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(Write.class)
    @DisplayName("S13: a write succeeds and is applied once after a brief outage")
    void unavailableForAMoment(Write write) {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        nodes.rival(topic, Counter.of(10));
        connection().next(Fault.unavailable(), Fault.unavailable(), Fault.unavailable());
        join(write.start(node, topic));
        write.assertAppliedOnce(node, topic);
        assertThat(nodes.head(topic).revision()).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(Write.class)
    @DisplayName("S13: a delayed commit changes nothing if its retry was already applied")
    void lateArrival(Write write) {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        nodes.rival(topic, Counter.of(10));
        Delayed delayed = new Delayed();
        connection().next(delayed);
        join(write.start(node, topic));
        delayed.arrive();
        write.assertAppliedOnce(node, topic);
        assertThat(nodes.head(topic).revision()).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(Write.class)
    @DisplayName("S13: a write with an unknown outcome may be applied late, once, and later updates see it")
    void arrivalAfterTheDeadline(Write write) {
        SyncService node = nodes.open(builder -> builder.timeout(SHORT_TIMEOUT));
        Topic<Counter> topic = nodes.counters();
        nodes.rival(topic, Counter.of(10));
        Delayed delayed = new Delayed();
        connection().always(delayed);
        assertThat(failureOf(() -> write.start(node, topic))).isInstanceOf(OutcomeUnknownException.class);
        connection().always(Fault.pass());
        delayed.arrive();
        write.assertAppliedOnce(node, topic);
        assertThat(nodes.head(topic).revision()).isEqualTo(2);
        long stored = node.optimisticUpdate(topic, state -> state).value().value();
        assertThat(node.optimisticUpdate(topic, state -> state.plus(1)).value().value())
                .isEqualTo(stored + 1);
    }

    @Test
    @DisplayName("S13: a delayed commit is not applied after its retry conflicted with a newer version")
    void lateArrivalAfterAConflict() {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        nodes.rival(topic, Counter.of(10));
        node.optimisticUpdate(topic, state -> state);
        Delayed delayed = new Delayed();
        connection().next(delayed, Fault.after(() -> nodes.rival(topic, Counter.of(100)), Fault.pass()));

        assertThat(node.optimisticUpdate(topic, state -> state.plus(1)).value()).isEqualTo(Counter.of(101));
        nodes.rivalDelete(topic);
        delayed.arrive();

        assertThat(node.fetchLatest(topic))
                .as("the state after the delayed commit")
                .isEmpty();
    }

    @Test
    @DisplayName("S13: a delayed commit that expects an absent entry has an unknown outcome after its retry conflicts")
    void lateArrivalOnAnAbsentState() {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        Delayed delayed = new Delayed();
        connection().next(delayed, Fault.after(() -> nodes.rival(topic, Counter.of(100)), Fault.pass()));

        assertThat(failureOf(() -> node.optimisticUpdateAsync(topic, state -> state.plus(1))))
                .isInstanceOf(OutcomeUnknownException.class);
        nodes.rivalDelete(topic);
        delayed.arrive();

        assertThat(node.fetchLatest(topic)).map(Versioned::value).contains(Counter.of(1));
    }

    @Test
    @Timeout(30)
    @DisplayName("a reply that arrives while the pipeline suspends is processed before the deadline")
    void replyDuringSuspensionIsProcessed() {
        SyncService node = nodes.open(builder -> builder.timeout(Duration.ofMinutes(1)));
        Topic<Counter> topic = nodes.counters();
        connection()
                .next(
                        Fault.unavailable(), // makes the waiting caller resume the pipeline after the back-off
                        (commit, store) -> new RacingFuture<>(
                                store.apply(commit).toCompletableFuture().join()));
        assertThat(node.optimisticUpdate(topic, state -> state.plus(1)).value()).isEqualTo(Counter.of(1));
    }

    /** A completed future whose first {@code isDone} call returns {@code false}. */
    private static final class RacingFuture<R> extends CompletableFuture<R> {

        private final AtomicBoolean polled = new AtomicBoolean();

        RacingFuture(R result) {
            complete(result);
        }

        @Override
        public boolean isDone() {
            return polled.getAndSet(true) && super.isDone();
        }
    }

    @Test
    @DisplayName("S13: a permanent rejection reaches the caller unchanged and is not retried")
    void permanentRejectionIsNotRetried() {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        RejectedException reason = new RejectedException("scripted: a foreign layout");
        connection().next(Fault.refused(reason));
        assertThat(catchThrowable(() -> node.send(topic, Counter.of(1)))).isSameAs(reason);
        assertThat(requests()).hasSize(1);
        assertThat(node.send(topic, Counter.of(2)).value()).isEqualTo(Counter.of(2));
    }

    @Test
    @DisplayName("S13: a rejected retry of a commit without a reply fails as outcome unknown")
    void rejectedRetryIsUnknown() {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        connection().next(Fault.replyLost(), Fault.refused(new RejectedException("scripted")));
        assertThat(failureOf(() -> node.sendAsync(topic, Counter.of(1)))).isInstanceOf(OutcomeUnknownException.class);
        assertThat(node.fetchLatest(topic).orElseThrow().value()).isEqualTo(Counter.of(1));
        assertThat(node.optimisticUpdate(topic, state -> state.plus(1)).value()).isEqualTo(Counter.of(2));
    }

    @Test
    @DisplayName("S13: an undeclared exception from the backend leaves the outcome unknown")
    void undeclaredFailure() {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        connection().next(Fault.refused(new IllegalStateException("scripted bug")));
        assertThat(failureOf(() -> node.sendAsync(topic, Counter.of(1))))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasRootCauseMessage("scripted bug");
        assertThat(node.send(topic, Counter.of(2)).value()).isEqualTo(Counter.of(2));
    }

    @Test
    @DisplayName("API: queued operations wait until the outcome of the previous commit is known")
    void queueBehindAnUnknownCommit() {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        Held held = new Held();
        connection().next(Fault.replyLost(), held);
        CompletableFuture<Versioned<Counter>> first = node.optimisticUpdateAsync(topic, state -> state.plus(1));
        held.awaitArrival();
        CompletableFuture<Versioned<Counter>> second = node.optimisticUpdateAsync(topic, state -> state.plus(10));
        assertThat(first).isNotDone();
        assertThat(second).isNotDone();
        held.release();
        assertThat(join(first).value()).isEqualTo(Counter.of(1));
        assertThat(join(second).value()).isEqualTo(Counter.of(11));
    }

    @Test
    @DisplayName("S1, S13: under random faults, acknowledged updates are applied once and unknown updates at most once")
    void countersAddUpUnderRandomFaults() {
        long seed = System.nanoTime();
        SyncService[] node = {nodes.open(), nodes.open()};
        Topic<Counter> topic = nodes.counters();
        for (int i = 0; i < node.length; i++) {
            RandomGenerator random = new Random(seed + i);
            connections.get(i + 1).always((commit, store) -> {
                int dice;
                synchronized (random) {
                    dice = random.nextInt(10);
                }
                return switch (dice) {
                    case 0 -> Fault.requestLost().intercept(commit, store);
                    case 1 -> Fault.replyLost().intercept(commit, store);
                    case 2 -> Fault.unavailable().intercept(commit, store);
                    case 3 -> Fault.duplicated().intercept(commit, store);
                    default -> Fault.pass().intercept(commit, store);
                };
            });
        }
        AtomicInteger acknowledged = new AtomicInteger();
        AtomicInteger unknown = new AtomicInteger();
        Together.run(4, thread -> {
            for (int i = 0; i < 60; i++) {
                try {
                    node[thread % 2].optimisticUpdate(topic, state -> state.plus(1));
                    acknowledged.incrementAndGet();
                } catch (OutcomeUnknownException e) {
                    unknown.incrementAndGet();
                } catch (SyncException e) {
                    assertThat(e).isInstanceOf(NotAppliedException.class);
                }
            }
        });
        PayloadFormat<Counter> format = Codec.json().format(Counter.class);
        long stored = Nodes.join(nodes.rawRead(topic)).entries().stream()
                .map(entry -> entry.payload().value(format))
                .mapToLong(Counter::value)
                .sum();
        assertThat(stored)
                .as("seed %s", seed)
                .isBetween((long) acknowledged.get(), (long) acknowledged.get() + unknown.get());
        List<Change> log = nodes.log(topic);
        assertThat(log.stream().map(Change::request).distinct().count()).isLessThanOrEqualTo(log.size());
        assertThat(nodes.head(topic).revision()).isEqualTo(stored);
    }

    @Test
    void malformedReplyLeavesTheTopicUsable() {
        SyncMap<Counter> map = nodes.open().map(nodes.counters());
        connection()
                .next((commit, store) -> store.apply(commit)
                        .thenApply(reply -> new CommitResult.Committed(reply.head(), List.of(), Page.NOTHING)));

        assertThat(Nodes.failureOf(() -> map.putAsync("key", Counter.of(1))))
                .isInstanceOf(OutcomeUnknownException.class);

        assertThat(map.update("key", value -> value.plus(1)).value()).isEqualTo(Counter.of(2));
    }
}
