package io.distsync.backend;

import static io.distsync.backend.TopicUnderTest.leased;
import static io.distsync.backend.TopicUnderTest.put;
import static io.distsync.backend.TopicUnderTest.putText;
import static io.distsync.testsupport.prerequisite.Prerequisite.TIME;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.History.Changes;
import io.distsync.backend.History.Gone;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

abstract class HistoryCases {

    private static final Duration IDLE = Duration.ofMinutes(10);

    @Test
    @DisplayName("B35: history returns the changes after a position, oldest first")
    void historyReturnsLaterChanges(TopicUnderTest topic) {
        Version first = topic.put("a", "1");
        Version second = topic.put("b", "1");
        Version third = topic.put("a", "2");

        assertThat(versions(topic.log(Version.ABSENT))).containsExactly(first, second, third);
        assertThat(versions(topic.log(first))).containsExactly(second, third);
        assertThat(topic.history(third, 10)).isEqualTo(new Changes(List.of(), third));
    }

    @Test
    @DisplayName("B36: history returns Gone for a position ahead of the log or with another link or epoch")
    void foreignPositionsAreGone(TopicUnderTest topic) {
        Version first = topic.put("a", "1");
        Version head = topic.put("a", "2");

        for (Version foreign : List.of(
                new Version(head.epoch(), head.revision() + 1, head.link()),
                new Version(head.epoch(), head.revision(), head.link() + 1),
                new Version(head.epoch(), first.revision(), head.link()),
                new Version(head.epoch() + 1, 1, first.link()),
                new Version(head.epoch() - 1, first.revision(), first.link()))) {
            History history = topic.history(foreign, 10);
            assertThat(history).as("after %s", foreign).isInstanceOf(Gone.class);
            assertThat(((Gone) history).head()).isEqualTo(head);
        }
    }

    @Test
    @DisplayName("B36: a position at the trim boundary must match in link and epoch, not only in revision")
    void trimBoundaryIsIdentifiedByItsFullVersion(TopicUnderTest topic) {
        TopicUnderTest configured = topic.withMinimalRetention();
        configured.fillPastRetention();
        Version oldest = configured.oldest();

        assertThat(configured.history(oldest, 1)).isInstanceOf(Changes.class);
        for (Version foreign : List.of(
                new Version(oldest.epoch(), oldest.revision(), oldest.link() + 1),
                new Version(oldest.epoch() + 1, oldest.revision(), oldest.link()))) {
            assertThat(configured.history(foreign, 1)).as("after %s", foreign).isInstanceOf(Gone.class);
        }
    }

    @Test
    @DisplayName("B36: history returns Gone for a position in a topic that was never written")
    void positionInAnUnwrittenTopicIsGone(TopicUnderTest topic) {
        assertThat(topic.history(new Version(1, 1, 1), 10)).isInstanceOf(Gone.class);
    }

    @Test
    @DisplayName("B37: a page holds complete commits and exceeds the limit only for a single larger commit")
    void pagesHoldWholeCommits(TopicUnderTest topic) {
        topic.apply(put("a"), put("b"));
        topic.apply(put("a"), put("b"), put("c"));
        topic.put("d", "1");

        assertThat(pageSizes(topic, 1)).containsExactly(2, 3, 1);
        assertThat(pageSizes(topic, 3)).containsExactly(2, 3, 1);
        assertThat(pageSizes(topic, 4)).containsExactly(2, 4);
        assertThat(pageSizes(topic, 5)).containsExactly(5, 1);
        assertThat(pageSizes(topic, 100)).containsExactly(6);
    }

    private static List<Integer> pageSizes(TopicUnderTest topic, int limit) {
        List<Integer> sizes = new ArrayList<>();
        Version position = Version.ABSENT;
        while (true) {
            List<Change> changes = ((Changes) topic.history(position, limit)).changes();
            if (changes.isEmpty()) {
                return sizes;
            }
            sizes.add(changes.size());
            assertThat(changes.get(0).index()).isZero();
            assertThat(changes.get(changes.size() - 1).endsCommit()).isTrue();
            position = changes.get(changes.size() - 1).version();
        }
    }

