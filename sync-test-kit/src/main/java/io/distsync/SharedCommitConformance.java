package io.distsync;

import static io.distsync.Nodes.failureOf;
import static io.distsync.Nodes.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.distsync.backend.Change;
import io.distsync.backend.Check;
import io.distsync.backend.Selection;
import io.distsync.error.RejectedException;
import io.distsync.error.UndecodableStateException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the commits that go to the store together, and the outcome of an applied commit. */
abstract class SharedCommitConformance {

    /** A type that takes only some numbers. */
    record Stock(@JsonValue int items) {

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Stock {
            if (items < 10) {
                throw new IllegalArgumentException("the reserve is 10");
            }
        }
    }

    abstract Nodes nodes();

    @Test
    @DisplayName("S52: concurrent commits share one commit of the store, and each caller receives its own outcome")
    @Representative
    void commitsShareARequest() {
        SyncService node = nodes().open();
        Topic<Long> topic = longs(0);
        SyncMap<Long> map = node.map(topic);
        Gate gate = nodes().occupy(node, topic, "sum");
        var commits = LongStream.rangeClosed(1, 64)
                .mapToObj(i -> map.commitAsync(commit -> commit.add("sum", 1).put("key" + i, i)))
                .toList();

        gate.open();

        for (int i = 0; i < commits.size(); i++) {
            var outcome = (CommitOutcome.Committed<Long>) join(commits.get(i));
            assertThat(outcome.written())
                    .map(written -> written.versioned().value())
                    .containsExactly(i + 1L, i + 1L);
            assertThat(outcome.head())
                    .isEqualTo(outcome.written().get(1).versioned().version());
        }
        assertThat(nodes().log(topic)).extracting(Change::count).containsOnly(128);
    }

    @Test
    @DisplayName("S52: the conflict or the rejection of one commit fails no other")
    void failuresStayWithTheirCallers() {
        SyncService node = nodes().open();
        Topic<Long> topic = longs(0);
        SyncMap<Long> map = node.map(topic);
        map.put("full", Long.MAX_VALUE);
        Gate gate = nodes().occupy(node, topic, "sum");
        var before = map.commitAsync(commit -> commit.add("sum", 1));
        var conflict = map.commitAsync(
                commit -> commit.expectExists("full").expectExists("none").add("sum", 100));
        var rejected = map.commitAsync(commit -> commit.add("sum", 100).add("full", 1));
        var after = map.commitAsync(commit -> commit.expectExists("full").add("sum", 1));

        gate.open();

        assertThat(List.of(join(before), join(after))).allMatch(CommitOutcome::isCommitted);
        assertThat(((CommitOutcome.Conflict<Long>) join(conflict)).failed())
                .map(CommitOutcome.Failed::check)
                .containsExactly(Check.exists("none"));
        assertThat(failureOf(() -> rejected)).isInstanceOf(RejectedException.class);
        assertThat(map.asMap()).containsEntry("sum", 2L);
    }

    @Test
    @DisplayName("S52: queued commits end as they would one after the other")
    void queuedCommitsMatchASeries() {
        SyncService node = nodes().open();
        for (long initial : new long[] {0, 100}) {
            Topic<Long> topic = longs(initial);
            SyncMap<Long> map = node.map(topic);
            Map<String, Long> model = new HashMap<>();
            Random random = new Random(initial);
            List<Boolean> expected = new ArrayList<>();
            List<CompletableFuture<CommitOutcome<Long>>> outcomes = new ArrayList<>();
            Gate gate = nodes().occupy(node, topic, "key0", "key1", "key2", "key3", "key4", "key5");
            for (int i = 0; i < 80; i++) {
                outcomes.add(map.commitAsync(commit -> expected.add(buildAtRandom(commit, random, model, initial))));
            }

            gate.open();

            assertThat(outcomes).map(outcome -> join(outcome).isCommitted()).isEqualTo(expected);
            assertThat(Map.copyOf(map.asMap())).isEqualTo(model);
        }
    }

