package io.distsync;

import static io.distsync.Nodes.awaitCurrent;
import static io.distsync.Nodes.failureOf;
import static io.distsync.Nodes.join;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Change;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests how a node combines the updates of one topic and confirms their outcomes. */
abstract class PipelineConformance {

    abstract Nodes nodes();

    @Test
    @DisplayName("S25: batched updates apply in submission order, and each caller receives its own result")
    @Representative
    void combinedUpdatesKeepTheirOrder() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Gate gate = nodes().occupy(node, topic);
        List<CompletableFuture<Versioned<Counter>>> updates = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            String letter = i + ",";
            updates.add(node.optimisticUpdateAsync(topic, state -> state.plus(1).noting(letter)));
        }
        assertThat(updates).noneMatch(CompletableFuture::isDone);
        gate.open();
        StringBuilder note = new StringBuilder();
        for (int i = 0; i < 100; i++) {
            note.append(i).append(',');
            Versioned<Counter> result = join(updates.get(i));
            assertThat(result.value()).isEqualTo(new Counter(i + 1, note.toString()));
            assertThat(result.version().revision()).isEqualTo(i + 1);
            assertThat(result.present()).isTrue();
        }
        assertThat(nodes().log(topic)).hasSize(100);
    }

    @Test
    @DisplayName("S25: a compare-and-set that expects an absent state sees an earlier delete in its batch")
    void compareAndSetSeesADeleteInItsBatch() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        node.send(topic, new Counter(1, ""));
        Gate gate = nodes().occupy(node, topic);
        CompletableFuture<Boolean> deleted = node.deleteAsync(topic);
        CompletableFuture<CasResult<Counter>> created =
                node.compareAndSetAsync(topic, Version.ABSENT, new Counter(5, "new"));
        CompletableFuture<CasResult<Counter>> late =
                node.compareAndSetAsync(topic, Version.ABSENT, new Counter(6, "late"));
        gate.open();

        assertThat(join(deleted)).isTrue();
        assertThat(join(created).isCommitted()).isTrue();
        assertThat(join(late).isCommitted()).isFalse();
        assertThat(join(late).current()).isEqualTo(join(created).current());
        assertThat(node.fetchLatest(topic)).contains(join(created).current());
    }

    @Test
    @DisplayName("S25: a failing function does not affect the other updates in its batch")
    void failingFunctionDoesNotAffectItsBatch() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Gate gate = nodes().occupy(node, topic);
        IllegalStateException functionFailure = new IllegalStateException("mine");
        List<CompletableFuture<Versioned<Counter>>> good = new ArrayList<>();
        List<CompletableFuture<Versioned<Counter>>> bad = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            good.add(node.optimisticUpdateAsync(topic, state -> state.plus(1)));
            bad.add(node.optimisticUpdateAsync(topic, state -> {
                throw functionFailure;
            }));
        }
        gate.open();
        for (int i = 0; i < 30; i++) {
            assertThat(join(good.get(i)).value()).isEqualTo(Counter.of(i + 1));
            CompletableFuture<?> failed = bad.get(i);
            assertThat(failureOf(() -> failed)).isSameAs(functionFailure);
        }
        assertThat(node.fetchLatest(topic).orElseThrow().value()).isEqualTo(Counter.of(30));
    }

    @Test
    @DisplayName("S25: updates, sends, compare-and-sets and deletes of one node apply in call order")
    void differentOperationsKeepTheirOrder() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Gate gate = nodes().occupy(node, topic);
        var first = node.optimisticUpdateAsync(topic, state -> state.plus(1));
        var sent = node.sendAsync(topic, Counter.of(10));
        var second = node.optimisticUpdateAsync(topic, state -> state.plus(1));
        var stale = node.compareAndSetAsync(topic, Version.ABSENT, Counter.of(99));
        var deleted = node.deleteAsync(topic);
        var deletedAgain = node.deleteAsync(topic);
        var third = node.optimisticUpdateAsync(topic, state -> state.plus(3));
        var created = node.compareAndSetAsync(topic, Version.ABSENT, Counter.of(98));
        gate.open();
        assertThat(join(first).value()).isEqualTo(Counter.of(1));
        assertThat(join(sent).value()).isEqualTo(Counter.of(10));
        assertThat(join(second).value()).isEqualTo(Counter.of(11));
        assertThat(join(stale)).isEqualTo(new CasResult.Conflict<>(join(second)));
        assertThat(join(deleted)).isTrue();
        assertThat(join(deletedAgain)).isFalse();
        assertThat(join(third).value()).isEqualTo(Counter.of(3));
        assertThat(join(created)).isEqualTo(new CasResult.Conflict<>(join(third)));
        assertThat(node.fetchLatest(topic)).contains(join(third));
        assertThat(nodes().log(topic))
                .extracting(change -> change.version().revision())
                .containsExactly(1L, 2L, 3L, 4L, 5L);
    }

    @Test
    @DisplayName("S25: updates that do not fit into one commit all succeed, in order")
    void updatesBeyondOneCommitSucceedInOrder() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Gate gate = nodes().occupy(node, topic);
        List<CompletableFuture<Versioned<Counter>>> updates = IntStream.range(0, 1_000)
                .mapToObj(i -> node.optimisticUpdateAsync(topic, state -> state.plus(1)))
                .toList();
        gate.open();
        assertThat(updates.stream().map(update -> join(update).version().revision()))
                .containsExactlyElementsOf(
                        LongStream.rangeClosed(1, 1_000).boxed().toList());
    }

    @Test
    @DisplayName("S25: the queued updates of a node share commits")
    void queuedUpdatesShareCommits() {
        HeldNode held = nodes().openHeld(builder -> builder);
        SyncService node = held.service();
        Topic<Counter> topic = nodes().counters();
        held.hold(topic, "");
        List<CompletableFuture<Versioned<Counter>>> updates = IntStream.range(0, 100)
                .mapToObj(i -> node.optimisticUpdateAsync(topic, state -> state.plus(1)))
                .toList();
        held.release(topic, "");
        updates.forEach(Nodes::join);
        List<Change> log = nodes().log(topic);
        long commits = log.stream().filter(Change::endsCommit).count();
        assertThat(log).hasSize(100);
        assertThat(commits).as("commits").isLessThanOrEqualTo(10);
    }

    @Test
    @DisplayName("S25: with conflation, batched updates share one revision and each applies once, in order")
    void conflatedUpdatesShareARevision() {
        HeldNode held = nodes().openHeld(builder -> builder);
        SyncService node = held.service();
        Topic<Counter> topic = nodes().counters().withConflation();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            Recorder<Counter> listener = new Recorder<>();
            handle.onChange(Delivery.EVERY, listener);
            held.hold(topic, "");
            List<CompletableFuture<Versioned<Counter>>> updates = IntStream.range(0, 100)
                    .mapToObj(i -> node.optimisticUpdateAsync(
                            topic, state -> state.plus(1).noting(i + ",")))
                    .toList();
            held.release(topic, "");
            Versioned<Counter> last = join(updates.get(99));
            String allNotes = IntStream.range(0, 100).mapToObj(i -> i + ",").reduce("", String::concat);
            assertThat(last.value()).isEqualTo(new Counter(100, allNotes));
            assertThat(updates.stream().map(update -> join(update).version()).distinct())
                    .hasSizeLessThanOrEqualTo(10);
            assertThat(node.fetchLatest(topic)).contains(last);
            eventually()
                    .untilAsserted(() -> assertThat(listener.changes()).last().isEqualTo(last));
            assertThat(listener.changes()).hasSizeLessThanOrEqualTo(10);
        }
        assertThat(nodes().log(topic)).hasSizeLessThanOrEqualTo(10);
    }

    @Test
    @DisplayName("S25: without contention, conflation gives every update its own revision")
    void uncontendedUpdatesAreNotConflated() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters().withConflation();
        for (int i = 1; i <= 10; i++) {
            assertThat(node.optimisticUpdate(topic, state -> state.plus(1))
                            .version()
                            .revision())
                    .isEqualTo(i);
        }
    }

    @Test
    @DisplayName("S26: a no-op computed on a stale state does not reach the caller")
    void staleNoOpIsRecomputed() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        node.send(topic, Counter.of(1));
        AtomicInteger runs = new AtomicInteger();
        Versioned<Counter> result = node.optimisticUpdate(topic, state -> {
            if (runs.incrementAndGet() == 1) {
                nodes().rival(topic, Counter.of(100));
            }
            return state;
        });
        assertThat(result.value()).isEqualTo(Counter.of(100));
        assertThat(runs).hasValueGreaterThan(1);
        assertThat(nodes().head(topic).revision()).isEqualTo(2);
    }

    @Test
    @DisplayName("S26: an exception thrown on a stale state does not reach the caller")
    void staleExceptionIsDiscarded() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        node.send(topic, Counter.of(1));
        AtomicInteger runs = new AtomicInteger();
        Versioned<Counter> result = node.optimisticUpdate(topic, state -> {
            if (runs.incrementAndGet() == 1) {
                nodes().rival(topic, Counter.of(100));
            }
            if (state.value() == 1) {
                throw new IllegalStateException("this state is stale");
            }
            return state.plus(1);
        });
        assertThat(result.value()).isEqualTo(Counter.of(101));
    }

    @Test
    @DisplayName("S26: a no-op on an absent state is recomputed if another writer created the state")
    void staleNoOpOnAbsentStateIsRecomputed() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        AtomicInteger runs = new AtomicInteger();
        Versioned<Counter> result = node.optimisticUpdate(topic, state -> {
            if (runs.incrementAndGet() == 1) {
                nodes().rival(topic, Counter.of(100));
            }
            return state;
        });
        assertThat(result.value()).isEqualTo(Counter.of(100));
        assertThat(result.present()).isTrue();
    }

    @Test
    @DisplayName("S26: outcomes that depend on an earlier update in the batch are recomputed after a conflict")
    void dependentOutcomesAreRecomputed() {
        HeldNode held = nodes().openHeld(builder -> builder);
        SyncService node = held.service();
        Topic<Counter> topic = nodes().counters();
        held.hold(topic, "");
        AtomicInteger runs = new AtomicInteger();
        var incremented = node.optimisticUpdateAsync(topic, state -> state.plus(1));
        var noOp = node.optimisticUpdateAsync(topic, state -> state);
        var throwing = node.optimisticUpdateAsync(topic, state -> {
            if (runs.incrementAndGet() == 1) {
                nodes().rival(topic, Counter.of(100));
            }
            if (state.value() < 100) {
                throw new IllegalStateException("computed on a state that was never stored: " + state);
            }
            return state.plus(10);
        });
        held.release(topic, "");
        assertThat(join(throwing).value()).isEqualTo(Counter.of(111));
        assertThat(join(incremented).value()).isIn(Counter.of(1), Counter.of(101));
        assertThat(join(noOp)).isEqualTo(join(incremented));
        assertThat(node.fetchLatest(topic)).contains(join(throwing));
    }

    @Test
    @DisplayName("S26: a compare-and-set that failed on an uncommitted state is recomputed with its batch")
    void dependentCompareAndSetIsRecomputed() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Gate gate = nodes().occupy(node, topic);
        AtomicInteger runs = new AtomicInteger();
        var firstRunOnly = node.optimisticUpdateAsync(topic, state -> {
            if (runs.incrementAndGet() == 1) {
                nodes().rival(topic, Counter.of(100));
                nodes().rivalDelete(topic);
                return state.plus(1);
            }
            return state; // a second run writes nothing, so the state stays absent
        });
        var create = node.compareAndSetAsync(topic, Version.ABSENT, Counter.of(5));
        gate.open();
        CasResult<Counter> created = join(create);
        if (join(firstRunOnly).present()) {
            assertThat(created.current()).isEqualTo(join(firstRunOnly));
        } else {
            assertThat(created.isCommitted()).isTrue();
        }
        assertThat(node.fetchLatest(topic)).contains(created.current());
    }
}
