package io.distsync.backend;

import static io.distsync.backend.TopicUnderTest.put;
import static io.distsync.backend.TopicUnderTest.putText;
import static io.distsync.testsupport.prerequisite.Prerequisite.FLUSH_CACHES;
import static io.distsync.testsupport.prerequisite.Prerequisite.FOREIGN_DATA;
import static io.distsync.testsupport.prerequisite.Prerequisite.LOSE_LOG;
import static io.distsync.testsupport.prerequisite.Prerequisite.LOSE_STATE;
import static io.distsync.testsupport.prerequisite.Prerequisite.LOSE_TOPIC;
import static io.distsync.testsupport.prerequisite.Prerequisite.RESTART;
import static io.distsync.testsupport.prerequisite.Prerequisite.REWIND;
import static io.distsync.testsupport.prerequisite.Prerequisite.UNKNOWN_LAYOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.error.RejectedException;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Version;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

abstract class DamageCases {

    @Test
    @Needs(FOREIGN_DATA)
    @DisplayName("S17: an operation on foreign data is rejected with the topic name, and other topics still work")
    void foreignDataIsRejected(StoreUnderTest store, TopicUnderTest topic) {
        TopicUnderTest healthy = store.topic("healthy");
        store.skipTopicInvariants();
        store.fixture().plantForeignData(topic.name());

        assertThatThrownBy(() -> topic.put("a", "1"))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining(topic.name());
        assertThatThrownBy(() -> topic.text("a")).isInstanceOf(RejectedException.class);
        healthy.put("a", "1");
        assertThat(healthy.text("a")).isEqualTo("1");
    }

    @Test
    @Needs(UNKNOWN_LAYOUT)
    @DisplayName("S18: an unknown layout version is rejected")
    void unknownLayoutIsRejected(StoreUnderTest store, TopicUnderTest topic) {
        store.skipTopicInvariants();
        store.fixture().plantUnknownLayout(topic.name());

        assertThatThrownBy(() -> topic.put("a", "1")).isInstanceOf(RejectedException.class);
        assertThatThrownBy(() -> topic.text("a")).isInstanceOf(RejectedException.class);
    }

    @Test
    @Needs(FLUSH_CACHES)
    @DisplayName("S22: flushing the caches of the store under load loses no commit")
    void flushingCachesLosesNoCommit(StoreUnderTest store, TopicUnderTest topic) {
        try (Workers workers = Workers.start(3, worker -> {
            for (int i = 0; i < 50; i++) {
                if (worker == 0) {
                    store.fixture().flushCaches();
                }
                topic.apply(Mutation.add("counter", 1));
            }
        })) {
            workers.join();
        }

        assertThat(topic.text("counter")).isEqualTo("150");
    }

    @Test
    @Needs(REWIND)
    @DisplayName("S21: subscribers converge after the store is rewound and written past its old revision")
    void rewoundStoreIsDetected(StoreUnderTest store, TopicUnderTest topic) {
        topic.put("a", "common");
        Runnable rewind = store.fixture().remember();
        try (RecordingSubscriber subscriber = topic.followEntries()) {
            for (int i = 0; i < 5; i++) {
                topic.put("lost", "" + i);
            }
            Version lost = topic.version("lost");
            subscriber.awaitAt(lost);

            rewind.run();
            for (int i = 0; i < 9; i++) {
                putWithRetries(topic, "kept", "" + i);
            }

            subscriber.await("the store's entries", () -> {
                return subscriber.texts().containsKey("kept")
                        && !subscriber.texts().containsKey("lost")
                        && "8".equals(subscriber.texts().get("kept"));
            });
            assertThat(subscriber.resets()).isNotEmpty();
            subscriber.assertMatches(topic);
            topic.conflict(List.of(Check.versionIs("lost", lost)), put("stale"));
            topic.conflict(List.of(Check.versionIs("kept", lost)), put("stale"));
        }
    }

    @Test
    @Needs(REWIND)
    @DisplayName("F5: subscribing from a position in a rewound history causes a reset")
    void positionOfARolledBackHistoryIsReset(StoreUnderTest store, TopicUnderTest topic) {
        topic.put("a", "common");
        Runnable rewind = store.fixture().remember();
        Version lost = topic.put("a", "lost");

        rewind.run();
        putWithRetries(topic, "a", "other");

        try (RecordingSubscriber subscriber = topic.follow(lost, Scope.entries())) {
            subscriber.await(
                    "the new history", () -> "other".equals(subscriber.texts().get("a")));
            assertThat(subscriber.resets()).hasSize(1);
        }
        assertThat(topic.history(lost, 10)).isInstanceOf(History.Gone.class);
    }

