package io.distsync;

import static io.distsync.Nodes.eventually;
import static io.distsync.Nodes.failureOf;
import static io.distsync.Nodes.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distsync.ScriptedBackend.Delayed;
import io.distsync.ScriptedBackend.Fault;
import io.distsync.ScriptedBackend.Held;
import io.distsync.backend.Change;
import io.distsync.backend.Commit;
import io.distsync.backend.RequestId;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.codec.Codec;
import io.distsync.error.AbsentStateException;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.ConflictException;
import io.distsync.error.DeadlineExceededException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.error.SyncException;
import io.distsync.time.TimeSource;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The update pipeline on a store whose requests and replies are lost, held back, repeated or refused. */
@Timeout(60)
class SyncServiceFaultTest {

    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(300);

    private final List<ScriptedBackend> connections = new ArrayList<>();
    private Nodes nodes;

    @BeforeEach
    void openStore() {
        ScriptedFixture fixture = new ScriptedFixture();
        nodes = new Nodes(new ServiceFixture() {
            @Override
            public ScriptedBackend connect() {
                ScriptedBackend connection = fixture.connect();
                connections.add(connection);
                return connection;
            }

            @Override
            public Map<Capability, String> missing() {
                return Map.of();
            }

            @Override
            public void advance(Duration time) {
                fixture.advance(time);
            }

            @Override
            public void close() {
                connections.forEach(connection -> connection.always(Fault.pass()));
                assertThat(connections)
                        .allSatisfy(connection -> assertThat(connection.openFeeds())
                                .as("open feeds")
                                .isZero());
                fixture.close();
            }
        });
    }

    @AfterEach
    void closeStore() {
        nodes.close();
    }

    /** The kinds of write, each with the result of applying it once to a stored 10. */
    private enum Write {
        UPDATE(11) {
            @Override
            CompletableFuture<?> start(SyncService node, Topic<Counter> topic) {
                return node.optimisticUpdateAsync(topic, state -> state.plus(1));
            }
        },
        SEND(50) {
            @Override
            CompletableFuture<?> start(SyncService node, Topic<Counter> topic) {
                return node.sendAsync(topic, Counter.of(50));
            }
        },
        COMPARE_AND_SET(60) {
            @Override
            CompletableFuture<?> start(SyncService node, Topic<Counter> topic) {
                return node.compareAndSetAsync(
                        topic, node.fetchLatest(topic).orElseThrow().version(), Counter.of(60));
            }
        },
        DELETE(null) {
            @Override
            CompletableFuture<?> start(SyncService node, Topic<Counter> topic) {
                return node.deleteAsync(topic);
            }
        },
        PUT(70) {
            @Override
            CompletableFuture<?> start(SyncService node, Topic<Counter> topic) {
                return node.map(topic).putAsync("", Counter.of(70));
            }
        },
        COMMIT(80) {
            @Override
            CompletableFuture<?> start(SyncService node, Topic<Counter> topic) {
                return node.map(topic).commitAsync(commit -> commit.put("", Counter.of(80)));
            }
        };

        private final @Nullable Long expected;

        Write(@Nullable Integer expected) {
            this.expected = expected == null ? null : expected.longValue();
        }

        abstract CompletableFuture<?> start(SyncService node, Topic<Counter> topic);

        void assertAppliedOnce(SyncService node, Topic<Counter> topic) {
            Long stored =
                    node.fetchLatest(topic).map(state -> state.value().value()).orElse(null);
            assertThat(stored).isEqualTo(expected);
        }
    }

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
        SyncService node = nodes.open(builder -> builder.timeout(SHORT_TIMEOUT));
        Topic<Counter> topic = nodes.counters();
        Version before = nodes.rival(topic, Counter.of(10));
        connection().always(Fault.unavailable());
        assertThat(failureOf(() -> write.start(node, topic))).isInstanceOf(NotAppliedException.class);
        connection().always(Fault.pass());
        assertThat(node.optimisticUpdate(topic, state -> state).version()).isEqualTo(before);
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
                .hasMessageStartingWith("topic '" + topic.name() + "' in scripted: no outcome within 300 ms;"
                        + " the store has been unreachable since 20")
                .hasMessageEndingWith("; it was not sent")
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
        SyncService node = nodes.open(builder -> builder.timeout(timeout).time(skipping));
        Topic<Counter> topic = nodes.counters();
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
    @DisplayName("S12: an exhausted conflict budget yields a ConflictException with the latest version")
    void conflictStorm() {
        SyncService node = nodes.open(builder -> builder.maxConflicts(5));
        Topic<Counter> topic = nodes.counters();
        AtomicInteger rivals = new AtomicInteger();
        connection()
                .always(Fault.after(
                        () -> nodes.rival(topic, Counter.of(100 + rivals.incrementAndGet())), Fault.pass()));
        Throwable failure = failureOf(() -> node.optimisticUpdateAsync(topic, state -> state.plus(1)));
        assertThat(failure).isInstanceOf(ConflictException.class);
        assertThat(((ConflictException) failure).current()).isEqualTo(nodes.head(topic));
        assertThat(rivals).hasValue(5);
    }

