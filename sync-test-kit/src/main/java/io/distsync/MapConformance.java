package io.distsync;

import static io.distsync.Nodes.join;
import static io.distsync.testsupport.prerequisite.Prerequisite.STORE_TIME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.Change;
import io.distsync.backend.Check;
import io.distsync.backend.Lease;
import io.distsync.backend.Selection;
import io.distsync.error.AbsentStateException;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests the reads and writes of {@link SyncMap}. */
abstract class MapConformance {

    abstract Nodes nodes();

    @Test
    @DisplayName("S1: two nodes that update several entries of one topic lose no update")
    @Representative
    void entriesAddUp() {
        SyncService[] node = {nodes().open(), nodes().open()};
        Topic<Counter> topic = nodes().counters();
        Together.run(4, thread -> {
            SyncMap<Counter> map = node[thread % 2].map(topic);
            for (int i = 0; i < 60; i++) {
                map.update("key" + i % 3, state -> state.plus(1));
            }
        });
        assertThat(node[0].map(topic).read(Selection.first("key", 10)).entries())
                .extracting(MapEntry::value)
                .containsExactly(Counter.of(80), Counter.of(80), Counter.of(80));
        assertThat(nodes().head(topic).revision()).isEqualTo(240);
    }

    @Test
    @DisplayName("S31: a fence rejects an older token, and a commit without mutations raises the fence")
    void fenceRejectsAnOlderToken() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        SyncMap<Counter> map = node.map(topic);
        Version older = new Version(5, 1, 0);
        Version newer = new Version(5, 2, 0);
        assertThat(map.commit(commit -> commit.fence("lock", older).put("key", Counter.of(1)))
                        .isCommitted())
                .isTrue();
        Version before = nodes().head(topic);
        assertThat(map.commit(commit -> commit.fence("lock", newer)).isCommitted())
                .isTrue();
        assertThat(nodes().head(topic))
                .as("a commit without mutations uses no revision")
                .isEqualTo(before);
        CommitOutcome<Counter> conflict =
                map.commit(commit -> commit.fence("lock", older).put("key", Counter.of(2)));
        assertThat(conflict).isInstanceOf(CommitOutcome.Conflict.class);
        assertThat(((CommitOutcome.Conflict<Counter>) conflict).failed())
                .singleElement()
                .satisfies(failed -> {
                    assertThat(failed.check()).isEqualTo(Check.fence("lock", older));
                    assertThat(failed.current()).isNull();
                    assertThat(failed.fence()).isEqualTo(newer);
                });
        assertThat(map.commit(commit -> commit.fence("another", older).put("key", Counter.of(3)))
                        .isCommitted())
                .as("each name has its own fence")
                .isTrue();
        assertThat(map.commit(commit -> commit.fence("lock", newer).put("key", Counter.of(4)))
                        .isCommitted())
                .as("an equal token passes")
                .isTrue();
        assertThat(map.get("key").orElseThrow().value()).isEqualTo(Counter.of(4));
    }

    @Test
    @DisplayName("S32: pages read during writes, combined with the later changes, form a consistent state")
    void pagesReadDuringWritesAreConsistent() {
        SyncService node = nodes().open();
        SyncService other = nodes().open();
        Topic<Counter> topic = nodes().counters();
        SyncMap<Counter> map = node.map(topic);
        for (int from = 0; from < 400; from += 100) {
            int start = from;
            map.commit(commit -> {
                for (int i = start; i < start + 100; i++) {
                    commit.put(String.format("key%04d", i), Counter.of(0));
                }
            });
        }
        AtomicBoolean stop = new AtomicBoolean();
        Together.Running<?> writer = Together.start("writer", () -> {
            SyncMap<Counter> writing = other.map(topic);
            for (int i = 0; !stop.get(); i++) {
                String key = String.format("key%04d", i * 37 % 400);
                if (i % 5 == 0) {
                    writing.remove(key);
                } else {
                    writing.put(key, Counter.of(i));
                }
            }
            return null;
        });
        Map<String, Version> copy = new HashMap<>();
        Version first = null;
        Version last;
        String after = null;
        MapPage<Counter> page;
        do {
            page = map.read(new Selection.Range("key", after, 50, Selection.Order.ASCENDING));
            first = first == null ? page.head() : first;
            for (MapEntry<Counter> entry : page.entries()) {
                copy.put(entry.key(), entry.versioned().version());
                after = entry.key();
            }
        } while (page.more());
        stop.set(true);
        writer.result();
        last = nodes().head(topic);
        for (Change change : nodes().log(topic)) {
            Version held = copy.getOrDefault(change.key(), Version.ABSENT);
            if (change.version().isNewerThan(first) && change.version().isNewerThan(held)) {
                if (change.isTombstone()) {
                    copy.remove(change.key());
                } else {
                    copy.put(change.key(), change.version());
                }
            }
        }
        MapPage<Counter> expected = map.read(Selection.first("key", 1_000));
        assertThat(expected.head()).isEqualTo(last);
        Map<String, Version> stored = new HashMap<>();
        expected.entries()
                .forEach(entry -> stored.put(entry.key(), entry.versioned().version()));
        assertThat(copy).isEqualTo(stored);
    }

    @Test
    @DisplayName("API: put, get, update, compareAndSet and remove affect only their own entry")
    void operationsAffectOnlyTheirEntry() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        try (SyncMap<Counter> map = node.map(topic)) {
            assertThat(map.topic().name()).isEqualTo(topic.name());
            assertThat(map.get("a")).isEmpty();
            Versioned<Counter> a = map.put("a", Counter.of(1));
            Versioned<Counter> b = map.update("b", state -> state.plus(2));
            assertThat(map.get("a")).contains(a);
            assertThat(map.get("b")).contains(b);
            assertThat(b.value()).isEqualTo(Counter.of(2));
            assertThat(b.version().revision()).isEqualTo(2);
            assertThat(map.compareAndSet("a", b.version(), Counter.of(9))).isEqualTo(new CasResult.Conflict<>(a));
            CasResult<Counter> compared = map.compareAndSet("a", a.version(), Counter.of(3));
            assertThat(compared.isCommitted()).isTrue();
            assertThat(map.get("a")).contains(compared.current());
            assertThat(map.compareAndSet("c", Version.ABSENT, Counter.of(4)).isCommitted())
                    .isTrue();
            assertThat(map.remove("b")).isTrue();
            assertThat(map.remove("b")).isFalse();
            assertThat(map.get("b")).isEmpty();
            assertThat(map.get("a")).isPresent();
        }
    }

    @Test
    @DisplayName("API: the asynchronous methods behave like the blocking methods")
    void asyncMethodsMatchBlockingMethods() {
        SyncService node = nodes().open();
        SyncMap<Counter> map = node.map(nodes().counters());
        Versioned<Counter> put = join(map.putAsync("a", Counter.of(1)));
        assertThat(join(map.getAsync("a"))).contains(put);
        Versioned<Counter> updated = join(map.updateAsync("a", state -> state.plus(1)));
        assertThat(updated.value()).isEqualTo(Counter.of(2));
        CasResult<Counter> compared = join(map.compareAndSetAsync("a", updated.version(), Counter.of(3)));
        assertThat(compared.isCommitted()).isTrue();
        assertThat(join(map.readAsync(Selection.keys("a"))).entries())
                .extracting(MapEntry::versioned)
                .containsExactly(compared.current());
        assertThat(join(map.commitAsync(commit -> commit.delete("a"))).isCommitted())
                .isTrue();
        assertThat(join(map.removeAsync("a"))).isFalse();
        assertThat(join(map.keepAliveAsync(List.of(new Lease(map.topic().name(), "a", "none")))))
                .hasSize(1);
        assertThat(join(map.putAsync("a", Counter.of(1), LeaseOptions.none())).present())
                .isTrue();
        assertThat(join(map.updateAsync("a", state -> state.plus(1), LeaseOptions.keep()))
                        .value())
                .isEqualTo(Counter.of(2));
    }

    @Test
    @DisplayName("API: update of an absent entry starts from the initial value, or fails if there is none")
    void updateOfAbsentEntryNeedsAnInitialValue() {
        SyncService node = nodes().open();
        assertThat(node.map(nodes().counters())
                        .update("key", state -> state.plus(1))
                        .value())
                .isEqualTo(Counter.of(1));
        SyncMap<Counter> without = node.map(nodes().uninitialised());
        assertThatThrownBy(() -> without.update("key", state -> state.plus(1)))
                .isInstanceOf(AbsentStateException.class)
                .hasMessageContainingAll("put", "no-argument constructor", "withInitial");
    }

    @Test
    @DisplayName("API: a commit of several entries is atomic and reports the outcome of each mutation")
    @Representative
    void commitIsAllOrNothing() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        SyncMap<Counter> map = node.map(topic);
        Versioned<Counter> a = map.put("a", Counter.of(1));
        CommitOutcome<Counter> outcome = map.commit(commit -> commit.expect("a", a.version())
                .expectAbsent("b")
                .expectExists("a")
                .put("a", Counter.of(2))
                .put("b", Counter.of(3))
                .delete("missing")
                .delete("a")
                .select(Selection.first("", 10)));
        assertThat(outcome).isInstanceOf(CommitOutcome.Committed.class);
        CommitOutcome.Committed<Counter> committed = (CommitOutcome.Committed<Counter>) outcome;
        assertThat(committed.head().revision()).isEqualTo(4);
        assertThat(committed.written())
                .extracting(CommitOutcome.Written::key)
                .containsExactly("a", "b", "missing", "a");
        assertThat(committed.written())
                .extracting(CommitOutcome.Written::effective)
                .containsExactly(true, true, false, true);
        assertThat(committed.written())
                .extracting(written -> written.versioned().version().revision())
                .containsExactly(2L, 3L, 0L, 4L);
        assertThat(committed.written())
                .extracting(written -> written.versioned().present())
                .containsExactly(true, true, false, false);
        assertThat(committed.selected().entries()).extracting(MapEntry::key).containsExactly("b");
        assertThat(committed.selected().head()).isEqualTo(committed.head());

        CommitOutcome<Counter> conflict = map.commit(commit -> commit.expect("a", a.version())
                .expectAbsent("b")
                .put("c", Counter.of(9))
                .select(Selection.keys("b")));
        assertThat(conflict.isCommitted()).isFalse();
        assertThat(conflict.head()).isEqualTo(committed.head());
        assertThat(conflict.selected().entries()).extracting(MapEntry::value).containsExactly(Counter.of(3));
        List<CommitOutcome.Failed<Counter>> failed = ((CommitOutcome.Conflict<Counter>) conflict).failed();
        assertThat(failed)
                .extracting(CommitOutcome.Failed::check)
                .containsExactly(Check.versionIs("a", a.version()), Check.absent("b"));
        assertThat(failed.get(0).current()).isNotNull().matches(current -> !current.present());
        assertThat(failed.get(1).current())
                .isNotNull()
                .matches(current -> current.value().equals(Counter.of(3)));
        assertThat(map.get("c")).isEmpty();
    }

    @Test
    @DisplayName("API: commit calls its consumer once, immediately, and propagates the consumer's exception")
    void commitCallsItsConsumerOnce() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        SyncMap<Counter> map = node.map(topic);
        AtomicInteger calls = new AtomicInteger();
        map.commit(commit -> {
            calls.incrementAndGet();
            commit.put("a", Counter.of(1));
        });
        assertThat(calls).hasValue(1);
        IllegalStateException thrown = new IllegalStateException("mine");
        assertThatThrownBy(() -> map.commit(commit -> {
                    throw thrown;
                }))
                .isSameAs(thrown);
        assertThat(nodes().head(topic).revision()).isEqualTo(1);
    }

    @Test
    @DisplayName("API: sequential keys from all nodes sort in commit order")
    void sequentialKeysSortInCommitOrder() {
        SyncService[] node = {nodes().open(), nodes().open()};
        Topic<Counter> topic = nodes().counters();
        Together.run(4, thread -> {
            SyncMap<Counter> map = node[thread % 2].map(topic);
            for (int i = 0; i < 20; i++) {
                CommitOutcome.Committed<Counter> outcome = (CommitOutcome.Committed<Counter>)
                        map.commit(commit -> commit.putSequential("queue/", Counter.of(thread), LeaseOptions.none()));
                CommitOutcome.Written<Counter> written = outcome.written().get(0);
                assertThat(written.key())
                        .isEqualTo(String.format(
                                "queue/%0" + Limits.SEQUENCE_DIGITS + "d",
                                written.versioned().version().revision()));
            }
        });
        List<MapEntry<Counter>> entries =
                node[0].map(topic).read(Selection.first("queue/", 1_000)).entries();
        assertThat(entries).hasSize(80);
        assertThat(entries)
                .extracting(entry -> entry.versioned().version().revision())
                .isSorted();
    }

    @Test
    @DisplayName("API: add starts at 0, never conflicts and rejects a sum that is out of range")
    void addNeverConflictsAndStaysInRange() {
        SyncService[] node = {nodes().open(), nodes().open()};
        Topic<Long> topic = Topic.of(nodes().newName(), Long.class);
        Together.run(4, thread -> {
            SyncMap<Long> map = node[thread % 2].map(topic);
            for (int i = 0; i < 50; i++) {
                assertThat(map.commit(commit -> commit.add("sum", 3)).isCommitted())
                        .isTrue();
            }
        });
        SyncMap<Long> map = node[0].map(topic);
        assertThat(map.get("sum").orElseThrow().value()).isEqualTo(600L);
        CommitOutcome.Committed<Long> outcome =
                (CommitOutcome.Committed<Long>) map.commit(commit -> commit.add("sum", -700));
        assertThat(outcome.written().get(0).versioned().value()).isEqualTo(-100L);
        assertThatThrownBy(() -> map.commit(
                        commit -> commit.add("sum", Limits.MAX_INTEGER).add("sum", Limits.MAX_INTEGER)))
                .isInstanceOf(RejectedException.class);
        assertThat(map.get("sum").orElseThrow().value()).isEqualTo(-100L);
        assertThat(map.update("sum", sum -> sum + 1).value()).isEqualTo(-99L);
    }

    @Test
    @DisplayName("API: ranges are ordered, bounded and paged, in both directions")
    void rangesAreOrderedAndPaged() {
        SyncService node = nodes().open();
        SyncMap<Counter> map = node.map(nodes().counters());
        map.commit(commit -> {
            for (int i = 0; i < 10; i++) {
                commit.put("a" + i, Counter.of(i)).put("b" + i, Counter.of(100 + i));
            }
        });
        MapPage<Counter> first = map.read(Selection.first("a", 4));
        assertThat(first.entries()).extracting(MapEntry::key).containsExactly("a0", "a1", "a2", "a3");
        assertThat(first.more()).isTrue();
        MapPage<Counter> rest = map.read(new Selection.Range("a", "a3", 10, Selection.Order.ASCENDING));
        assertThat(rest.entries()).extracting(MapEntry::key).containsExactly("a4", "a5", "a6", "a7", "a8", "a9");
        assertThat(rest.more()).isFalse();
        MapPage<Counter> last = map.read(Selection.last("b", 2));
        assertThat(last.entries()).extracting(MapEntry::value).containsExactly(Counter.of(109), Counter.of(108));
        assertThat(last.more()).isTrue();
        assertThat(map.read(new Selection.Range("b", "b8", 10, Selection.Order.DESCENDING))
                        .entries())
                .extracting(MapEntry::key)
                .containsExactly("b7", "b6", "b5", "b4", "b3", "b2", "b1", "b0");
        assertThat(map.read(Selection.keys("b3", "missing", "a1")).entries())
                .extracting(MapEntry::key)
                .containsExactly("b3", "a1");
        assertThat(map.read(Selection.first("c", 5)).entries()).isEmpty();
        assertThat(first.head().revision()).isEqualTo(20);
    }

    @Test
    @DisplayName("API: a lease expires unless keepAlive renews it, and keepAlive returns the lost leases")
    @Needs(STORE_TIME)
    void leaseExpiresUnlessRenewed() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        SyncMap<Counter> map = node.map(topic);
        Duration ttl = Duration.ofSeconds(10);
        map.put("renewed", Counter.of(1), LeaseOptions.lease("one", ttl));
        map.put("left", Counter.of(2), LeaseOptions.lease("two", ttl));
        map.put("permanent", Counter.of(3));
        Lease renewed = new Lease(topic.name(), "renewed", "one");
        Lease abandoned = new Lease(topic.name(), "left", "two");
        Version before = nodes().head(topic);
        nodes().advance(Duration.ofSeconds(6));
        assertThat(map.keepAlive(List.of(renewed))).isEmpty();
        assertThat(nodes().head(topic)).as("a renewal produces no change").isEqualTo(before);
        nodes().advance(Duration.ofSeconds(6));
        assertThat(map.get("renewed")).isPresent();
        assertThat(map.get("left")).isEmpty();
        assertThat(map.get("permanent")).isPresent();
        assertThat(map.keepAlive(List.of(abandoned, renewed))).containsExactly(abandoned);
        nodes().advance(Duration.ofSeconds(20));
        assertThat(map.keepAlive(List.of(renewed)))
                .as("an expired lease is not revived")
                .containsExactly(renewed);
        assertThat(map.get("renewed")).isEmpty();
    }
}