    @Test
    @DisplayName("B38: history accepts a position inside a commit")
    void positionInsideACommitIsAccepted(TopicUnderTest topic) {
        Committed committed = topic.committed(List.of(), put("a"), put("b"), put("c"));
        Version inside = topic.log(Version.ABSENT).get(0).version();

        History history = topic.history(inside, 10);

        assertThat(history).isInstanceOf(Changes.class);
        assertThat(((Changes) history).changes()).contains(committed.outcome(1), committed.outcome(2));
    }

    @Test
    @DisplayName("B39: retention by count keeps at least the configured number of changes and trims old changes")
    void retentionByCountKeepsTheLatestChanges(TopicUnderTest topic) {
        TopicUnderTest configured = topic.withMinimalRetention();
        Version early = configured.put("a", "1");
        Version head = configured.fillPastRetention();

        assertThat(configured.history(early, 1)).isInstanceOf(Gone.class);
        List<Change> log = configured.log(configured.oldest());
        assertThat(log).hasSizeGreaterThanOrEqualTo(Limits.MAX_MUTATIONS);
        assertThat(log.get(log.size() - 1).version()).isEqualTo(head);
        for (int i = 0; i < 300; i++) {
            configured.put("b", "" + i);
        }
        assertThat(configured.log(configured.oldest())).hasSizeGreaterThanOrEqualTo(Limits.MAX_MUTATIONS);
    }

    @Test
    @DisplayName("B40: trimming stops at a commit boundary")
    void trimmingEndsOnACommit(TopicUnderTest topic) {
        TopicUnderTest configured = topic.withMinimalRetention();
        Mutation[] seven = {put("a"), put("b"), put("c"), put("d"), put("e"), put("f"), put("g")};
        for (int i = 0; i < 200; i++) {
            configured.apply(seven);

            Version oldest = configured.oldest();
            assertThat(oldest.revision() % seven.length)
                    .as("oldest is %s", oldest)
                    .isZero();
        }
        assertThat(configured.oldest()).isNotEqualTo(Version.ABSENT);
    }

    @Test
    @DisplayName("B40: a commit as large as the retention is retained completely")
    void largestCommitIsKeptWhole(TopicUnderTest topic) {
        TopicUnderTest configured = topic.withMinimalRetention();
        configured.fill(1_000);
        Mutation[] largest = new Mutation[Limits.MAX_MUTATIONS];
        for (int i = 0; i < largest.length; i++) {
            largest[i] = put("k" + i);
        }
        Version before = configured.head();
        configured.apply(largest);

        assertThat(configured.log(before)).hasSize(Limits.MAX_MUTATIONS);
    }

    @Test
    @DisplayName("B41: unlimited retention keeps every change")
    void unlimitedRetentionKeepsEveryChange(TopicUnderTest topic) {
        TopicUnderTest configured = topic.withOptions(TopicOptions.defaults().withRetention(Retention.everything()));

        configured.fill(5_000);

        assertThat(configured.log(Version.ABSENT)).hasSize(5_000);
    }

    @Test
    @Needs(TIME)
    @DisplayName("B42: retention by age keeps younger changes and trims older changes")
    void retentionByAgeKeepsYoungerChanges(StoreUnderTest store, TopicUnderTest topic) {
        Duration age = Duration.ofMinutes(10);
        TopicUnderTest configured = topic.withOptions(TopicOptions.defaults().withRetention(Retention.age(age)));
        Version old = configured.put("a", "old");
        configured.fill(1_000);
        store.advance(age.minusSeconds(1));
        configured.fill(100);
        assertThat(configured.oldest())
                .as("before any change has reached the retention age")
                .isEqualTo(Version.ABSENT);

        store.advance(Duration.ofSeconds(2));
        for (int i = 0; i < 20; i++) {
            configured.fill(100);
            store.advance(store.fixture().sweep());
        }

        assertThat(configured.history(old, 1)).isInstanceOf(Gone.class);
        assertThat(configured.log(configured.oldest())).hasSizeGreaterThanOrEqualTo(2_000);
    }