    @Test
    @DisplayName("S12: a conflict after a back-off is retried immediately, while the returned state is fresh")
    void conflictAfterBackoffIsRetriedImmediately() {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        nodes.rival(topic, Counter.of(1));
        AtomicInteger attempts = new AtomicInteger();
        AtomicLong before = new AtomicLong();
        connection()
                .always(Fault.after(
                        () -> {
                            boolean isPaused =
                                    System.nanoTime() - before.get() > 900_000; // the shortest back-off is 1 ms
                            if (attempts.incrementAndGet() <= 4 || isPaused) {
                                nodes.rival(topic, Counter.of(100)); // other nodes write continuously
                            }
                            before.set(System.nanoTime());
                        },
                        Fault.pass()));

        assertThat(node.optimisticUpdateAsync(topic, state -> state.plus(1)))
                .succeedsWithin(Duration.ofSeconds(10))
                .extracting(Versioned::value)
                .isEqualTo(Counter.of(101));
    }

    @Test
    @DisplayName("S12: a conflict returns the current state, so the retry needs no read")
    void conflictReturnsTheState() {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        node.send(topic, Counter.of(1));
        connection().next(Fault.after(() -> nodes.rival(topic, Counter.of(100)), Fault.pass()));
        assertThat(node.optimisticUpdate(topic, state -> state.plus(1)).value()).isEqualTo(Counter.of(101));
        assertThat(connection().reads()).isZero();
    }

    @Test
    @DisplayName("S12, S25: after a conflict, each update of the batch runs once more, in order")
    void conflictOfCombinedUpdates() {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        node.send(topic, Counter.ZERO);
        Held held = new Held();
        connection().next(held);
        CompletableFuture<?> first = node.sendAsync(topic, Counter.of(0));
        held.awaitArrival();
        List<CompletableFuture<Versioned<Counter>>> updates = IntStream.range(0, 20)
                .mapToObj(i ->
                        node.optimisticUpdateAsync(topic, state -> state.plus(1).noting(i + ",")))
                .toList();
        connection().next(Fault.after(() -> nodes.rival(topic, Counter.of(1_000)), Fault.pass()));
        held.release();
        join(first);
        String notes = IntStream.range(0, 20).mapToObj(i -> i + ",").reduce("", String::concat);
        assertThat(join(updates.get(19)).value()).isEqualTo(new Counter(1_020, notes));
        for (int i = 0; i < 20; i++) {
            assertThat(join(updates.get(i)).value().value()).isEqualTo(1_001 + i);
        }
        assertThat(nodes.log(topic)).hasSize(23);
    }

    @ParameterizedTest
    @EnumSource(Write.class)
    @DisplayName("S26: a no-op whose confirmation was lost is confirmed again")
    void confirmationLost(Write rival) {
        SyncService node = nodes.open();
        SyncService other = nodes.open();
        Topic<Counter> topic = nodes.counters();
        node.send(topic, Counter.of(10));
        AtomicInteger runs = new AtomicInteger();
        Function<Counter, Counter> check = state -> {
            if (runs.incrementAndGet() > 20) {
                throw new IllegalStateException("too many runs");
            }
            return state;
        };
        connections.get(1).next(Fault.after(() -> join(rival.start(other, topic)), Fault.replyLost()));
        Versioned<Counter> result = node.optimisticUpdate(topic, check::apply);
        assertThat(result.version())
                .isEqualTo(other.fetchLatest(topic).map(Versioned::version).orElse(result.version()));
        assertThat(result.present()).isEqualTo(rival != Write.DELETE);
        assertThat(runs).hasValue(2);
    }

