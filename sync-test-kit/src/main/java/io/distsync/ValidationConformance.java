package io.distsync;

import static io.distsync.Nodes.failureOf;
import static io.distsync.testsupport.prerequisite.Prerequisite.SERIALIZES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.error.RejectedException;
import io.distsync.error.UndecodableStateException;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests how the service handles invalid arguments, oversized commits and undecodable states. */
abstract class ValidationConformance {

    private static final byte[] MALFORMED_JSON = "{\"value\": not JSON".getBytes(StandardCharsets.UTF_8);

    abstract Nodes nodes();

    @Test
    @DisplayName("S15: an oversized payload is rejected before any I/O with an exception that names the limit")
    @Needs(SERIALIZES)
    @Representative
    void oversizedPayloadIsRejected() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        int limit = node.status().backend().maxPayloadBytes();
        Versioned<Counter> before = node.send(topic, Counter.of(1));
        Counter huge = new Counter(1, "x".repeat(limit));
        for (Throwable failure : List.of(
                failureOf(() -> node.sendAsync(topic, huge)),
                failureOf(() -> node.compareAndSetAsync(topic, before.version(), huge)),
                failureOf(() -> node.optimisticUpdateAsync(topic, state -> huge)),
                failureOf(() -> node.map(topic).putAsync("key", huge)),
                failureOf(() -> node.map(topic).commitAsync(commit -> commit.put("key", huge))))) {
            assertThat(failure)
                    .isInstanceOfAny(IllegalArgumentException.class, RejectedException.class)
                    .hasMessageContaining(Integer.toString(limit));
            assertThat(failure.toString()).hasSizeLessThan(1_000);
        }
        assertThat(node.fetchLatest(topic)).contains(before);
        assertThat(node.optimisticUpdate(topic, state -> state.plus(1)).value()).isEqualTo(Counter.of(2));
    }

    @Test
    @DisplayName("S15: updates that exceed the size limit only in total all succeed")
    @Needs(SERIALIZES)
    void combinedUpdatesStayBelowTheLimit() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        int limit = node.status().backend().maxPayloadBytes();
        Gate gate = nodes().occupy(node, topic);
        var updates = IntStream.range(0, 10)
                .mapToObj(i -> node.optimisticUpdateAsync(
                        topic, state -> new Counter(state.value() + 1, (i % 2 + "x").repeat(limit / 6))))
                .toList();
        gate.open();
        assertThat(updates)
                .extracting(update -> Nodes.join(update).value().value())
                .containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L, 10L);
    }

    @Test
    @DisplayName("S16: an undecodable state fails reads and updates of its own topic only, and is not overwritten")
    void undecodableStateIsNotOverwritten() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Topic<Counter> healthy = nodes().counters();
        Version stored = nodes().storeBytes(topic, "", MALFORMED_JSON);
        assertThatThrownBy(() -> node.optimisticUpdate(topic, state -> state.plus(1)))
                .isInstanceOf(UndecodableStateException.class)
                .hasMessageContaining(topic.name())
                .hasMessageNotContaining("not JSON");
        assertThatThrownBy(() -> node.optimisticUpdate(topic, state -> state))
                .isInstanceOf(UndecodableStateException.class);
        assertThatThrownBy(() -> node.fetchLatest(topic)).isInstanceOf(UndecodableStateException.class);
        assertThatThrownBy(() -> node.map(topic).get("")).isInstanceOf(UndecodableStateException.class);
        assertThat(node.optimisticUpdate(healthy, state -> state.plus(1)).value())
                .isEqualTo(Counter.of(1));
        assertThat(nodes().head(topic)).isEqualTo(stored);
        assertThat(nodes().storedBytes(topic, "")).isEqualTo(MALFORMED_JSON);
    }

    @Test
    @DisplayName("S16: if a known state becomes undecodable, updates fail instead of using the old value")
    void updateFailsOnceTheStateIsUndecodable() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            Versioned<Counter> good = node.send(topic, Counter.of(1));
            nodes().storeBytes(topic, "", MALFORMED_JSON);
            assertThatThrownBy(() -> node.optimisticUpdate(topic, state -> state.plus(1)))
                    .isInstanceOf(UndecodableStateException.class);
            assertThat(nodes().storedBytes(topic, "")).isEqualTo(MALFORMED_JSON);
            assertThat(handle.get()).as("last good value").isEqualTo(good.value());
        }
    }

    @Test
    @DisplayName("S16: send and delete repair an undecodable state")
    void sendRepairsAnUndecodableState() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        nodes().storeBytes(topic, "", MALFORMED_JSON);
        node.send(topic, Counter.of(3));
        assertThat(node.optimisticUpdate(topic, state -> state.plus(1)).value()).isEqualTo(Counter.of(4));
        nodes().storeBytes(topic, "", MALFORMED_JSON);
        assertThat(node.delete(topic)).isTrue();
        assertThat(node.optimisticUpdate(topic, state -> state.plus(1)).value()).isEqualTo(Counter.of(1));
    }

    @Test
    @DisplayName("S30: a commit with more than 256 checks or mutations is rejected before any I/O")
    void oversizedCommitIsRejected() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        SyncMap<Counter> map = node.map(topic);
        assertThatThrownBy(() -> map.commit(commit -> {
                    for (int i = 0; i <= Limits.MAX_MUTATIONS; i++) {
                        commit.put("key" + i, Counter.of(i));
                    }
                }))
                .isInstanceOfAny(IllegalArgumentException.class, RejectedException.class)
                .hasMessageContaining(Integer.toString(Limits.MAX_MUTATIONS));
        assertThat(failureOf(() -> map.commitAsync(commit -> {
                    for (int i = 0; i <= Limits.MAX_MUTATIONS; i++) {
                        commit.expectAbsent("key" + i);
                    }
                })))
                .isInstanceOfAny(IllegalArgumentException.class, RejectedException.class);
        assertThat(nodes().head(topic)).isEqualTo(Version.ABSENT);
    }

    @Test
    @DisplayName("API: a null argument is rejected before any I/O")
    @SuppressWarnings("NullAway") // violates the contract on purpose
    void nullIsRejected() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        for (Throwable failure : List.of(
                failureOf(() -> node.sendAsync(topic, null)),
                failureOf(() -> node.compareAndSetAsync(topic, Version.ABSENT, null)),
                failureOf(() -> node.compareAndSetAsync(topic, null, Counter.ZERO)),
                failureOf(() -> node.optimisticUpdateAsync(topic, null)),
                failureOf(() -> node.map(topic).putAsync("key", null)),
                failureOf(() -> node.map(topic).commitAsync(commit -> commit.put("key", null))))) {
            assertThat(failure).isInstanceOfAny(NullPointerException.class, IllegalArgumentException.class);
        }
        assertThat(nodes().head(topic)).isEqualTo(Version.ABSENT);
    }

    @Test
    @DisplayName("API: invalid topic names and keys are rejected before any I/O")
    void invalidNamesAreRejected() {
        SyncService node = nodes().open();
        for (String name : List.of("", "with space", "brace{", "ünicode", "x".repeat(201))) {
            assertThatThrownBy(() -> Topic.of(name, Counter.class)).isInstanceOf(IllegalArgumentException.class);
        }
        assertThatThrownBy(() -> node.send(Counter.class, Counter.ZERO))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("SyncTopic");
        Topic<Counter> topic = nodes().counters();
        assertThat(failureOf(() -> node.map(topic).putAsync("k".repeat(1_025), Counter.ZERO)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("1024");
    }

    @Test
    @DisplayName("API: a service rejects a second type or different options for the same topic")
    void secondTypeForATopicIsRejected() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        node.send(topic, Counter.of(1));
        assertThatThrownBy(() -> node.send(Topic.of(topic.name(), String.class), "text"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(topic.name());
        assertThatThrownBy(() -> node.send(topic.withConflation(), Counter.ZERO))
                .isInstanceOf(IllegalArgumentException.class);
        Topic<Counter> same = Topic.of(topic.name(), Counter.class);
        assertThat(node.fetchLatest(same).orElseThrow().value()).isEqualTo(Counter.of(1));
    }
}
