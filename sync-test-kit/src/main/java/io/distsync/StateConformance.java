package io.distsync;

import static io.distsync.Nodes.awaitCurrent;
import static io.distsync.Nodes.failureOf;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distsync.error.AbsentStateException;
import io.distsync.error.NotAppliedException;
import io.distsync.version.Version;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests updates, sends, deletes and reads of the single state of a topic. */
abstract class StateConformance {

    abstract Nodes nodes();

    @Test
    @DisplayName("S1: concurrent threads of one node lose no update, and each update has its own revision")
    void threadsOfOneNodeAddUp() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Queue<Long> revisions = new ConcurrentLinkedQueue<>();
        Together.run(8, thread -> {
            for (int i = 0; i < 100; i++) {
                revisions.add(node.optimisticUpdate(topic, state -> state.plus(1))
                        .version()
                        .revision());
            }
        });
        assertThat(node.fetchLatest(topic).orElseThrow().value()).isEqualTo(Counter.of(800));
        assertThat(revisions).doesNotHaveDuplicates().hasSize(800);
        assertThat(nodes().head(topic).revision()).isEqualTo(800);
    }

    @Test
    @DisplayName("S1: two nodes that update one key lose no update")
    @Representative
    void twoNodesAddUp() {
        SyncService[] node = {nodes().open(), nodes().open()};
        Topic<Counter> topic = nodes().counters();
        Together.run(4, thread -> {
            for (int i = 0; i < 50; i++) {
                Versioned<Counter> result = node[thread % 2].optimisticUpdate(topic, state -> state.plus(1));
                // Every update adds one to a state that starts at 0, so the value equals the revision.
                assertThat(result.value().value()).isEqualTo(result.version().revision());
            }
        });
        assertThat(node[0].fetchLatest(topic).orElseThrow().value()).isEqualTo(Counter.of(200));
        assertThat(node[1].fetchLatest(topic)).isEqualTo(node[0].fetchLatest(topic));
    }

    @Test
    @DisplayName("S1: compare-and-set loops on two nodes lose no update")
    void compareAndSetLoopsAddUp() {
        SyncService[] node = {nodes().open(), nodes().open()};
        Topic<Counter> topic = nodes().counters();
        node[0].send(topic, Counter.ZERO);
        Together.run(4, thread -> {
            for (int i = 0; i < 25; i++) {
                Versioned<Counter> seen = node[thread % 2].fetchLatest(topic).orElseThrow();
                CasResult<Counter> result;
                do {
                    result = node[thread % 2].compareAndSet(
                            topic, seen.version(), seen.value().plus(1));
                    seen = result.current();
                } while (!result.isCommitted());
            }
        });
        assertThat(node[1].fetchLatest(topic).orElseThrow().value()).isEqualTo(Counter.of(100));
    }

    @Test
    @DisplayName("S2: if a function throws, its caller receives the same exception and nothing is written")
    void exceptionOfAFunctionReachesTheCaller() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Versioned<Counter> before = node.send(topic, Counter.of(1));
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            Recorder<Counter> listener = new Recorder<>();
            handle.onChange(Delivery.EVERY, listener);
            for (Throwable thrown :
                    List.of(new IllegalArgumentException("no"), new AssertionError("no"), new CheckedException())) {
                UnaryOperator<Counter> failing = state -> {
                    throw sneakyThrow(thrown);
                };
                assertThat(catchThrowable(() -> node.optimisticUpdate(topic, failing)))
                        .isSameAs(thrown);
                assertThat(failureOf(() -> node.optimisticUpdateAsync(topic, failing)))
                        .isSameAs(thrown);
            }
            assertThat(node.fetchLatest(topic)).contains(before);
            Versioned<Counter> next = node.optimisticUpdate(topic, state -> state.plus(1));
            assertThat(next.version().revision()).isEqualTo(before.version().revision() + 1);
            eventually().untilAsserted(() -> assertThat(listener.changes()).containsExactly(before, next));
        }
        assertThat(nodes().log(topic)).hasSize(2);
    }

    @Test
    @DisplayName("S3: a function that returns null fails with an exception that names the cause")
    @SuppressWarnings("NullAway") // violates the contract on purpose
    void nullResultIsRejected() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Versioned<Counter> before = node.send(topic, Counter.of(1));
        assertThatThrownBy(() -> node.optimisticUpdate(topic, state -> null))
                .isInstanceOf(NullPointerException.class)
                .hasMessageContaining("null")
                .hasMessageContaining(topic.name());
        assertThat(failureOf(() -> node.optimisticUpdateAsync(topic, state -> null)))
                .isInstanceOf(NullPointerException.class);
        assertThat(node.fetchLatest(topic)).contains(before);
        assertThat(node.optimisticUpdate(topic, state -> state.plus(1)).value()).isEqualTo(Counter.of(2));
    }

    @Test
    @DisplayName("S4: a function that returns an equal value writes nothing, and the call returns the current state")
    void equalValueIsNotWritten() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Versioned<Counter> before = node.send(topic, Counter.of(1));
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            Recorder<Counter> listener = new Recorder<>();
            handle.onChange(Delivery.EVERY, listener);
            Versioned<Counter> result = node.optimisticUpdate(topic, state -> Counter.of(state.value()));
            assertThat(result).isEqualTo(before);
            Versioned<Counter> next = node.optimisticUpdate(topic, state -> state.plus(1));
            eventually().untilAsserted(() -> assertThat(listener.changes()).containsExactly(before, next));
        }
        assertThat(nodes().log(topic)).hasSize(2);
    }

    @Test
    @DisplayName("S4: a function that returns the initial value for an absent state writes nothing")
    void initialValueIsNotStoredByANoOp() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Versioned<Counter> result = node.optimisticUpdate(topic, state -> Counter.of(0));
        assertThat(result).isEqualTo(new Versioned<>(Counter.ZERO, Version.ABSENT, false));
        assertThat(node.fetchLatest(topic)).isEmpty();
        assertThat(nodes().head(topic).revision()).isZero();
    }

    @Test
    @DisplayName("S5: every write that a function attempts on its own topic fails immediately")
    void functionMayNotUpdateItsOwnTopic() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
        Versioned<Counter> outer = node.optimisticUpdate(topic, state -> {
            failures.clear();
            failures.add(failureOf(() -> Nodes.completed(() -> node.optimisticUpdate(topic, inner -> inner.plus(10)))));
            failures.add(failureOf(() -> node.optimisticUpdateAsync(topic, inner -> inner.plus(10))));
            failures.add(failureOf(() -> Nodes.completed(() -> node.send(topic, Counter.of(10)))));
            failures.add(
                    failureOf(() -> Nodes.completed(() -> node.compareAndSet(topic, Version.ABSENT, Counter.of(10)))));
            failures.add(failureOf(() -> Nodes.completed(() -> node.delete(topic))));
            failures.add(failureOf(() -> Nodes.completed(() -> node.map(topic).put("", Counter.of(10)))));
            return state.plus(1);
        });
        assertThat(failures)
                .hasSize(6)
                .allSatisfy(failure -> assertThat(failure)
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessageContaining(topic.name()));
        assertThat(outer.value()).isEqualTo(Counter.of(1));
        assertThat(nodes().log(topic)).hasSize(1);
    }

    @Test
    @DisplayName("S5: the failure of a nested update reaches the caller if the function does not catch it")
    void failureOfNestedUpdateReachesTheCaller() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        assertThatThrownBy(() -> node.optimisticUpdate(
                        topic,
                        state -> node.optimisticUpdate(topic, inner -> inner.plus(1))
                                .value()))
                .isInstanceOf(IllegalStateException.class);
        assertThat(node.fetchLatest(topic)).isEmpty();
        assertThat(node.optimisticUpdate(topic, state -> state.plus(1)).value()).isEqualTo(Counter.of(1));
    }

    @Test
    @DisplayName("S5: a function may update another topic")
    void functionMayUpdateAnotherTopic() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Topic<Counter> other = nodes().counters();
        node.optimisticUpdate(
                topic,
                state -> state.plus(node.optimisticUpdate(other, inner -> Counter.of(7))
                        .value()
                        .value()));
        assertThat(node.fetchLatest(topic).orElseThrow().value()).isEqualTo(Counter.of(7));
        assertThat(node.fetchLatest(other).orElseThrow().value()).isEqualTo(Counter.of(7));
    }

    @Test
    @DisplayName("API: an update of an absent state starts from the initial value, or fails if there is none")
    void updateOfAbsentStateNeedsAnInitialValue() {
        SyncService node = nodes().open();
        Topic<Counter> without = nodes().uninitialised();
        assertThatThrownBy(() -> node.optimisticUpdate(without, state -> state.plus(1)))
                .isInstanceOf(AbsentStateException.class)
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining(without.name())
                .hasMessageContaining("initial");
        assertThat(node.fetchLatest(without)).isEmpty();
        node.send(without, Counter.of(1));
        assertThat(node.optimisticUpdate(without, state -> state.plus(1)).value())
                .isEqualTo(Counter.of(2));
        node.delete(without);
        assertThatThrownBy(() -> node.optimisticUpdate(without, state -> state.plus(1)))
                .isInstanceOf(AbsentStateException.class);
        Topic<Counter> with = nodes().counters();
        assertThat(node.optimisticUpdate(with, state -> state.plus(1)).value()).isEqualTo(Counter.of(1));
    }

    @Test
    @DisplayName("API: fetchLatest sees every acknowledged write of every node")
    @Representative
    void fetchIsLinearizable() {
        SyncService writer = nodes().open();
        SyncService reader = nodes().open();
        Topic<Counter> topic = nodes().counters();
        assertThat(reader.fetchLatest(topic)).isEmpty();
        for (int i = 1; i <= 50; i++) {
            Versioned<Counter> written = writer.send(topic, Counter.of(i));
            assertThat(reader.fetchLatest(topic)).contains(written);
        }
        writer.delete(topic);
        assertThat(reader.fetchLatest(topic)).isEmpty();
    }

    @Test
    @DisplayName("API: delete returns whether the state existed, and uses no revision if it did not")
    void deleteReturnsWhetherTheStateExisted() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        assertThat(node.delete(topic)).isFalse();
        node.send(topic, Counter.of(1));
        assertThat(node.delete(topic)).isTrue();
        assertThat(node.delete(topic)).isFalse();
        assertThat(Nodes.join(node.deleteAsync(topic))).isFalse();
        assertThat(nodes().head(topic).revision()).isEqualTo(2);
    }

    @Test
    @DisplayName("API: send overwrites the writes of other nodes and writes even an equal value")
    void sendOverwrites() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        node.send(topic, Counter.of(1));
        nodes().rival(topic, Counter.of(2));
        Versioned<Counter> sent = node.send(topic, Counter.of(3));
        Versioned<Counter> again = node.send(topic, Counter.of(3));
        assertThat(sent.present()).isTrue();
        assertThat(again.version().revision()).isEqualTo(4);
        assertThat(node.fetchLatest(topic)).contains(again);
    }

    @Test
    @DisplayName("API: an annotated type and its explicit topic are the same topic")
    void annotatedTypeNamesItsTopic() {
        SyncService node = nodes().open();
        node.delete(Annotated.class); // the name is fixed, so an earlier run may have left a state
        assertThat(node.optimisticUpdate(Annotated.class, state -> new Annotated(state.value() + 1))
                        .value())
                .isEqualTo(new Annotated(43));
        assertThat(node.fetchLatest(Topic.of(Annotated.class)).orElseThrow().value())
                .isEqualTo(new Annotated(43));
        try (DistributedSync<Annotated> handle = node.sync(Annotated.class)) {
            assertThat(handle.topic().name()).isEqualTo("conformance_annotated");
            assertThat(handle.get()).isEqualTo(new Annotated(43));
            assertThat(node.compareAndSet(Annotated.class, handle.versioned().version(), new Annotated(1))
                            .isCommitted())
                    .isTrue();
            assertThat(node.send(Annotated.class, new Annotated(2)).present()).isTrue();
        }
        assertThat(node.delete(Annotated.class)).isTrue();
        assertThat(node.fetchLatest(Annotated.class)).isEmpty();
    }

    @Test
    @DisplayName("API: two topics of one type are independent")
    void topicsAreIndependent() {
        SyncService node = nodes().open();
        Topic<Counter> one = nodes().counters();
        Topic<Counter> two = nodes().counters();
        node.send(one, Counter.of(1));
        assertThat(node.fetchLatest(two)).isEmpty();
        Versioned<Counter> second = node.send(two, Counter.of(2));
        assertThat(second.version().revision()).isEqualTo(1);
        assertThat(node.fetchLatest(one).orElseThrow().value()).isEqualTo(Counter.of(1));
    }

    /** A state type that declares its topic with an annotation. */
    @SyncTopic("conformance_annotated")
    public record Annotated(int value) {
        Annotated() {
            this(42);
        }
    }

    private static final class CheckedException extends Exception {
        private static final long serialVersionUID = 1L;
    }

    /** Throws a checked exception without declaring it. */
    private static RuntimeException sneakyThrow(Throwable thrown) {
        StateConformance.<RuntimeException>throwAs(thrown);
        throw new AssertionError();
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // relies on the erasure of the cast
    private static <E extends Throwable> void throwAs(Throwable thrown) throws E {
        throw (E) thrown;
    }
}
