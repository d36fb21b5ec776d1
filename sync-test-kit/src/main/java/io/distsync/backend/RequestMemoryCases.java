package io.distsync.backend;

import static io.distsync.backend.TopicUnderTest.put;
import static io.distsync.backend.TopicUnderTest.putText;
import static io.distsync.testsupport.prerequisite.Prerequisite.LOST_REPLY;
import static io.distsync.testsupport.prerequisite.Prerequisite.REFUSAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.CommitResult.TooOld;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

abstract class RequestMemoryCases {

    @Test
    @DisplayName("S13: a retry returns the original outcome and adds no changes")
    void retryReturnsTheOriginalOutcome(TopicUnderTest topic) {
        Commit commit = topic.request(List.of(Check.absent("a")), put("a"), Mutation.delete("nothing"), put("b"));

        Committed first = topic.committed(commit);
        Committed retried = topic.committed(copy(commit));

        assertThat(retried.head()).isEqualTo(first.head());
        assertThat(retried.outcomes()).isEqualTo(first.outcomes());
        assertThat(topic.log(Version.ABSENT)).hasSize(2);
    }

    @Test
    @Needs(LOST_REPLY)
    @DisplayName("S13: a lost reply makes the outcome unknown, and a retry returns the original outcome")
    void retryResolvesALostReply(StoreUnderTest store, TopicUnderTest topic) {
        topic.put("a", "before");
        Commit commit = topic.request(List.of(), Mutation.add("counter", 1));

        store.loseNextReply(store.client());
        assertThatThrownBy(() -> topic.send(commit)).isInstanceOf(OutcomeUnknownException.class);
        CommitResult repeated = StoreUnderTest.commitWithRetries(store.client(), commit);

        assertThat(repeated).isInstanceOf(Committed.class);
        assertThat(topic.text("counter")).isEqualTo("1");
        assertThat(topic.head().revision()).isEqualTo(2);
    }

    @Test
    @DisplayName("S14: reusing a request id for different content is rejected and changes nothing")
    void requestIdWithOtherContentIsRejected(TopicUnderTest topic) {
        Commit commit = topic.request(List.of(Check.absent("a")), putText("a", "first"));
        Committed first = topic.committed(commit);

        for (Commit other : List.of(
                topic.request(commit.checks(), putText("a", "second")),
                topic.request(commit.checks(), putText("b", "first")),
                topic.request(commit.checks(), putText("a", "first"), put("b")),
                topic.request(commit.checks(), Mutation.delete("a")),
                topic.request(commit.checks()),
                topic.request(List.of(), putText("a", "first")))) {
            Commit reused = new Commit(
                    other.topic(),
                    commit.request(),
                    other.known(),
                    other.checks(),
                    other.mutations(),
                    other.selection(),
                    other.options());
            assertThatThrownBy(() -> topic.send(reused)).isInstanceOf(RejectedException.class);
        }

        assertThat(topic.head()).isEqualTo(first.head());
        assertThat(topic.committed(copy(commit)).outcomes()).isEqualTo(first.outcomes());
    }

    @Test
    @Needs(REFUSAL)
    @DisplayName("S23: a commit that fails with a transient error is not applied and can be retried")
    void transientFailureIsNotApplied(StoreUnderTest store, TopicUnderTest topic) {
        Commit commit = topic.request(List.of(), Mutation.add("counter", 1));

        store.refuseNext(store.client());
        assertThatThrownBy(() -> topic.send(commit)).isInstanceOf(NotAppliedException.class);

        assertThat(topic.entry("counter")).isNull();
        topic.committed(commit);
        assertThat(topic.text("counter")).isEqualTo("1");
    }

    @Test
    @DisplayName("S27: a retry returns the original outcome even after another commit changed the key")
    void retryAfterAnotherCommitReturnsTheOriginalOutcome(TopicUnderTest topic) {
        Commit commit = topic.request(List.of(Check.absent("a")), putText("a", "mine"));
        Committed first = topic.committed(commit);
        Version later = topic.apply(putText("a", "theirs"), put("b"));

        Committed retried = topic.committed(copy(commit));

        assertThat(retried.outcomes()).isEqualTo(first.outcomes());
        assertThat(retried.head()).isEqualTo(first.head());
        assertThat(topic.text("a")).isEqualTo("theirs");
        assertThat(topic.head()).isEqualTo(later);
    }