    /** Applies the commit to the model, and returns whether its check passes. */
    private static boolean buildAtRandom(
            CommitBuilder<Long> commit, Random random, Map<String, Long> model, long initial) {
        String checked = "key" + random.nextInt(6);
        int check = random.nextInt(4);
        if (check == 0) {
            commit.expectExists(checked);
        } else if (check == 1) {
            commit.expectAbsent(checked);
        }
        boolean passes = check > 1 || model.containsKey(checked) == (check == 0);
        Map<String, Long> target = passes ? model : new HashMap<>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            String key = "key" + random.nextInt(6);
            long number = random.nextInt(10);
            int kind = random.nextInt(4);
            if (kind == 0) {
                commit.put(key, number);
                target.put(key, number);
            } else if (kind == 1) {
                commit.delete(key);
                target.remove(key);
            } else {
                commit.add(key, number);
                target.put(key, target.getOrDefault(key, initial) + number);
            }
        }
        return passes;
    }

    @Test
    @DisplayName("S53: a commit that selects an undecodable entry is reported as applied")
    void appliedCommitSaysSo() {
        Topic<Counter> topic = nodes().counters();
        SyncMap<Counter> map = nodes().open().map(topic);
        nodes().storeBytes(topic, "bad", "[1]".getBytes(StandardCharsets.UTF_8));

        CommitOutcome<Counter> outcome =
                map.commit(commit -> commit.put("good", Counter.of(1)).select(Selection.first("", 5)));

        assertThat(outcome.isCommitted()).isTrue();
        List<MapEntry<Counter>> selected = outcome.selected().entries();
        assertThat(selected).map(MapEntry::key).containsExactly("bad", "good");
        assertThat(selected.get(1).value()).isEqualTo(Counter.of(1));
        assertThatThrownBy(selected.get(0)::value)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("was applied")
                .hasCauseInstanceOf(UndecodableStateException.class);
    }

    enum Level {
        LOW,
        HIGH;

        @JsonValue
        int code() {
            return this == LOW ? 0 : 1;
        }
    }

    @ParameterizedTest
    @ValueSource(
            classes = {Counter.class, Thread.State.class, Level.class, Boolean.class, Character.class, Instant.class})
    @DisplayName("S54: add is refused if the type takes no numbers")
    void typeWithoutNumbers(Class<?> type) {
        Topic<?> topic = Topic.of(nodes().newName(), type);
        SyncMap<?> map = nodes().open().map(topic);

        assertThatThrownBy(() -> map.commit(commit -> commit.add("key", 1)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("update");

        assertThat(nodes().log(topic)).isEmpty();
    }

    @Test
    @DisplayName(
            "S26, S54: a sum that does not fit the type is not applied, unless the node has only seen an outdated entry")
    void sumThatDoesNotFit() {
        SyncService node = nodes().open();
        Topic<Integer> topic = Topic.of(nodes().newName(), Integer.class);
        SyncMap<Integer> integers = node.map(topic);
        SyncMap<Stock> stocks = node.map(Topic.of(nodes().newName(), Stock.class));
        integers.put("key", Integer.MAX_VALUE);
        stocks.put("key", new Stock(12));

        assertThatThrownBy(
                        () -> integers.commit(commit -> commit.put("other", 1).add("key", 1)))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("2147483648");
        assertThatThrownBy(() -> stocks.commit(commit -> commit.add("key", -3)))
                .isInstanceOf(RejectedException.class)
                .hasMessageContainingAll("Stock", "sum 9");
        assertThat(Map.copyOf(integers.asMap())).isEqualTo(Map.of("key", Integer.MAX_VALUE));
        nodes().rival(topic, "key", 5);
        integers.commit(commit -> commit.add("key", 1));
        stocks.commit(commit -> commit.add("key", -2));

        assertThat(integers.asMap()).containsEntry("key", 6);
        assertThat(stocks.asMap()).containsEntry("key", new Stock(10));
    }

    @Test
    @DisplayName("S54: additions that a node computes start at the initial value, and never conflict")
    @Representative
    void additionsOfSeveralNodes() {
        Topic<Integer> topic = Topic.of(nodes().newName(), Integer.class).withInitial(() -> 100);
        List<SyncMap<Integer>> maps =
                Stream.generate(() -> nodes().open().map(topic)).limit(3).toList();

        Together.run(12, thread -> {
            for (int i = 0; i < 10; i++) {
                assertThat(maps.get(thread % 3)
                                .commit(commit -> commit.add("hot", 1).add("own" + thread, 2))
                                .isCommitted())
                        .isTrue();
            }
        });

        assertThat(maps.get(0).asMap()).containsEntry("hot", 220).containsEntry("own11", 120);
    }

    private Topic<Long> longs(long initial) {
        return Topic.of(nodes().newName(), Long.class).withInitial(() -> initial);
    }
}
