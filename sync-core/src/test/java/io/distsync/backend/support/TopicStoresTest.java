package io.distsync.backend.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class TopicStoresTest {

    private static final TopicOptions IDLE = TopicOptions.defaults().withIdleMillis(10);

    private final TopicStores topics = new TopicStores(Epochs.NONE, (topic, changes) -> {});
    private long sequence;

    @Test
    void droppedTopicReturnsInAHigherEpochEvenIfTheClockWentBack() {
        TopicStore first = topics.open("t", 1_000);
        Version before = put(first, Version.ABSENT, LeaseRule.none(), IDLE).head();

        topics.dropIfIdle(first, 9);
        assertThat(topics.find("t")).isSameAs(first);
        topics.dropIfIdle(first, 10);
        TopicStore second = topics.open("t", 500);

        assertThat(topics.holds(first)).isFalse();
        assertThat(topics.timed()).isEmpty();
        assertThat(second.head().epoch()).isEqualTo(1_001);
        assertThat(put(second, before, LeaseRule.none(), IDLE)).isInstanceOf(CommitResult.TooOld.class);
    }

    @Test
    void droppingAnUnusedTopicGivesLaterTopicsNoHorizon() {
        topics.dropIfUnused(topics.open("t", 1_000));
        assertThat(topics.all()).isEmpty();
        TopicStore store = topics.open("t", 1_000);

        assertThat(put(store, Version.ABSENT, LeaseRule.none(), IDLE)).isInstanceOf(CommitResult.Committed.class);
        topics.dropIfUnused(store);
        assertThat(topics.all()).containsExactly(store);
    }

    @Test
    void topicIsTimedWhileItHasALease() {
        TopicStore store = topics.open("t", 1_000);

        put(store, Version.ABSENT, LeaseRule.set("id", Duration.ofMillis(5)), TopicOptions.defaults());
        assertThat(topics.timed()).containsExactly(store);
        store.sweep(5, 1);
        topics.track(store);

        assertThat(topics.timed()).isEmpty();
    }

    @Test
    void openedEpochAppliesToStoredRestoredAndNewTopics() {
        TopicStore stored = topics.open("t", 1_000);
        Version head = put(stored, Version.ABSENT, LeaseRule.none(), IDLE).head();

        assertThat(topics.openEpoch(500)).isEqualTo(1_001);
        TopicStores copy = new TopicStores(topics.epochs(), (topic, changes) -> {});
        TopicStore restored = copy.restore(stored.image());

        assertThat(copy.timed()).containsExactly(restored);
        for (TopicStore store : List.of(stored, restored, topics.open("new", 500))) {
            assertThat(put(store, head, LeaseRule.none(), IDLE).head().epoch()).isEqualTo(1_001);
        }
    }

    @Test
    void openedEpochExceedsEveryKnownEpochAndFollowsTheClock() {
        assertThat(new Epochs(7, 3).open(5, 0)).isEqualTo(new Epochs(8, 3));
        assertThat(new Epochs(3, 7).open(5, 0)).isEqualTo(new Epochs(8, 7));
        assertThat(new Epochs(3, 7).open(5, 100)).isEqualTo(new Epochs(100, 7));
    }

    private CommitResult put(TopicStore store, Version known, LeaseRule lease, TopicOptions options) {
        List<Mutation> put = List.of(Mutation.put("a", Payload.ofInteger(1), lease));
        RequestId request = new RequestId(1, ++sequence);
        CommitResult result =
                store.commit(new Commit(store.topic(), request, known, List.of(), put, Selection.none(), options), 0);
        topics.track(store);
        return result;
    }
}
