package io.distsync.backend;

import static io.distsync.backend.TopicUnderTest.leased;
import static io.distsync.backend.TopicUnderTest.payload;
import static io.distsync.backend.TopicUnderTest.put;
import static io.distsync.backend.TopicUnderTest.putText;
import static io.distsync.testsupport.prerequisite.Prerequisite.ADMIN;
import static io.distsync.testsupport.prerequisite.Prerequisite.RESTART;
import static io.distsync.testsupport.prerequisite.Prerequisite.SECOND_CLIENT;
import static io.distsync.testsupport.prerequisite.Prerequisite.TIME;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.CommitResult.FailedCheck;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** How topics continue after {@link StoreAdmin#load} and {@link StoreAdmin#raiseEpoch}. */
@Needs(ADMIN)
abstract class LoadedTopicCases {

    private static final Version TOKEN = new Version(100, 7, -1);

    @Test
    @DisplayName("B81: checks see the loaded versions and fences, and mutations continue the loaded values")
    void commitsContinueTheTopic(TopicUnderTest topic, AdminUnderTest admin) {
        SourceTopic source = loaded(topic, admin, 0);
        Entry entry = source.entries().get(0);
        Version version = entry.version();
        Check otherLink = Check.versionIs("a", new Version(version.epoch(), version.revision(), version.link() ^ 1));
        Check stale = Check.fence("lock", new Version(100, 6, 1));

        assertThat(topic.conflict(List.of(otherLink, stale), put("a")).failed())
                .containsExactly(new FailedCheck(otherLink, entry, null), new FailedCheck(stale, null, TOKEN));
        topic.committed(List.of(Check.versionIs("a", version)), put("a"));
        topic.committed(
                List.of(Check.absent("gone"), Check.exists("b"), Check.fence("lock", TOKEN)),
                Mutation.add("counter", 2),
                Mutation.delete("b"),
                Mutation.putSequential("queue", payload("1"), LeaseRule.none()),
                leased("c", "1", "id", Duration.ofHours(1)));

        assertThat(topic.text("counter")).isEqualTo("42");
        assertThat(topic.keepAlive(topic.lease("c", "id"))).isEmpty();
        assertThat(topic.read(Selection.last("", 10)).entries())
                .extracting(Entry::key)
                .containsExactly("queue%019d".formatted(source.head().revision() + 4), "counter", "c", "a");
    }

    @Test
    @DisplayName("B81: the next change continues the revisions and links in a higher epoch")
    void nextChangeOpensAnEpoch(StoreUnderTest store, AdminUnderTest admin) {
        for (long epoch : new long[] {1_000, epochAhead(store)}) {
            TopicUnderTest topic = store.topic("epoch" + epoch);
            SourceTopic source = new SourceTopic(topic).raiseEpoch(epoch).apply(put("a"));
            admin.loadAll(List.of(source.whole()));
            Version head = topic.head();

            Version next = topic.committed(List.of(Check.versionIs("a", head)), put("a"))
                    .head();

            assertThat(head).isEqualTo(source.head());
            assertThat(next.epoch()).isGreaterThan(epoch);
            assertThat(next.revision()).isEqualTo(head.revision() + 1);
            assertThat(topic.log(head)).extracting(Change::previousLink).containsExactly(head.link());
        }
    }

    @Test
    @DisplayName("B81: history accepts every loaded position, and no position of another history")
    void historyAcceptsLoadedPositions(TopicUnderTest topic, AdminUnderTest admin) {
        SourceTopic source = loaded(topic, admin, 1);
        List<Change> log = source.log(1, source.commitCount());

        for (int i = 0; i < log.size(); i++) {
            Version position = log.get(i).version();
            Version foreign = new Version(position.epoch(), position.revision(), position.link() ^ 1);

            assertThat(topic.log(position)).isEqualTo(log.subList(i + 1, log.size()));
            assertThat(topic.history(foreign, 10)).isEqualTo(new History.Gone(source.before(1), source.head()));
        }
        assertThat(topic.history(source.before(1), 1)).isEqualTo(new History.Changes(source.log(1, 2), source.head()));
        assertThat(topic.history(Version.ABSENT, 10)).isInstanceOf(History.Gone.class);
    }

    @Test
    @DisplayName("B81: a subscription resumes from a saved position, or starts with a snapshot")
    void subscriptionsResume(TopicUnderTest topic, AdminUnderTest admin) {
        SourceTopic source = loaded(topic, admin, 0);
        RecordingSubscriber resumed = topic.follow(source.before(1), Scope.log());
        RecordingSubscriber fromStart = topic.follow(Version.ABSENT, Scope.log());
        RecordingSubscriber replica = topic.followEntries();
        List.of(resumed, fromStart, replica).forEach(subscriber -> subscriber.awaitAt(source.head()));

        Version next = topic.put("a", "later");

        assertThat(resumed.awaitAt(next).changes()).isEqualTo(topic.log(source.before(1)));
        assertThat(fromStart.awaitAt(next).changes()).isEqualTo(topic.log(Version.ABSENT));
        replica.awaitAt(next).assertMatches(topic);
        assertThat(List.of(resumed, fromStart, replica))
                .allSatisfy(subscriber -> assertThat(subscriber.resets()).isEmpty());
    }

    @Test
    @DisplayName("B81: the head of a topic that was loaded without a log is a valid position")
    void topicWithoutALogContinues(TopicUnderTest topic, AdminUnderTest admin) {
        SourceTopic source = loaded(topic, admin, 3);
        RecordingSubscriber resumed = topic.follow(source.head(), Scope.log()).awaitState(FeedState.CURRENT);

        Version next = topic.put("a", "later");

        assertThat(resumed.awaitAt(next).changes()).hasSize(1).isEqualTo(topic.log(source.head()));
        assertThat(resumed.resets()).isEmpty();
        assertThat(topic.oldest()).isEqualTo(source.head());
    }

    @Test
    @DisplayName("B81: the store does not remember the request ids of the loaded log")
    void loadedRequestsAreNotRemembered(TopicUnderTest topic, AdminUnderTest admin) {
        SourceTopic source = loaded(topic, admin, 0);
        RequestId logged = new RequestId(SourceTopic.SENDER, 3);
        List<Mutation> addition = List.of(Mutation.add("counter", 40));

        Commit fresh = Commit.of(topic.name(), logged, source.head(), List.of(), addition);
        Version applied = topic.committed(fresh).head();

        assertThat(topic.committed(fresh).head()).isEqualTo(applied);
        assertThat(topic.text("counter")).isEqualTo("80");
    }

    @Test
    @Needs(SECOND_CLIENT)
    @DisplayName("B82: later changes of written, loaded and new topics have the raised epoch on every client")
    void raisedEpochAppliesToEveryTopic(StoreUnderTest store, AdminUnderTest admin) {
        SyncBackend other = store.open();
        TopicUnderTest updated = store.topic("updated").through(other);
        TopicUnderTest counted = store.topic("counted").through(other);
        TopicUnderTest restored = store.topic("restored").through(other);
        Version before = updated.put("a", "1");
        counted.apply(Mutation.add("n", 1));
        loaded(restored, admin, 0);
        RecordingSubscriber subscriber = updated.followEntries().awaitAt(before);
        long minimum = epochAhead(store);

        admin.raiseEpoch(minimum);
        admin.raiseEpoch(1);

        assertThat(admin.epochFloor()).isGreaterThanOrEqualTo(minimum);
        assertThat(updated.head()).isEqualTo(before);
        Version after = updated.committed(List.of(Check.versionIs("a", before)), put("a"))
                .head();
        Version created = store.topic("new").through(other).put("a", "1");
        assertThat(List.of(after, created, counted.apply(Mutation.add("n", 1)), restored.put("a", "1")))
                .allSatisfy(version -> assertThat(version.epoch()).isGreaterThanOrEqualTo(minimum));
        assertThat(after.revision()).isEqualTo(before.revision() + 1);
        assertThat(subscriber.awaitAt(after).resets()).isEmpty();
    }

    @Test
    @Needs(TIME)
    @DisplayName("B82: an expiry has the raised epoch")
    void raisedEpochAppliesToExpiries(StoreUnderTest store, TopicUnderTest topic, AdminUnderTest admin) {
        Duration ttl = Duration.ofSeconds(10);
        Version granted = topic.put("a", "1", "id", ttl);
        long minimum = epochAhead(store);

        admin.raiseEpoch(minimum);
        store.advancePast(ttl);

        assertThat(topic.entry("a")).isNull();
        assertThat(topic.log(granted))
                .singleElement()
                .satisfies(expiry -> assertThat(expiry.version().epoch()).isGreaterThanOrEqualTo(minimum));
    }

    @Test
    @Needs(RESTART)
    @DisplayName("B82: the raised epoch survives a restart of the store")
    void raisedEpochSurvivesARestart(StoreUnderTest store, TopicUnderTest topic, AdminUnderTest admin) {
        topic.put("a", "1");
        long minimum = epochAhead(store);
        admin.raiseEpoch(minimum);

        store.fixture().restart();

        assertThat(topic.put("a", "2").epoch()).isGreaterThanOrEqualTo(minimum);
        assertThat(store.topic("new").put("a", "1").epoch()).isGreaterThanOrEqualTo(minimum);
    }

    @Test
    @Needs(TIME)
    @DisplayName("B82: the epoch floor covers the epochs of dropped topics")
    void epochFloorCoversDroppedTopics(StoreUnderTest store, TopicUnderTest topic, AdminUnderTest admin) {
        admin.raiseEpoch(epochAhead(store));
        Duration idle = Duration.ofMinutes(10);
        store.advance(Duration.ofSeconds(1));
        Version token = topic.withOptions(TopicOptions.defaults().withIdleMillis(idle.toMillis()))
                .put("a", "1");

        store.advancePastIdle(idle);

        assertThat(admin.find(topic)).isEmpty();
        assertThat(admin.epochFloor()).isGreaterThanOrEqualTo(token.epoch());
    }

    /** Returns an epoch that the store has not reached. It is only slightly ahead, because other cases share the store. */
    private static long epochAhead(StoreUnderTest store) {
        return store.topic("probe").put("a", "1").epoch() + 5;
    }

    /** Loads three commits in two epochs, with the log from a commit onwards. The topic then knows its head. */
    private static SourceTopic loaded(TopicUnderTest topic, AdminUnderTest admin, int logStart) {
        SourceTopic source = new SourceTopic(topic)
                .apply(putText("a", "1"), put("gone"))
                .apply(put("b"), put("c"), Mutation.delete("gone"))
                .raiseEpoch(2_000)
                .apply(Mutation.add("counter", 40))
                .fence("lock", TOKEN);
        admin.loadAll(List.of(source.last(0, logStart)));
        assertThat(topic.head()).isEqualTo(source.head());
        return source;
    }
}
