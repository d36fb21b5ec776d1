package io.distsync;

import static io.distsync.Nodes.failureOf;
import static io.distsync.Nodes.join;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.ScriptedBackend.Delayed;
import io.distsync.ScriptedBackend.Fault;
import io.distsync.ScriptedBackend.Held;
import io.distsync.Together.Running;
import io.distsync.backend.Commit;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that a write which queues behind a commit in flight keeps its place, whatever faults either commit meets. */
@Timeout(60)
class CommitOrderTest {

    /** Short, because one test closes the service while calls are pending. */
    private static final Duration GRACE = Duration.ofMillis(200);

    private final List<ScriptedBackend> connections = new ArrayList<>();
    private Nodes nodes;
    private Topic<Counter> topic;
    private SyncService node;
    private ScriptedBackend connection;

    @BeforeEach
    void openStore() {
        nodes = new Nodes(new ScriptedFixture(connections::add));
        topic = nodes.counters();
        node = nodes.open(builder -> builder.shutdownGrace(GRACE));
        connection = connections.get(connections.size() - 1);
        node.send(topic, Counter.ZERO);
    }

    @AfterEach
    void closeStore() {
        nodes.close();
    }

    @Test
    @DisplayName("S33: writes queue behind the commit in flight and are applied in the order of the calls")
    void writesQueueBehindTheCommitInFlight() {
        Held first = new Held();
        connection.next(first);
        CompletableFuture<Versioned<Counter>> one = node.optimisticUpdateAsync(topic, state -> state.plus(1));
        eventually().until(() -> !attempts().isEmpty());
        CompletableFuture<Versioned<Counter>> other = node.sendAsync(topic, Counter.of(100));
        CompletableFuture<Versioned<Counter>> another = node.optimisticUpdateAsync(topic, state -> state.plus(1));
        assertThat(attempts()).as("commits in flight").hasSize(1);
        assertThat(one).isNotDone();
        assertThat(other).isNotDone();
        assertThat(node.status().pendingUpdates()).isEqualTo(3);

        first.release();

        assertThat(join(one).value()).isEqualTo(Counter.of(1));
        assertThat(join(other).value()).isEqualTo(Counter.of(100));
        assertThat(join(another).value()).isEqualTo(Counter.of(101));
        assertThat(Stream.of(one, other, another).map(it -> join(it).version().revision()))
                .as("in the order of the calls")
                .isSorted();
    }

    @Test
    void blockedCallerReturnsBeforeTheNextBatchIsPlanned() {
        node = nodes.open(builder -> builder.timeout(Duration.ofMinutes(5))); // a deadline would wake the caller too
        connection = connections.get(connections.size() - 1);
        node.send(topic, Counter.ZERO);
        Held first = new Held();
        Held second = new Held();
        connection.next(first);
        connection.next(second);
        var unused = node.sendAsync(topic, Counter.of(1));
        Running<?> combiner = startBlockedIncrement(2);
        Running<Versioned<Counter>> caller = startBlockedIncrement(3);
        first.release();
        eventually().until(() -> attempts().size() == 2);
        Gate planning = new Gate();
        var next = node.optimisticUpdateAsync(topic, state -> {
            planning.pass();
            return state.plus(1);
        });

        second.release();
        planning.awaitArrival();

        assertThat(caller.result().value()).isEqualTo(Counter.of(3));
        planning.open();
        assertThat(join(next).value()).isEqualTo(Counter.of(4));
        combiner.result();
    }

    private Running<Versioned<Counter>> startBlockedIncrement(int pendingAfterwards) {
        var caller = Together.start("caller", () -> node.optimisticUpdate(topic, state -> state.plus(1)));
        eventually()
                .until(() -> node.status().pendingUpdates() == pendingAfterwards
                        && caller.thread().getState() == Thread.State.TIMED_WAITING);
        return caller;
    }

    @Test
    @DisplayName("S33: an unconditional write does not overtake a lost commit")
    void nothingOvertakes() {
        Held lost = new Held(Fault.requestLost());
        connection.next(lost);
        CompletableFuture<Versioned<Counter>> first = node.sendAsync(topic, Counter.of(1));
        CompletableFuture<Versioned<Counter>> second = node.sendAsync(topic, Counter.of(2));
        assertThat(attempts()).hasSize(1);

        lost.release();

        assertThat(join(first).version().revision())
                .isLessThan(join(second).version().revision());
        assertThat(node.fetchLatest(topic).orElseThrow().value()).isEqualTo(Counter.of(2));
    }

    private enum Fate {
        APPLIED,
        REQUEST_LOST,
        REPLY_LOST,
        UNAVAILABLE,
        DUPLICATED;

        Fault fault() {
            return switch (this) {
                case APPLIED -> Fault.pass();
                case REQUEST_LOST -> Fault.requestLost();
                case REPLY_LOST -> Fault.replyLost();
                case UNAVAILABLE -> Fault.unavailable();
                case DUPLICATED -> Fault.duplicated();
            };
        }
    }

    private enum Order {
        UNDISTURBED,

        OTHERS_BEFORE_BOTH,
        OTHERS_BETWEEN
    }

    private static Stream<Arguments> faultCombinations() {
        return Arrays.stream(Fate.values())
                .flatMap(first -> Arrays.stream(Fate.values())
                        .flatMap(second ->
                                Arrays.stream(Order.values()).map(order -> Arguments.of(first, second, order))));
    }