    @Test
    @DisplayName("S26: an exception that a function threw on a stale view does not reach the caller")
    void exceptionOnALaggingView() {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            node.send(topic, Counter.of(1));
            connection().holdFeeds();
            nodes.rival(topic, Counter.of(5));
            assertThat(handle.get()).isEqualTo(Counter.of(1));
            Versioned<Counter> result = node.optimisticUpdate(topic, state -> {
                if (state.value() == 1) {
                    throw new IllegalStateException("stale");
                }
                return state.plus(1);
            });
            assertThat(result.value()).isEqualTo(Counter.of(6));
            CasResult<Counter> compared =
                    node.compareAndSet(topic, handle.versioned().version(), Counter.of(7));
            assertThat(compared.isCommitted()).isTrue();
            connection().releaseFeeds();
        }
    }

    @Test
    @DisplayName("S26: the store decides a compare-and-set, not the node's cache")
    void compareOnALaggingView() {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        node.send(topic, Counter.of(1));
        Version second = nodes.rival(topic, Counter.of(2));
        CasResult<Counter> result = node.compareAndSet(topic, second, Counter.of(3));
        assertThat(result.isCommitted())
                .as("committed with a current version that the node had not seen")
                .isTrue();
        Version fourth = nodes.rival(topic, Counter.of(4));
        CasResult<Counter> stale = node.compareAndSet(topic, result.current().version(), Counter.of(5));
        assertThat(stale.isCommitted())
                .as("committed with a stale cached version")
                .isFalse();
        assertThat(stale.current()).isEqualTo(new Versioned<>(Counter.of(4), fourth, true));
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
        eventually(() -> assertThat(node.status().pendingUpdates()).isEqualTo(2));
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
        eventually(() -> assertThat(node.status().pendingUpdates()).isZero());
        connection().always(Fault.pass());
        assertThat(node.fetchLatest(topic)).isEmpty();
        assertThat(node.send(topic, Counter.of(2)).version().revision()).isEqualTo(1);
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
        eventually(() -> assertThat(node.isClosed()).isTrue());
        held.release();
        closing.result();
        assertThat(join(sent).value()).isEqualTo(Counter.of(1));
    }

    @Test
    @DisplayName("API: a handle opened after a write shows the write before the feed delivers it")
    void handleOpenedWhileTheFeedLags() {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        Versioned<Counter> written = node.send(topic, Counter.of(1));
        connection().holdFeeds();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            assertThat(handle.versioned()).isEqualTo(written);
            connection().releaseFeeds();
            Nodes.awaitCurrent(handle);
            assertThat(handle.versioned()).isEqualTo(written);
        }
    }

    @Test
    @DisplayName("API: an older snapshot does not revert a node's own write")
    void olderSnapshotDoesNotRevertAWrite() {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        nodes.rival(topic, "old", Counter.of(1));
        connection().holdFeeds();
        try (SyncMap<Counter> map = node.map(topic);
                MapReplica<Counter> replica = map.replica();
                DistributedSync<Counter> handle = node.sync(topic)) {
            map.put("new", Counter.of(2));
            node.send(topic, Counter.of(3));
            map.remove("old");
            for (int i = 0; i < 10; i++) {
                assertThat(replica.get("new")).as("after %s deliveries", i).isPresent();
                assertThat(replica.get("old")).as("after %s deliveries", i).isEmpty();
                assertThat(replica.entries()).containsOnlyKeys("", "new");
                assertThat(handle.get()).isEqualTo(Counter.of(3));
                connection().releaseOne();
            }
            connection().releaseFeeds();
            eventually(() -> assertThat(replica.version()).isEqualTo(nodes.head(topic)));
            assertThat(replica.entries()).containsOnlyKeys("", "new");
        }
    }

    @Test
    @DisplayName("API: meters count commits, conflicts, writes that were not applied and unknown outcomes")
    void metrics() {
        CountingMetrics metrics = new CountingMetrics();
        SyncService node = nodes.open(
                builder -> builder.metrics(metrics).timeout(SHORT_TIMEOUT).maxConflicts(2));
        Topic<Counter> topic = nodes.counters();
        node.send(topic, Counter.of(1));
        assertThat(metrics.count("committed")).isEqualTo(1);
        connection().next(Fault.after(() -> nodes.rival(topic, Counter.of(5)), Fault.pass()));
        node.optimisticUpdate(topic, state -> state.plus(1));
        assertThat(metrics.count("conflict")).isEqualTo(1);
        connection().always(Fault.requestLost());
        failureOf(() -> node.sendAsync(topic, Counter.of(2)));
        eventually(() -> assertThat(metrics.count("unknown")).isEqualTo(1));
        connection().always(Fault.unavailable());
        failureOf(() -> node.sendAsync(topic, Counter.of(2)));
        eventually(() -> assertThat(metrics.count("notApplied")).isEqualTo(1));
        assertThat(metrics.count("committed")).isEqualTo(2);
    }

    @Test
    @DisplayName("API: a meter that throws fails no update, and the topic remains usable")
    void metersThatThrow() {
        SyncMetrics broken = new SyncMetrics() {
            @Override
            public void committed(String topic, int updates, Duration elapsed) {
                throw new IllegalStateException("a broken meter");
            }
        };
        Topic<Counter> topic = nodes.counters();
        try (LocalSyncBackend store = LocalSyncBackend.create();
                SyncService node = SyncService.builder(store).metrics(broken).build()) {
            node.send(topic, Counter.of(1));
            for (int i = 2; i <= 4; i++) {
                assertThat(node.optimisticUpdate(topic, state -> state.plus(1)).value())
                        .isEqualTo(Counter.of(i));
            }
            assertThat(Nodes.join(node.sendAsync(topic, Counter.of(9))).value()).isEqualTo(Counter.of(9));
        }
    }

    @Test
    @DisplayName("API: meters count an update of an absent state as not applied, also in local mode")
    void updateOfAbsentStateCountsAsNotApplied() {
        CountingMetrics metrics = new CountingMetrics();
        Topic<Counter> topic = nodes.uninitialised();
        try (LocalSyncBackend store = LocalSyncBackend.create();
                SyncService node = SyncService.builder(store).metrics(metrics).build()) {
            for (int i = 1; i <= 3; i++) {
                assertThatThrownBy(() -> node.optimisticUpdate(topic, state -> state.plus(1)))
                        .isInstanceOf(AbsentStateException.class);
                assertThat(metrics.count("notApplied")).isEqualTo(i);
            }
            assertThat(metrics.count("committed")).isZero();
        }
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
                    case 0 -> Fault.requestLost().play(commit, store);
                    case 1 -> Fault.replyLost().play(commit, store);
                    case 2 -> Fault.unavailable().play(commit, store);
                    case 3 -> Fault.duplicated().play(commit, store);
                    default -> Fault.pass().play(commit, store);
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
        long stored = Nodes.join(nodes.rawRead(topic)).entries().stream()
                .map(entry -> entry.payload().value(Codec.json().<Counter>format(Counter.class)))
                .mapToLong(Counter::value)
                .sum();
        assertThat(stored)
                .as("seed %s", seed)
                .isBetween((long) acknowledged.get(), (long) acknowledged.get() + unknown.get());
        List<Change> log = nodes.log(topic);
        assertThat(log.stream().map(Change::request).distinct().count()).isLessThanOrEqualTo(log.size());
        assertThat(nodes.head(topic).revision()).isEqualTo(stored);
    }

    /** Returns the connection of the most recently opened node. */
    private ScriptedBackend connection() {
        return connections.get(connections.size() - 1);
    }

    private List<RequestId> requests() {
        return connection().attempts().stream().map(Commit::request).toList();
    }

    private static final class CountingMetrics implements SyncMetrics {

        private final Map<String, Integer> counts = new ConcurrentHashMap<>();

        int count(String meter) {
            return counts.getOrDefault(meter, 0);
        }

        private void add(String meter, int count) {
            counts.merge(meter, count, Integer::sum);
        }

        @Override
        public void committed(String topic, int updates, Duration elapsed) {
            add("committed", updates);
        }

        @Override
        public void conflict(String topic) {
            add("conflict", 1);
        }

        @Override
        public void notApplied(String topic, int updates) {
            add("notApplied", updates);
        }

        @Override
        public void unknown(String topic, int updates) {
            add("unknown", updates);
        }
    }
}
