package io.distsync;

import static io.distsync.Nodes.awaitCurrent;
import static io.distsync.Nodes.failureOf;
import static io.distsync.testsupport.prerequisite.Prerequisite.STORE_TIME;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distsync.backend.Change;
import io.distsync.backend.Selection;
import io.distsync.error.ConflictException;
import io.distsync.error.StaleTokenException;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests conditional writes: compare-and-set, updates that race with a delete or an expiry, and fenced updates. */
abstract class CompareAndSetConformance {

    abstract Nodes nodes();

    @Test
    @DisplayName("S6: a function that outlasts the lease of its entry does not revive the expired entry")
    @Needs(STORE_TIME)
    void slowFunctionDoesNotReviveAnExpiredEntry() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        SyncMap<Counter> map = node.map(topic);
        map.put("key", Counter.of(5), LeaseOptions.ttl(Duration.ofSeconds(5)));
        AtomicBoolean first = new AtomicBoolean(true);
        Versioned<Counter> result = map.update("key", state -> {
            if (first.getAndSet(false)) {
                nodes().advance(Duration.ofSeconds(60));
            }
            return state.plus(1);
        });
        assertThat(result.value()).isEqualTo(Counter.of(1));
        assertThat(nodes().log(topic))
                .extracting(Change::cause)
                .containsExactly(Change.Cause.WRITE, Change.Cause.EXPIRED, Change.Cause.WRITE);
        assertThat(map.read(Selection.keys("key")).entries().get(0).leaseId()).isNull();
    }

    @Test
    @DisplayName("S7: a delete between fetch and compare-and-set causes a conflict with an absent current state")
    void deleteBetweenFetchAndCompareConflicts() {
        SyncService node = nodes().open();
        SyncService other = nodes().open();
        Topic<Counter> topic = nodes().counters();
        node.send(topic, Counter.of(1));
        Versioned<Counter> fetched = node.fetchLatest(topic).orElseThrow();
        assertThat(other.delete(topic)).isTrue();
        CasResult<Counter> result = node.compareAndSet(topic, fetched.version(), Counter.of(2));
        assertThat(result).isInstanceOf(CasResult.Conflict.class);
        assertThat(result.isCommitted()).isFalse();
        assertThat(result.current().present()).isFalse();
        assertThat(result.current().value()).isEqualTo(Counter.ZERO);
        assertThat(node.fetchLatest(topic)).isEmpty();
    }

    @Test
    @DisplayName("S7: a function runs again on the absent state if the state was deleted during its first run")
    void functionRunsAgainAfterAConcurrentDelete() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        node.send(topic, Counter.of(5));
        AtomicBoolean first = new AtomicBoolean(true);
        Versioned<Counter> result = node.optimisticUpdate(topic, state -> {
            if (first.getAndSet(false)) {
                nodes().rivalDelete(topic);
            }
            return state.plus(1);
        });
        assertThat(result.value()).isEqualTo(Counter.of(1));
        assertThat(result.version().revision()).isEqualTo(3);
    }

    @Test
    @DisplayName("S8: a recreated state has a newer version, and a compare-and-set with the old version fails")
    @Representative
    void noAbaAfterRecreation() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Versioned<Counter> first = node.send(topic, Counter.of(1));
        assertThat(node.delete(topic)).isTrue();
        Versioned<Counter> second = node.send(topic, Counter.of(1));
        assertThat(second.version().isNewerThan(first.version())).isTrue();
        assertThat(second.version().revision()).isEqualTo(3);
        CasResult<Counter> stale = node.compareAndSet(topic, first.version(), Counter.of(9));
        assertThat(stale).isEqualTo(new CasResult.Conflict<>(second));
        assertThat(node.fetchLatest(topic)).contains(second);
    }

    @Test
    @DisplayName("S8: a compare-and-set fails if only the link of the version differs")
    void compareAndSetChecksTheLink() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Versioned<Counter> state = node.send(topic, Counter.of(1));
        Version forged = new Version(
                state.version().epoch(),
                state.version().revision(),
                state.version().link() + 1);
        assertThat(node.compareAndSet(topic, forged, Counter.of(2))).isEqualTo(new CasResult.Conflict<>(state));
        assertThat(node.compareAndSet(topic, state.version(), Counter.of(2)).isCommitted())
                .isTrue();
    }

    @Test
    @DisplayName("S9: expecting Version.ABSENT succeeds on a new or deleted state and fails on a stored state")
    void expectingAbsentMatchesOnlyAbsentStates() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        CasResult<Counter> onAbsent = node.compareAndSet(topic, Version.ABSENT, Counter.of(1));
        assertThat(onAbsent).isInstanceOf(CasResult.Committed.class);
        assertThat(onAbsent.current().present()).isTrue();
        assertThat(node.compareAndSet(topic, Version.ABSENT, Counter.of(2)))
                .isEqualTo(new CasResult.Conflict<>(onAbsent.current()));
        node.delete(topic);
        CasResult<Counter> onDeleted = node.compareAndSet(topic, Version.ABSENT, Counter.of(3));
        assertThat(onDeleted.isCommitted()).isTrue();
        assertThat(node.fetchLatest(topic)).contains(onDeleted.current());
    }

    @Test
    @DisplayName("S9: expecting Version.ABSENT succeeds on an expired state, even before the sweep")
    @Needs(STORE_TIME)
    void expectingAbsentMatchesAnExpiredState() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        node.map(topic).put("", Counter.of(1), LeaseOptions.ttl(Duration.ofSeconds(1)));
        nodes().advance(Duration.ofSeconds(10));
        CasResult<Counter> result = node.compareAndSet(topic, Version.ABSENT, Counter.of(2));
        assertThat(result.isCommitted()).isTrue();
        assertThat(result.current().version().revision()).isEqualTo(3);
    }

    @Test
    @DisplayName("S9: a compare-and-set with the version of a deleted state fails")
    void compareWithTheVersionOfADeletedStateFails() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Versioned<Counter> written = node.send(topic, Counter.of(1));
        node.delete(topic);
        Version deletion = nodes().head(topic);
        for (Version expected : List.of(written.version(), deletion)) {
            CasResult<Counter> result = node.compareAndSet(topic, expected, Counter.of(2));
            assertThat(result.isCommitted()).isFalse();
            assertThat(result.current().present()).isFalse();
        }
        assertThat(nodes().head(topic)).isEqualTo(deletion);
    }

    @Test
    @DisplayName("S10: an update keeps, replaces or removes the lease according to its lease options")
    @Needs(STORE_TIME)
    void leaseOfAnUpdateIsExplicit() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        SyncMap<Counter> map = node.map(topic);
        LeaseOptions lease = LeaseOptions.lease("mine", Duration.ofSeconds(10));
        for (String key : List.of("kept", "replaced", "cleared", "overwritten")) {
            map.put(key, Counter.of(1), lease);
        }
        map.update("kept", state -> state.plus(1));
        map.update("replaced", state -> state.plus(1), LeaseOptions.lease("other", Duration.ofSeconds(100)));
        map.update("cleared", state -> state.plus(1), LeaseOptions.none());
        map.put("overwritten", Counter.of(2));
        assertThat(map.read(Selection.keys("kept", "replaced", "cleared", "overwritten"))
                        .entries())
                .extracting(MapEntry::leaseId)
                .containsExactly("mine", "other", null, null);

        nodes().advance(Duration.ofSeconds(50));
        assertThat(map.get("kept")).isEmpty();
        assertThat(map.get("replaced")).isPresent();
        assertThat(map.get("cleared")).isPresent();
        assertThat(map.get("overwritten")).isPresent();
        nodes().advance(Duration.ofSeconds(100));
        assertThat(map.get("replaced")).isEmpty();
    }

    @Test
    @DisplayName("S10: optimisticUpdate keeps the lease of the state and its remaining time")
    @Needs(STORE_TIME)
    void optimisticUpdateKeepsTheLease() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        node.map(topic).put("", Counter.of(1), LeaseOptions.ttl(Duration.ofSeconds(10)));
        nodes().advance(Duration.ofSeconds(6));
        node.optimisticUpdate(topic, state -> state.plus(1));
        assertThat(node.fetchLatest(topic)).isPresent();
        nodes().advance(Duration.ofSeconds(6));
        assertThat(node.fetchLatest(topic)).isEmpty();
    }

    @Test
    @DisplayName("S11: an expiry is one change with its own revision, even without reads")
    @Needs(STORE_TIME)
    @Representative
    void expiryIsOneChange() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            Recorder<Counter> listener = new Recorder<>();
            handle.onChange(Delivery.EVERY, listener);
            Versioned<Counter> written =
                    node.map(topic).put("", Counter.of(1), LeaseOptions.ttl(Duration.ofSeconds(1)));
            nodes().advance(Duration.ofSeconds(5));
            eventually().untilAsserted(() -> assertThat(listener.changes()).hasSize(2));
            nodes().advance(Duration.ofSeconds(60));
            Versioned<Counter> expired = listener.changes().get(1);
            assertThat(expired.present()).isFalse();
            assertThat(expired.value()).isEqualTo(Counter.ZERO);
            assertThat(expired.version().revision()).isEqualTo(written.version().revision() + 1);
            eventually().untilAsserted(() -> assertThat(handle.versioned()).isEqualTo(expired));
            assertThat(listener.changes()).hasSize(2);
        }
        assertThat(nodes().log(topic))
                .extracting(Change::cause)
                .containsExactly(Change.Cause.WRITE, Change.Cause.EXPIRED);
    }

    @Test
    @DisplayName("S12: too many conflicts cause a ConflictException with the current version, and nothing is written")
    void updateFailsAfterTooManyConflicts() {
        SyncService node = nodes().open(builder -> builder.maxConflicts(3));
        Topic<Counter> topic = nodes().counters();
        AtomicInteger runs = new AtomicInteger();
        Throwable failure = catchThrowable(() -> node.optimisticUpdate(topic, state -> {
            nodes().rival(topic, Counter.of(100 + runs.incrementAndGet()));
            return state.plus(1);
        }));
        assertThat(failure).isInstanceOf(ConflictException.class).hasMessageContaining(topic.name());
        assertThat(((ConflictException) failure).current()).isEqualTo(nodes().head(topic));
        assertThat(runs).hasValueBetween(3, 4);
        assertThat(node.fetchLatest(topic).orElseThrow().value()).isEqualTo(Counter.of(100 + runs.get()));
        assertThat(node.optimisticUpdate(topic, state -> Counter.of(1)).value()).isEqualTo(Counter.of(1));
    }

    @Test
    @DisplayName("API: compareAndSet writes even an equal value")
    void compareAndSetWritesAnEqualValue() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Versioned<Counter> first = node.send(topic, Counter.of(1));
        CasResult<Counter> result = node.compareAndSet(topic, first.version(), Counter.of(1));
        assertThat(result.isCommitted()).isTrue();
        assertThat(result.current().version().revision()).isEqualTo(2);
    }

    @Test
    @DisplayName("S34: a fenced update with an older token fails with StaleTokenException and changes nothing")
    @Representative
    void fencedUpdateRejectsAnOlderToken() {
        SyncService[] node = {nodes().open(), nodes().open()};
        Topic<Counter> topic = nodes().counters();
        Version older = new Version(1, 7, 0);
        Version newer = new Version(1, 8, 0);
        assertThat(node[0].fencedUpdate(topic, "lock", older, state -> state.plus(1))
                        .value())
                .isEqualTo(Counter.of(1));
        assertThat(node[1].fencedUpdate(topic, "lock", newer, state -> state)
                        .version()
                        .revision())
                .as("an update that changes nothing")
                .isEqualTo(1);
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> node[0].fencedUpdate(topic, "lock", older, state -> state.plus(1)))
                    .isInstanceOfSatisfying(
                            StaleTokenException.class,
                            stale -> assertThat(stale.newest()).isEqualTo(newer))
                    .hasMessageContaining(topic.name())
                    .hasMessageContaining("'lock'");
        }
        assertThat(failureOf(() -> node[0].fencedUpdateAsync(topic, "lock", older, state -> state.plus(1))))
                .isInstanceOf(StaleTokenException.class);
        assertThat(node[0].fencedUpdate(topic, "another", older, state -> state.plus(1))
                        .value())
                .isEqualTo(Counter.of(2));
        assertThat(node[0].fetchLatest(topic).orElseThrow().value()).isEqualTo(Counter.of(2));
    }

    @Test
    @DisplayName("S34: concurrent fenced and unfenced updates from two nodes lose no update")
    void fencedUpdatesAddUp() {
        SyncService[] node = {nodes().open(), nodes().open()};
        Topic<Counter> topic = nodes().counters();
        Version token = new Version(1, 7, 0);
        Together.run(4, thread -> {
            for (int i = 0; i < 25; i++) {
                if (thread == 3) {
                    node[1].optimisticUpdate(topic, state -> state.plus(1));
                } else if (thread == 2) {
                    node[0].fencedUpdateAsync(topic, "lock", token, state -> state.plus(1))
                            .join();
                } else {
                    node[thread].fencedUpdate(topic, "lock", token, state -> state.plus(1));
                }
            }
        });
        assertThat(node[0].fetchLatest(topic).orElseThrow().value()).isEqualTo(Counter.of(100));
    }
}