    @Test
    @Needs(REWIND)
    @DisplayName("F23: changes made after a rewind are not mistaken for duplicates")
    void rewoundHistoryIsNotMistakenForDuplicates(StoreUnderTest store, TopicUnderTest topic) {
        topic.put("a", "common");
        Runnable rewind = store.fixture().remember();
        try (RecordingSubscriber subscriber = topic.followEntries()) {
            subscriber.awaitAt(topic.put("a", "lost"));

            rewind.run();
            putWithRetries(topic, "a", "other");

            subscriber.await(
                    "the new history", () -> "other".equals(subscriber.texts().get("a")));
            assertThat(subscriber.resets()).isNotEmpty();
        }
    }

    @Test
    @Needs(LOSE_STATE)
    @DisplayName("F6: losing only the entries starts a new epoch, and subscribers converge")
    void lostStateIsDetected(StoreUnderTest store, TopicUnderTest topic) {
        Version lost = topic.put("a", "lost");
        try (RecordingSubscriber subscriber = topic.followEntries()) {
            subscriber.awaitAt(lost);
            store.fixture().loseState(topic.name());

            assertConverges(topic, subscriber, lost);
        }
    }

    @Test
    @Needs(LOSE_LOG)
    @DisplayName("F6: losing only the log starts a new epoch, and subscribers converge")
    void lostLogIsDetected(StoreUnderTest store, TopicUnderTest topic) {
        Version before = topic.put("a", "kept");
        try (RecordingSubscriber subscriber = topic.followEntries()) {
            subscriber.awaitAt(before);
            store.fixture().loseLog(topic.name());

            assertConverges(topic, subscriber, before);
            assertThat(topic.text("a")).isEqualTo("kept");
        }
    }

    @Test
    @Needs(LOSE_TOPIC)
    @DisplayName("F5: losing the whole topic starts a new epoch, and subscribers converge")
    void lostTopicIsDetected(StoreUnderTest store, TopicUnderTest topic) {
        for (int i = 0; i < 10; i++) {
            topic.put("a", "" + i);
        }
        Version lost = topic.head();
        try (RecordingSubscriber subscriber = topic.followEntries()) {
            subscriber.awaitAt(lost);
            store.fixture().loseTopic(topic.name());

            assertConverges(topic, subscriber, lost);
            assertThat(subscriber.resets()).isNotEmpty();
        }
    }

    private static void assertConverges(TopicUnderTest topic, RecordingSubscriber subscriber, Version before) {
        Version written = putWithRetries(topic, "b", "written");

        assertThat(written.isNewerThan(before))
                .as("%s after %s", written, before)
                .isTrue();
        subscriber.await(
                "the new entry", () -> "written".equals(subscriber.texts().get("b")));
        subscriber.awaitState(FeedState.CURRENT).assertMatches(topic);
    }

    @Test
    @Needs(LOSE_TOPIC)
    @DisplayName("S28: a retry after the loss of the topic is not applied as a new commit")
    void retryAfterLossIsNotApplied(StoreUnderTest store, TopicUnderTest topic) {
        topic.put("a", "1");
        Commit commit = topic.request(List.of(), Mutation.add("counter", 1));
        topic.committed(commit);

        store.fixture().loseTopic(topic.name());

        assertThat(topic.send(commit)).isInstanceOf(CommitResult.TooOld.class);
        assertThat(topic.entry("counter")).isNull();
    }

    @Test
    @Needs(RESTART)
    @DisplayName("F22: a restart with intact data loses nothing and causes no reset")
    void restartWithDataCausesNoReset(StoreUnderTest store, TopicUnderTest topic) {
        Commit before = topic.request(List.of(), Mutation.add("counter", 1));
        CommitResult.Committed committed = topic.committed(before);
        try (RecordingSubscriber subscriber = topic.followEntries()) {
            subscriber.awaitAt(committed.head());

            store.fixture().restart();
            Version after = putWithRetries(topic, "a", "after");

            subscriber.awaitAt(after).awaitState(FeedState.CURRENT).assertMatches(topic);
            assertThat(subscriber.resets()).isEmpty();
        }
        CommitResult again = StoreUnderTest.commitWithRetries(topic.client(), before);
        assertThat(((CommitResult.Committed) again).outcomes()).isEqualTo(committed.outcomes());
        assertThat(topic.text("counter")).isEqualTo("1");
    }

    /** Puts a value with retries. Reads the head first, because the last known version may belong to a lost history. */
    private static Version putWithRetries(TopicUnderTest topic, String key, String text) {
        Commit commit = Commit.of(
                topic.name(), topic.request(List.of()).request(), topic.head(), List.of(), List.of(putText(key, text)));
        CommitResult result = StoreUnderTest.commitWithRetries(topic.client(), commit);
        assertThat(result).isInstanceOf(CommitResult.Committed.class);
        return result.head();
    }
}
