package io.distsync;

import static io.distsync.Nodes.join;
import static io.distsync.testsupport.prerequisite.Prerequisite.STORE_TIME;
import static io.distsync.testsupport.prerequisite.Prerequisite.TURNS;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that contending nodes take turns. */
@Needs(TURNS)
abstract class FairnessConformance {

    private static final Version TOKEN = new Version(1, 1, 0);

    /** A way to write the single state. */
    enum Write {
        UPDATE,
        ASYNC_UPDATE,
        FENCED_UPDATE,
        SEND,
        COMPARE_AND_SET;

        Versioned<Counter> run(SyncService node, Topic<Counter> topic, Version known, UnaryOperator<Counter> function) {
            return switch (this) {
                case UPDATE -> node.optimisticUpdate(topic, function);
                case ASYNC_UPDATE -> join(node.optimisticUpdateAsync(topic, function));
                case FENCED_UPDATE -> node.fencedUpdate(topic, "lock", TOKEN, function);
                case SEND -> node.send(topic, Counter.ZERO);
                case COMPARE_AND_SET ->
                    node.compareAndSet(topic, known, Counter.ZERO).current();
            };
        }
    }

    abstract Nodes nodes();

    @BeforeEach
    void requireTurns() {
        nodes().turns();
    }

    @ParameterizedTest(name = "{0} beside {1}")
    @CsvSource({
        "UPDATE, UPDATE",
        "ASYNC_UPDATE, ASYNC_UPDATE",
        "FENCED_UPDATE, FENCED_UPDATE",
        "UPDATE, SEND",
        "UPDATE, COMPARE_AND_SET"
    })
    @DisplayName("S38: an update that loses every race against a busy node succeeds in its turn")
    void quietNodeBesideABusyOne(Write quietWrite, Write busyWrite) {
        Topic<Counter> topic = nodes().counters();
        SyncService quiet = nodes().open();
        SyncService busy = nodes().open();

        assertSucceedsBeside(
                known -> busyWrite
                        .run(busy, topic, known, state -> state.plus(1))
                        .version(),
                function -> quietWrite.run(quiet, topic, Version.ABSENT, function));
    }

    @Test
    @DisplayName("S38: commits of several keys do not starve the update of one key")
    void quietNodeBesideCommits() {
        Topic<Counter> topic = nodes().counters();
        SyncMap<Counter> quiet = nodes().open().map(topic);
        SyncMap<Counter> busy = nodes().open().map(topic);

        assertSucceedsBeside(
                known -> busy.commit(commit -> commit.put("a", Counter.ZERO).put("b", Counter.ZERO))
                        .head(),
                function -> quiet.update("b", function));
    }

    private static void assertSucceedsBeside(
            UnaryOperator<Version> busyWrite, Consumer<UnaryOperator<Counter>> update) {
        AtomicBoolean stopped = new AtomicBoolean();
        AtomicReference<CompletableFuture<Boolean>> nextWrite = new AtomicReference<>(new CompletableFuture<>());
        Supplier<CompletableFuture<Boolean>> written = () -> Objects.requireNonNull(nextWrite.get());
        Together.Running<Version> busy = Together.start("busy", () -> {
            Version known = Version.ABSENT;
            while (!stopped.get()) {
                CompletableFuture<Boolean> write =
                        Objects.requireNonNull(nextWrite.getAndSet(new CompletableFuture<>()));
                known = busyWrite.apply(known);
                write.complete(true);
            }
            return known;
        });
        int[] runs = new int[3];
        try {
            IntStream.range(0, runs.length).forEach(call -> {
                join(written.get());
                update.accept(state -> {
                    runs[call]++;
                    join(written.get().copy().completeOnTimeout(false, 50, TimeUnit.MILLISECONDS));
                    return state.plus(1);
                });
            });
        } finally {
            stopped.set(true);
        }
        busy.result();
        Arrays.sort(runs); // A stalled machine can let a single turn expire.
        assertThat(runs[1])
                .as("median runs: two conflicts, one overtaking write and the success")
                .isLessThanOrEqualTo(4);
    }

    @Test
    @DisplayName(
            "S39: the others proceed after a second if a node pauses in its turn, and its late commit overwrites nothing")
    @Needs(STORE_TIME)
    @Representative
    void pausedHolder() {
        Topic<Counter> topic = nodes().counters();
        SyncService paused = nodes().open();
        SyncService other = nodes().open();
        Gate gate = nodes().gate();
        AtomicInteger runs = new AtomicInteger();
        Together.Running<Versioned<Counter>> late = Together.start(
                "paused",
                () -> paused.optimisticUpdate(topic, state -> {
                    if (runs.incrementAndGet() <= 2) {
                        nodes().rival(topic, Counter.ZERO);
                    } else {
                        gate.pass();
                    }
                    return state.plus(10);
                }));
        gate.awaitArrival();
        CompletableFuture<Versioned<Counter>> updates = other.optimisticUpdateAsync(topic, state -> state.plus(1))
                .thenCompose(first -> other.optimisticUpdateAsync(topic, state -> state.plus(1)));

        nodes().advance(Duration.ofSeconds(1));

        assertThat(join(updates).value()).isEqualTo(Counter.of(2));
        gate.open();
        assertThat(late.result().value()).isEqualTo(Counter.of(12));
    }
}