    @Test
    @DisplayName("B43: a keys-only log omits payloads, but the entries keep them")
    void keysCanBeLoggedWithoutPayloads(TopicUnderTest topic) {
        TopicUnderTest keys = topic.withOptions(TopicOptions.defaults().withLogPayloads(false));

        try (RecordingSubscriber subscriber = keys.follow(Version.ABSENT, Scope.log())) {
            keys.apply(putText("a", "1"), Mutation.add("counter", 2));
            Version head = keys.delete("a");
            subscriber.awaitAt(head);

            assertThat(keys.log(Version.ABSENT)).hasSize(3).allMatch(change -> change.payload() == null);
            assertThat(subscriber.changes()).isEqualTo(keys.log(Version.ABSENT));
            assertThat(keys.text("counter")).isEqualTo("2");
            assertThat(keys.log(Version.ABSENT)).extracting(Change::isTombstone).containsExactly(false, false, true);
        }
    }

    @Test
    @Needs(TIME)
    @DisplayName("B44: an idle topic is dropped and gets newer versions when it is written again")
    void idleTopicReturnsWithNewerVersions(StoreUnderTest store, TopicUnderTest topic) {
        TopicUnderTest idle = topic.withOptions(TopicOptions.defaults().withIdleMillis(IDLE.toMillis()));
        Version before = idle.apply(put("a"), put("b"));

        store.advancePastIdle(IDLE);

        assertThat(idle.entries()).isEmpty();
        // The first reply may be TooOld. It carries the head that the next commit needs.
        assertThat(idle.commit(List.of(Check.versionIs("a", before)), put("a"))).isNotInstanceOf(Committed.class);
        idle.conflict(List.of(Check.versionIs("a", before)), put("a"));
        Committed recreated = idle.committed(List.of(Check.absent("a")), putText("a", "back"));
        assertThat(recreated.head().isNewerThan(before)).isTrue();
        assertThat(idle.history(before, 10)).isInstanceOf(Gone.class);
        assertThat(idle.entries()).containsOnlyKeys("a");
    }

    @Test
    @Needs(TIME)
    @DisplayName("B44: a commit from before the topic was dropped is not applied again")
    void commitFromBeforeTheDropIsNotRepeated(StoreUnderTest store, TopicUnderTest topic) {
        TopicUnderTest idle = topic.withOptions(TopicOptions.defaults().withIdleMillis(IDLE.toMillis()));
        idle.put("a", "1");
        Commit commit = idle.request(List.of(), Mutation.add("counter", 1));
        idle.committed(commit);

        store.advancePastIdle(IDLE);

        assertThat(idle.send(commit)).isInstanceOf(CommitResult.TooOld.class);
        assertThat(idle.entry("counter")).isNull();
    }

    @Test
    @Needs(TIME)
    @DisplayName("B45: a topic with a subscriber, a fence, a lease or recent writes is not dropped")
    void topicInUseIsNotIdle(StoreUnderTest store) {
        TopicOptions options = TopicOptions.defaults().withIdleMillis(IDLE.toMillis());
        TopicUnderTest subscribed = store.topic("followed").withOptions(options);
        TopicUnderTest fenced = store.topic("fenced").withOptions(options);
        TopicUnderTest held = store.topic("leased").withOptions(options);
        TopicUnderTest written = store.topic("written").withOptions(options);
        subscribed.put("a", "1");
        fenced.committed(List.of(Check.fence("lock", new Version(1, 1, 1))), put("a"));
        held.apply(put("a"), leased("lease", "1", "id", IDLE.multipliedBy(10)));

        try (RecordingSubscriber subscriber = subscribed.followEntries()) {
            for (int i = 0; i < 4; i++) {
                written.put("a", "" + i);
                store.advance(IDLE.minusSeconds(10));
            }
            subscriber.awaitState(FeedState.CURRENT);
            assertThat(subscriber.resets()).isEmpty();
            assertThat(List.of(subscribed, fenced, held, written))
                    .allSatisfy(topic -> assertThat(topic.text("a")).isNotNull());
        }
    }

    private static List<Version> versions(List<Change> changes) {
        return changes.stream().map(Change::version).toList();
    }
}