    @Test
    @DisplayName("S27: the outcome is remembered for as many revisions as the topic retains")
    void outcomeIsRememberedThroughTheRetention(TopicUnderTest topic) {
        TopicUnderTest configured = topic.withMinimalRetention();
        configured.fillPastRetention();
        Commit commit = configured.request(List.of(), Mutation.add("counter", 1));
        Committed first = configured.committed(commit);
        for (int i = 0; i < Limits.MAX_MUTATIONS - 1; i++) {
            configured.put("other", "" + i);
        }

        Committed retried = configured.committed(copy(commit));

        assertThat(retried.outcomes()).isEqualTo(first.outcomes());
        assertThat(configured.text("counter")).isEqualTo("1");
    }

    @Test
    @DisplayName("S28: a retry older than the request memory returns TooOld and is not applied again")
    void retryBeyondTheMemoryIsNotApplied(TopicUnderTest topic) {
        TopicUnderTest configured = topic.withMinimalRetention();
        configured.put("a", "before");
        Commit commit = configured.request(List.of(), Mutation.add("counter", 1));
        configured.committed(commit);
        Version head = configured.fillPastRetention();

        CommitResult retried = configured.send(copy(commit));

        assertThat(retried).isEqualTo(new TooOld(head));
        assertThat(configured.text("counter")).isEqualTo("1");
        assertThat(configured.head()).isEqualTo(head);
    }

    @Test
    @DisplayName("S28: a first attempt whose known version was trimmed returns TooOld and is not applied")
    void firstAttemptWithATrimmedKnownVersionIsTooOld(TopicUnderTest topic) {
        TopicUnderTest configured = topic.withMinimalRetention();
        Commit late = configured.request(List.of(), Mutation.add("counter", 1));
        Version head = configured.fillPastRetention();

        assertThat(configured.send(late)).isEqualTo(new TooOld(head));
        assertThat(configured.entry("counter")).isNull();
        configured.committed(List.of(), Mutation.add("counter", 1));
    }

    @Test
    @DisplayName("S29: put, delete, sequential put and add take effect once, regardless of retries")
    void retriesOfUncheckedMutationsApplyOnce(TopicUnderTest topic) {
        topic.put("gone", "soon");
        Commit commit = topic.request(
                List.of(),
                put("a"),
                Mutation.delete("gone"),
                Mutation.add("counter", 5),
                Mutation.putSequential("q/", TopicUnderTest.payload("waiter"), LeaseRule.none()));
        topic.committed(commit);
        Version head = topic.put("gone", "back");

        for (int i = 0; i < 5; i++) {
            topic.committed(copy(commit));
        }

        assertThat(topic.text("gone")).isEqualTo("back");
        assertThat(topic.text("counter")).isEqualTo("5");
        assertThat(topic.read(Selection.first("q/", 10)).entries()).hasSize(1);
        assertThat(topic.head()).isEqualTo(head);
    }

    @Test
    @DisplayName("S29: a commit whose retries race with the first attempt is applied once")
    void racingRetriesApplyOnce(TopicUnderTest topic) {
        for (int round = 1; round <= 50; round++) {
            Commit commit = topic.request(List.of(), Mutation.add("counter", 1));
            try (Workers workers = Workers.start(3, worker -> topic.committed(copy(commit)))) {
                workers.join();
            }
            assertThat(topic.text("counter")).isEqualTo("" + round);
        }
    }

    @Test
    @DisplayName("B20: a conflict is not remembered, so the same commit may succeed later")
    void conflictIsNotRemembered(TopicUnderTest topic) {
        topic.put("a", "in the way");
        Commit commit = topic.request(List.of(Check.absent("a")), putText("a", "mine"));
        topic.conflict(commit);
        topic.delete("a");

        topic.committed(commit);

        assertThat(topic.text("a")).isEqualTo("mine");
    }

    @Test
    @DisplayName("B21: the reply to a retry includes the selection")
    void retryReturnsItsSelection(TopicUnderTest topic) {
        Commit commit = topic.request(List.of(), Selection.first("", 10), put("a"));
        topic.committed(commit);
        topic.put("b", "later");

        Committed retried = topic.committed(copy(commit));

        assertThat(retried.selected().entries()).extracting(Entry::key).containsExactly("a", "b");
    }

    @Test
    @DisplayName("B22: commits from different senders with the same sequence number are all applied")
    void sendersAreDistinguished(TopicUnderTest topic) {
        for (long sender = 1; sender <= 3; sender++) {
            topic.committed(Commit.of(
                    topic.name(),
                    new RequestId(sender, 1),
                    topic.head(),
                    List.of(),
                    List.of(Mutation.add("counter", 1))));
        }

        assertThat(topic.text("counter")).isEqualTo("3");
    }

    /** Returns an equal but distinct commit, like a retry that arrives over the network. */
    private static Commit copy(Commit commit) {
        return TopicUnderTest.withHeaders(commit.headers(), commit);
    }
}
