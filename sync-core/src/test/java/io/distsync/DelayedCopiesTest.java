package io.distsync;

import static io.distsync.Nodes.failureOf;
import static io.distsync.Nodes.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.ScriptedBackend.Delayed;
import io.distsync.ScriptedBackend.Fault;
import io.distsync.backend.CommitResult;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.version.Version;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Lets the delayed copy of a shared commit really arrive, after each kind of answer to the repetition. */
class DelayedCopiesTest extends ScriptedStoreTestBase {

    private final Delayed copy = new Delayed();
    private SyncService node;
    private Topic<Long> topic;
    private SyncMap<Long> map;
    private final ScriptedBackend.Held occupant = new ScriptedBackend.Held();

    @BeforeEach
    void occupyTheNode() {
        node = nodes.open();
        topic = Topic.of(nodes.newName(), Long.class).withInitial(() -> 0L);
        map = node.map(topic);
        connection().next(occupant);
        var unused = map.removeAsync("occupant");
    }

    @Test
    @DisplayName("S70: the neighbour of a commit whose check may pass later is unknown too, as the copy can apply both")
    void repetitionConflictsForNow() {
        nodes.rival(topic, "claim", 1L);
        var claim = map.commitAsync(commit -> commit.expectAbsent("claim").put("claim", 2L));
        var neighbour = add();

        send(Fault.pass());

        assertThat(failureOf(() -> claim)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(failureOf(() -> neighbour)).isInstanceOf(OutcomeUnknownException.class);
        map.remove("claim");
        copy.arrive();
        assertThat(entries()).isEqualTo(Map.of("claim", 2L, "sum", 1L));
    }

    @Test
    @DisplayName("S70: a check that can never pass again gives each caller a definite outcome")
    void repetitionConflictsForGood() {
        Version old = nodes.rival(topic, "key", 1L);
        nodes.rival(topic, "key", 2L);
        var outdated = map.commitAsync(commit -> commit.expect("key", old).put("key", 3L));
        var neighbour = add();

        send(Fault.pass());

        assertThat(join(outdated).isCommitted()).isFalse();
        assertThat(join(neighbour).isCommitted()).isTrue();
        assertThat(copy.arrive()).isInstanceOf(CommitResult.Conflict.class);
        assertThat(entries()).isEqualTo(Map.of("key", 2L, "sum", 1L));
    }

    @Test
    @DisplayName("S70: a rejected repetition leaves the outcomes unknown, and nothing is applied twice")
    void repetitionIsRejected() {
        nodes.rival(topic, "full", Long.MAX_VALUE);
        var overflow = map.commitAsync(commit -> commit.add("full", 1));
        var neighbour = add();

        send(Fault.pass());

        assertThat(List.of(overflow, neighbour))
                .allSatisfy(call -> assertThat(failureOf(() -> call)).isInstanceOf(OutcomeUnknownException.class));
        map.put("full", 0L);
        copy.arrive();
        assertThat(entries()).isEqualTo(Map.of("full", 1L, "sum", 1L));
    }

    @Test
    @DisplayName(
            "S70: a neighbour whose repetition changes nothing is unknown, because the copy can still delete its entry")
    void repetitionChangesNothing() {
        nodes.rival(topic, "claim", 1L);
        var unused = map.commitAsync(commit -> commit.expectAbsent("claim").put("claim", 2L));
        var neighbour = map.commitAsync(commit -> commit.delete("later"));

        send(Fault.pass());

        assertThat(failureOf(() -> neighbour)).isInstanceOf(OutcomeUnknownException.class);
        map.remove("claim");
        map.put("later", 1L);
        copy.arrive();
        assertThat(entries()).isEqualTo(Map.of("claim", 2L));
    }

    @Test
    @DisplayName("S70: the same holds for the removal of an absent entry")
    void repeatedRemovalChangesNothing() {
        var removal = map.removeAsync("later");

        send(Fault.pass());

        assertThat(failureOf(() -> removal)).isInstanceOf(OutcomeUnknownException.class);
        map.put("later", 1L);
        copy.arrive();
        assertThat(entries()).isEmpty();
    }

    @Test
    @DisplayName("S52: a rejected commit costs its neighbours only a few requests")
    void rejectionIsIsolatedByHalving() {
        nodes.rival(topic, "full", Long.MAX_VALUE);
        var before = Stream.generate(this::add).limit(100).toList();
        var overflow = map.commitAsync(commit -> commit.add("full", 1));
        var after = Stream.generate(this::add).limit(100).toList();

        occupant.release();

        assertThat(failureOf(() -> overflow)).isInstanceOf(RejectedException.class);
        Stream.concat(before.stream(), after.stream()).forEach(Nodes::join);
        assertThat(entries()).containsEntry("sum", 200L);
        assertThat(connection().attempts()).hasSizeLessThan(25);
    }

    private CompletableFuture<CommitOutcome<Long>> add() {
        return map.commitAsync(commit -> commit.add("sum", 1));
    }

    private void send(Fault repetition) {
        connection().next(copy, repetition);
        occupant.release();
    }

    private Map<String, Long> entries() {
        return Map.copyOf(map.asMap());
    }
}
