package io.distsync.backend;

import static io.distsync.backend.TopicUnderTest.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.CommitResult.Conflict;
import io.distsync.backend.CommitResult.FailedCheck;
import io.distsync.backend.CommitResult.Partial;
import io.distsync.version.Version;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

abstract class PartCases {

    @Test
    @DisplayName("B87: a commit whose checks pass applies all its parts")
    void passingPartsAreOneCommit(TopicUnderTest topic) {
        Committed committed = topic.committed(
                inParts(topic.request(List.of(Check.absent("a"), Check.absent("b")), put("a"), put("b")), 0, 1, 0, 1));

        assertThat(topic.log(Version.ABSENT)).isEqualTo(committed.outcomes()).hasSize(2);
    }

    @Test
    @DisplayName("B87: a failed check holds back its part or the whole commit, and a retry changes nothing further")
    void failedCheckHoldsBackItsPart(TopicUnderTest topic) {
        Version head = topic.put("a", "before");
        Commit commit = inParts(
                topic.request(List.of(Check.absent("a"), Check.absent("b")), put("a"), put("b"), put("c")),
                0,
                1,
                0,
                1,
                0);

        CommitResult result = topic.send(commit);

        List<FailedCheck> failed = result instanceof Partial partial ? partial.failed() : ((Conflict) result).failed();
        assertThat(failed).containsExactly(new FailedCheck(Check.absent("a"), topic.entry("a"), null));
        assertThat(topic.text("a")).isEqualTo("before");
        if (result instanceof Partial partial) {
            assertThat(partial.skipped()).containsExactly(0);
            assertThat(topic.log(head))
                    .isEqualTo(partial.applied().outcomes())
                    .map(Change::key)
                    .containsExactly("b");
            topic.delete("a");
            assertThat(topic.send(commit)).isEqualTo(new Partial(partial.applied(), Set.of(0), List.of()));
            assertThat(topic.entries()).containsOnlyKeys("b");
        } else {
            assertThat(topic.head()).isEqualTo(head);
        }
    }

    @Test
    @DisplayName("B87: a skipped part raises no fence")
    void skippedPartRaisesNoFence(TopicUnderTest topic) {
        Version older = topic.put("a", "1");
        Version newer = topic.put("a", "2");

        topic.send(inParts(topic.request(List.of(Check.fence("lock", newer), Check.absent("a")), put("b")), 0, 0, 1));

        assertThat(topic.commit(List.of(Check.fence("lock", older)))).isInstanceOf(Committed.class);
    }

    @Test
    @DisplayName("B87: a backend honours parts for every kind of commit, or for none")
    void partsAreHonouredAlwaysOrNever(TopicUnderTest topic) {
        Version head = topic.put("a", "1");
        Check failing = Check.absent("a");

        List<CommitResult> results = List.of(
                topic.send(inParts(topic.request(List.of(failing), put("a")), 0, 0)),
                topic.send(inParts(topic.request(List.of(failing), Mutation.delete("nothing")), 0, 1)),
                topic.send(inParts(topic.request(List.of(failing, Check.exists("a"))), 0, 1)));

        assertThat(results)
                .hasOnlyElementsOfType(results.get(0).getClass())
                .doesNotHaveAnyElementsOfTypes(Committed.class);
        assertThat(topic.head()).isEqualTo(head);
    }

    private static Commit inParts(Commit commit, Integer... parts) {
        return new Commit(
                commit.topic(),
                commit.request(),
                commit.known(),
                commit.checks(),
                commit.mutations(),
                commit.selection(),
                commit.options(),
                commit.headers(),
                List.of(parts));
    }
}