    @ParameterizedTest
    @MethodSource("faultCombinations")
    @DisplayName("S33: two successive updates are applied once and in order under any two faults")
    void eachUpdateIsAppliedOnce(Fate ofFirst, Fate ofSecond, Order order) {
        Held first = new Held(ofFirst.fault());
        Held second = new Held(ofSecond.fault());
        long head = nodes.head(topic).revision();
        connection.next(first, second);
        CompletableFuture<Versioned<Counter>> one = node.optimisticUpdateAsync(topic, state -> state.plus(1));
        CompletableFuture<Versioned<Counter>> other = node.optimisticUpdateAsync(topic, state -> state.plus(10));
        first.awaitArrival();

        int others = 0;
        switch (order) {
            case UNDISTURBED -> {
                first.release();
                second.release();
            }

            case OTHERS_BEFORE_BOTH -> {
                nodes.rival(topic, Counter.of(1_000));
                others = 1;
                first.release();
                second.release();
            }
            case OTHERS_BETWEEN -> {
                first.release();
                nodes.rival(topic, "elsewhere", Counter.of(1));
                others = 1;
                second.release();
            }
        }

        long base = order == Order.OTHERS_BEFORE_BOTH ? 1_000 : 0;
        assertThat(join(one).value()).isEqualTo(Counter.of(base + 1));
        assertThat(join(other).value()).isEqualTo(Counter.of(base + 11));
        assertThat(node.fetchLatest(topic).orElseThrow().value()).isEqualTo(Counter.of(base + 11));
        assertThat(nodes.head(topic).revision()).as("one revision per write").isEqualTo(head + 2 + others);
        eventually()
                .untilAsserted(() -> assertThat(node.status().pendingUpdates()).isZero());
    }

    @Test
    @DisplayName("S33: an abandoned update that arrives after its successor is not applied")
    void abandonedUpdateArrivesLate() {
        Delayed late = new Delayed();
        Held gate = new Held(late);
        connection.next(gate);
        CompletableFuture<Versioned<Counter>> one = node.optimisticUpdateAsync(topic, state -> state.plus(1));
        eventually().until(() -> !attempts().isEmpty());
        CompletableFuture<Versioned<Counter>> other = node.optimisticUpdateAsync(topic, state -> state.plus(10));
        one.cancel(true);
        gate.release();
        assertThat(failureOf(() -> one)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(join(other).value()).isEqualTo(Counter.of(10));

        late.arrive();

        assertThat(node.fetchLatest(topic).orElseThrow().value()).isEqualTo(Counter.of(10));
        eventually()
                .untilAsserted(() -> assertThat(node.status().pendingUpdates()).isZero());
    }

    @Test
    @DisplayName("S33: updates that no longer fit into a retried commit still precede later updates")
    void overflowKeepsTheOrder() {
        String large = "x".repeat(8_000);
        AtomicInteger runs = new AtomicInteger();
        UnaryOperator<Counter> growing = state -> {
            runs.incrementAndGet();
            return new Counter(state.value() + 1, state.value() < 10_000 ? "" : large);
        };
        List<Held> held = Stream.generate(Held::new).limit(2).toList();
        connection.next(held.toArray(Fault[]::new));
        List<CompletableFuture<Versioned<Counter>>> all = new ArrayList<>();
        IntConsumer update = times -> {
            for (int i = 0; i < times; i++) {
                all.add(node.optimisticUpdateAsync(topic, growing));
            }
        };
        update.accept(1);
        held.get(0).awaitArrival();
        update.accept(3); // one in flight, three queued
        eventually().until(() -> runs.get() == 4);
        held.get(0).release();
        held.get(1).awaitArrival();
        update.accept(3); // up to three in flight, and three more queued
        assertThat(attempts().get(1).mutations()).hasSizeBetween(2, 3);

        nodes.rival(topic, Counter.of(10_000)); // the three retried updates no longer fit into one commit
        held.get(1).release();

        assertThat(all.stream().map(it -> join(it).value().value()))
                .containsExactly(1L, 10_001L, 10_002L, 10_003L, 10_004L, 10_005L, 10_006L);
    }

    @Test
    @DisplayName("S33: a write that queues behind a commit to an unavailable store fails as not applied")
    void bothWritesExpireUnsent() {
        SyncService impatient =
                ScheduledService.onTimerOf(nodes.open(builder -> builder.timeout(Duration.ofMillis(300))));
        ScriptedBackend unavailable = connections.get(connections.size() - 1);
        impatient.send(topic, Counter.of(15));
        unavailable.always(Fault.unavailable());
        CompletableFuture<Versioned<Counter>> one = impatient.optimisticUpdateAsync(topic, state -> state.plus(1));
        CompletableFuture<Versioned<Counter>> other = impatient.sendAsync(topic, Counter.of(1_000));

        assertThat(failureOf(() -> one)).isInstanceOf(NotAppliedException.class);
        assertThat(failureOf(() -> other)).isInstanceOf(NotAppliedException.class);
        unavailable.always(Fault.pass());
        assertThat(impatient.fetchLatest(topic).orElseThrow().value()).isEqualTo(Counter.of(15));
    }

    @Test
    @DisplayName("S33: closing reports the update in flight as outcome unknown and the queued update as not applied")
    void closeWithAQueuedUpdate() {
        Held first = new Held();
        connection.next(first);
        CompletableFuture<Versioned<Counter>> one = node.optimisticUpdateAsync(topic, state -> state.plus(1));
        first.awaitArrival();
        CompletableFuture<Versioned<Counter>> other = node.optimisticUpdateAsync(topic, state -> state.plus(10));
        node.close();
        assertThat(failureOf(() -> one)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(failureOf(() -> other)).isInstanceOf(NotAppliedException.class);
        first.release();
    }

    /** Returns the commits that were sent after the initial write. */
    private List<Commit> attempts() {
        List<Commit> all = connection.attempts();
        return all.subList(1, all.size());
    }
}
