package io.distsync.backend;

import static io.distsync.testsupport.prerequisite.Prerequisite.CONNECTION;
import static io.distsync.testsupport.prerequisite.Prerequisite.SECOND_CLIENT;
import static io.distsync.testsupport.prerequisite.Prerequisite.SILENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.error.SyncException;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Version;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

abstract class ConnectionCases {

    @Test
    @Needs({CONNECTION, SECOND_CLIENT})
    @DisplayName("F2: after a reconnect, every missed change arrives in order without a reset")
    void missedChangesArriveAfterReconnect(StoreUnderTest store, TopicUnderTest topic) {
        TopicUnderTest viaSecondClient = topic.through(store.open());
        try (RecordingSubscriber subscriber = topic.followEntries()) {
            subscriber.awaitAt(topic.put("a", "before"));
            store.cut(topic.client());
            subscriber.awaitState(FeedState.STALE);
            for (int i = 0; i < 300; i++) {
                viaSecondClient.put("k" + i % 10, "" + i);
            }
            store.heal(topic.client());

            subscriber
                    .awaitAt(viaSecondClient.head())
                    .awaitState(FeedState.CURRENT)
                    .assertMatches(viaSecondClient);
            assertThat(subscriber.resets()).isEmpty();
            assertThat(subscriber.changes().size()).isGreaterThanOrEqualTo(300);
        }
    }

    @Test
    @Needs({CONNECTION, SECOND_CLIENT})
    @DisplayName("F3: a subscriber receives one reset if the log was trimmed while it was disconnected")
    void reconnectPastTheTrimIsOneReset(StoreUnderTest store, TopicUnderTest topic) {
        TopicUnderTest configured = topic.withMinimalRetention();
        TopicUnderTest viaSecondClient = configured.through(store.open());
        try (RecordingSubscriber subscriber = configured.followEntries()) {
            Version seen = configured.put("a", "before");
            subscriber.awaitAt(seen).awaitState(FeedState.CURRENT); // no read is in flight
            store.cut(configured.client());
            subscriber.awaitState(FeedState.STALE);
            Version head = viaSecondClient.fillPastRetention();
            store.heal(configured.client());

            subscriber.awaitAt(head).awaitState(FeedState.CURRENT).assertMatches(viaSecondClient);
            if (subscriber.resets().isEmpty() && store.fixture().broadcastOutlastsTheLog()) {
                assertThat(subscriber.changes().stream()
                                .filter(change -> change.version().isNewerThan(seen)))
                        .as("changes delivered by the broadcast")
                        .hasSize((int) (head.revision() - seen.revision()));
                return;
            }
            assertThat(subscriber.resets()).hasSize(1);
            assertThat(subscriber.resets().get(0).from()).isEqualTo(seen);
        }
    }

    @Test
    @Needs({SILENCE, SECOND_CLIENT})
    @DisplayName("F13: a half-open connection is detected, and the missed changes arrive")
    void halfOpenConnectionIsDetected(StoreUnderTest store, TopicUnderTest topic) {
        TopicUnderTest viaSecondClient = topic.through(store.open());
        try (RecordingSubscriber subscriber = topic.followEntries()) {
            subscriber.awaitState(FeedState.CURRENT);
            store.silence(topic.client());
            viaSecondClient.put("a", "missed");
            subscriber.awaitState(FeedState.STALE);
            store.heal(topic.client());

            subscriber
                    .awaitAt(viaSecondClient.head())
                    .awaitState(FeedState.CURRENT)
                    .assertMatches(viaSecondClient);
        }
    }

    @Test
    @Needs({CONNECTION, SECOND_CLIENT})
    @DisplayName("F17: an outage moves the feed from CURRENT through STALE and RESYNCING back to CURRENT")
    void feedStateReflectsTheConnection(StoreUnderTest store, TopicUnderTest topic) {
        topic.put("a", "1");
        TopicUnderTest viaSecondClient = topic.through(store.open());
        try (RecordingSubscriber subscriber = topic.followEntries()) {
            subscriber.awaitState(FeedState.CURRENT);
            int before = subscriber.states().size();
            store.cut(topic.client());
            subscriber.awaitState(FeedState.STALE);
            viaSecondClient.put("a", "2");
            store.heal(topic.client());
            subscriber.awaitState(FeedState.CURRENT);

            List<FeedState> states = subscriber.states();
            // A read that is in flight can fail before the backend notices the outage.
            assertThat(states.subList(before - 1, states.size()))
                    .isIn(
                            List.of(FeedState.CURRENT, FeedState.STALE, FeedState.RESYNCING, FeedState.CURRENT),
                            List.of(
                                    FeedState.CURRENT,
                                    FeedState.RESYNCING,
                                    FeedState.STALE,
                                    FeedState.RESYNCING,
                                    FeedState.CURRENT));
        }
    }

    @Test
    @Needs({CONNECTION, SECOND_CLIENT})
    @DisplayName("F17: a subscription opened during an outage becomes current afterwards")
    void subscriptionOpenedDuringOutageBecomesCurrent(StoreUnderTest store, TopicUnderTest topic) {
        topic.put("a", "1");
        store.cut(topic.client());
        try (RecordingSubscriber subscriber = topic.followEntries()) {
            assertThat(subscriber.states()).doesNotContain(FeedState.CURRENT);
            store.heal(topic.client());

            subscriber.awaitState(FeedState.CURRENT).assertMatches(topic);
        }
    }

    @Test
    @Needs(CONNECTION)
    @DisplayName("B51: operations fail with a SyncException during an outage and succeed afterwards")
    void operationsFailDuringOutageAndRecover(StoreUnderTest store, TopicUnderTest topic) {
        topic.put("counter", "1");
        Commit commit = topic.request(List.of(), Mutation.add("counter", 1));

        store.cut(topic.client());
        assertThatThrownBy(() -> topic.send(commit)).isInstanceOf(SyncException.class);
        assertThatThrownBy(topic::head).isInstanceOf(SyncException.class);
        assertThatThrownBy(() -> topic.history(Version.ABSENT, 1)).isInstanceOf(SyncException.class);
        assertThatThrownBy(() -> topic.keepAlive(topic.lease("a", "id"))).isInstanceOf(SyncException.class);
        store.heal(topic.client());

        assertThat(StoreUnderTest.commitWithRetries(topic.client(), commit)).isInstanceOf(CommitResult.Committed.class);
        assertThat(topic.text("counter")).isEqualTo("2");
    }
}
