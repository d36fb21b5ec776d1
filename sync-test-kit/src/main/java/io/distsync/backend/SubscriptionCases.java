package io.distsync.backend;

import static io.distsync.backend.TopicUnderTest.put;
import static io.distsync.backend.TopicUnderTest.putText;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.RecordingSubscriber.Reset;
import io.distsync.backend.RecordingSubscriber.Snapshot;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Tests that a subscription starts and resumes without gaps. Every {@link RecordingSubscriber} also checks for gaps,
 * duplicates, partial commits and overlapping callbacks.
 */
abstract class SubscriptionCases {

    @Test
    @DisplayName("F1: subscribing during continuous writes leaves no gap between snapshot and log")
    void subscribingDuringWritesLeavesNoGap(TopicUnderTest topic) {
        TopicUnderTest configured =
                topic.withOptions(TopicOptions.defaults().withRetention(TopicOptions.Retention.everything()));
        List<RecordingSubscriber> subscribers = new ArrayList<>();
        try (Workers writer = Workers.repeat(i -> writeMixedCommit(configured, i))) {
            for (int i = 0; i < 40; i++) {
                subscribers.add(configured.followEntries());
                subscribers.add(configured.follow(Version.ABSENT, Scope.keys(Set.of("k1", "k2", "never"))));
                subscribers.add(configured.follow(configured.head(), Scope.log()));
                subscribers.add(configured.follow(configured.head(), Scope.entries()));
                subscribers.get(subscribers.size() - 2).awaitAt(configured.head());
            }
            writer.stop();
        }
        configured.apply(put("k1"), put("k2"));

        for (RecordingSubscriber subscriber : subscribers) {
            subscriber.awaitAt(configured.head());
            assertThat(subscriber.resets()).isEmpty();
        }
        for (int i = 0; i < subscribers.size(); i += 4) {
            subscribers.get(i).assertMatches(configured);
            assertThat(subscribers.get(i + 1).texts()).containsOnlyKeys("k1", "k2");
        }
    }

    private static void writeMixedCommit(TopicUnderTest topic, int i) {
        switch (i % 4) {
            case 0 -> topic.apply(putText("k1", "" + i), putText("k2", "" + i));
            case 1 -> topic.apply(Mutation.add("counter", 1));
            case 2 -> topic.apply(Mutation.delete("k1"), putText("k" + i % 50, "" + i));
            default -> topic.apply(putText("k" + i % 70, "" + i));
        }
    }

    @Test
    @DisplayName("F2: resuming from a position delivers exactly the missed changes, in order")
    void resumingDeliversTheMissedChanges(TopicUnderTest topic) {
        topic.put("a", "1");
        for (Scope scope : List.of(Scope.entries(), Scope.log())) {
            Version position = topic.head();
            topic.apply(put("a"), put("b"));
            Version last = topic.delete("a");

            try (RecordingSubscriber subscriber = topic.follow(position, scope)) {
                subscriber.awaitAt(last);
                assertThat(subscriber.changes()).isEqualTo(topic.log(position));
                assertThat(subscriber.snapshots()).isEmpty();
                assertThat(subscriber.resets()).isEmpty();
                subscriber.awaitAt(topic.put("c", "1"));
            }
        }
    }

    @Test
    @DisplayName("F2: a key subscription also resumes from a position")
    void keySubscriptionResumesFromAPosition(TopicUnderTest topic) {
        Version position = topic.apply(put("a"), put("b"));
        topic.apply(put("b"), put("c"));
        Version last = topic.put("a", "missed");

        try (RecordingSubscriber subscriber = topic.follow(position, Scope.keys(Set.of("a")))) {
            subscriber.await(
                    "the missed change",
                    () -> "missed".equals(subscriber.texts().get("a")));
            subscriber.awaitAt(topic.put("a", "later"));
            assertThat(subscriber.changes()).extracting(Change::version).contains(last);
        }
    }

    @Test
    @DisplayName("F3: resuming from a trimmed position delivers one reset, a snapshot and every later change")
    void positionBeforeTheTrimIsReset(TopicUnderTest topic) {
        TopicUnderTest configured = topic.withMinimalRetention();
        Version position = configured.put("a", "1");
        Version head = configured.fillPastRetention();

        try (RecordingSubscriber subscriber = configured.follow(position, Scope.entries())) {
            subscriber.awaitAt(head).awaitAt(configured.put("a", "2")).assertMatches(configured);

            assertThat(subscriber.eventsWithoutStates().get(0)).isInstanceOf(Reset.class);
            assertThat(subscriber.eventsWithoutStates().get(1)).isInstanceOf(Snapshot.class);
            assertThat(subscriber.resets()).hasSize(1);
            assertThat(subscriber.resets().get(0).from()).isEqualTo(position);
            assertThat(subscriber.snapshots()).hasSize(1);
            assertThat(subscriber.changes()).hasSize(1);
        }
    }

    @Test
    @DisplayName("F3: a log subscription from a trimmed position delivers one reset and every later change")
    void logBeforeTheTrimIsReset(TopicUnderTest topic) {
        TopicUnderTest configured = topic.withMinimalRetention();
        Version position = configured.put("a", "1");
        configured.fillPastRetention();

        for (Version after : List.of(position, Version.ABSENT)) {
            try (RecordingSubscriber subscriber = configured.follow(after, Scope.log())) {
                subscriber.awaitAt(configured.put("a", "2"));

                assertThat(subscriber.eventsWithoutStates().get(0)).isInstanceOf(Reset.class);
                assertThat(subscriber.resets()).hasSize(1);
                Reset reset = subscriber.resets().get(0);
                assertThat(reset.from()).isEqualTo(after);
                assertThat(subscriber.changes()).isEqualTo(configured.log(reset.to()));
            }
        }
    }

    @Test
    @DisplayName("F3: a key subscription from a trimmed position delivers the current values")
    void keysBeforeTheTrimAreBroughtUpToDate(TopicUnderTest topic) {
        TopicUnderTest configured = topic.withMinimalRetention();
        Version position = configured.apply(put("a"), put("b"), put("c"));
        configured.apply(putText("a", "2"), Mutation.delete("b"));
        configured.fillPastRetention();

        try (RecordingSubscriber subscriber = configured.follow(position, Scope.keys(Set.of("a", "b")))) {
            subscriber.await(
                    "the new value", () -> "2".equals(subscriber.texts().get("a")));
            subscriber.awaitAt(configured.put("b", "back"));

            assertThat(subscriber.texts()).containsOnlyKeys("a", "b").containsEntry("b", "back");
            assertThat(subscriber.resets()).hasSize(1);
        }
    }

    @Test
    @DisplayName("F4: resuming at the trim boundary causes no reset, and resuming before it causes one reset")
    void trimBoundaryIsExact(TopicUnderTest topic) {
        TopicUnderTest configured = topic.withMinimalRetention();
        Version beforeOldest = trimOnce(configured);
        Version oldest = trimOnce(configured);
        List<Change> retained = configured.log(oldest);

        try (RecordingSubscriber atBoundary = configured.follow(oldest, Scope.entries());
                RecordingSubscriber beforeBoundary = configured.follow(beforeOldest, Scope.entries())) {
            atBoundary.awaitAt(configured.head());
            beforeBoundary.awaitAt(configured.head());

            assertThat(atBoundary.changes()).isEqualTo(retained);
            assertThat(atBoundary.resets()).isEmpty();
            assertThat(atBoundary.snapshots()).isEmpty();
            assertThat(beforeBoundary.resets()).hasSize(1);
        }
    }

    /** Writes until the store trims the log again, and returns the oldest readable position. */
    private static Version trimOnce(TopicUnderTest topic) {
        Version before = topic.oldest();
        while (topic.oldest().equals(before)) {
            topic.put("a", "after " + before);
        }
        return topic.oldest();
    }

    @Test
    @DisplayName("F4: resuming at a delete on the trim boundary causes no reset, and the key stays deleted")
    void trimAtATombstoneCausesNoReset(TopicUnderTest topic) {
        TopicUnderTest configured = topic.withMinimalRetention();
        Set<Version> tombstones = new HashSet<>();
        for (int i = 0; !tombstones.contains(configured.oldest()); i++) {
            configured.put("a", "1");
            tombstones.add(configured.delete("a"));
            if (i % 100 == 99) {
                configured.put("b", "1"); // shifts the pattern, so that trimming in blocks eventually ends at a delete
                configured.put("b", "2");
                tombstones.add(configured.delete("b"));
            }
        }
        Version tombstone = configured.oldest();

        try (RecordingSubscriber subscriber = configured.follow(tombstone, Scope.entries());
                RecordingSubscriber fresh = configured.followEntries()) {
            subscriber.awaitAt(configured.head());
            assertThat(subscriber.resets()).isEmpty();
            assertThat(subscriber.texts()).isEmpty();
            fresh.awaitAt(configured.head()).assertMatches(configured);
        }
    }

    @Test
    @DisplayName("F5: a position ahead of the log or from another history causes a reset")
    void foreignPositionIsReset(TopicUnderTest topic) {
        Version first = topic.put("a", "1");
        Version head = topic.put("a", "2");

        for (Version foreign : List.of(
                new Version(head.epoch(), head.revision() + 5, head.link()),
                new Version(head.epoch(), head.revision(), head.link() + 1),
                new Version(head.epoch(), first.revision(), first.link() + 1),
                new Version(head.epoch() - 1, head.revision() + 100, 5))) {
            try (RecordingSubscriber subscriber = topic.follow(foreign, Scope.entries())) {
                Version written = topic.put("a", "3");
                // A position ahead of the log would satisfy awaitAt before the reset.
                subscriber.await("a reset", () -> !subscriber.resets().isEmpty());
                subscriber.awaitAt(written).assertMatches(topic);
                assertThat(subscriber.resets()).as("after %s", foreign).hasSize(1);
                assertThat(subscriber.resets().get(0).from()).isEqualTo(foreign);
            }
        }
    }

    @Test
    @DisplayName("F17: a new subscription becomes current after its snapshot")
    void newSubscriptionBecomesCurrent(StoreUnderTest store, TopicUnderTest topic) {
        topic.put("a", "1");
        for (Scope scope : List.of(Scope.entries(), Scope.log(), Scope.keys(Set.of("a")))) {
            try (RecordingSubscriber subscriber = topic.follow(Version.ABSENT, scope);
                    RecordingSubscriber unwritten = store.topic("unwritten").follow(Version.ABSENT, scope)) {
                subscriber.awaitState(FeedState.CURRENT);
                unwritten.awaitState(FeedState.CURRENT);
            }
        }
    }

    @Test
    @DisplayName("B47: a subscription without a position starts with a snapshot of its scope")
    void snapshotComesFirst(TopicUnderTest topic) {
        Version head = topic.apply(put("a"), put("b"), put("c"));
        topic.delete("c");

        try (RecordingSubscriber entries = topic.followEntries();
                RecordingSubscriber keys = topic.follow(Version.ABSENT, Scope.keys(Set.of("b", "c")))) {
            entries.awaitState(FeedState.CURRENT);
            keys.awaitState(FeedState.CURRENT);

            assertThat(entries.eventsWithoutStates()).hasSize(1);
            assertThat(entries.texts()).containsOnlyKeys("a", "b");
            assertThat(keys.texts()).containsOnlyKeys("b");
            assertThat(entries.isAt(head)).isTrue();
        }
    }

    @Test
    @DisplayName("B47: a log subscription without a position starts at the first change and has no snapshot")
    void logSubscriptionStartsAtTheFirstChange(TopicUnderTest topic) {
        topic.apply(put("a"), put("b"));
        Version head = topic.delete("a");

        try (RecordingSubscriber subscriber = topic.follow(Version.ABSENT, Scope.log())) {
            subscriber.awaitAt(head);
            assertThat(subscriber.changes()).isEqualTo(topic.log(Version.ABSENT));
            subscriber.awaitAt(topic.put("c", "1"));
            assertThat(subscriber.snapshots()).isEmpty();
            assertThat(subscriber.resets()).isEmpty();
        }
    }

    @Test
    @DisplayName("B48: a large snapshot arrives in consecutive pages, even during writes")
    void largeSnapshotComesInPages(TopicUnderTest topic) {
        TopicUnderTest configured =
                topic.withOptions(TopicOptions.defaults().withRetention(TopicOptions.Retention.everything()));
        for (int from = 0; from < 2_500; from += 250) {
            List<Mutation> mutations = new ArrayList<>();
            for (int i = from; i < from + 250; i++) {
                mutations.add(put("k" + i));
            }
            configured.apply(mutations.toArray(Mutation[]::new));
        }

        try (Workers writer = Workers.repeat(i -> {
            String key = "k" + (i * 37 % 2_500);
            configured.apply(i % 2 == 0 ? Mutation.delete(key) : putText(key, "new"), Mutation.add("counter", 1));
        })) {
            RecordingSubscriber subscriber = configured.followEntries();
            subscriber.awaitState(FeedState.CURRENT);
            writer.stop();
            subscriber.awaitAt(configured.head()).assertMatches(configured);

            assertThat(subscriber.snapshots()).hasSizeGreaterThan(1);
            assertThat(subscriber.resets()).isEmpty();
        }
    }

    @Test
    @DisplayName("B49: a client can subscribe to a topic before its first write")
    void subscribingBeforeTheFirstWriteWorks(TopicUnderTest topic) {
        try (RecordingSubscriber entries = topic.followEntries();
                RecordingSubscriber log = topic.follow(Version.ABSENT, Scope.log());
                RecordingSubscriber keys = topic.follow(Version.ABSENT, Scope.keys(Set.of("a")))) {
            entries.awaitState(FeedState.CURRENT);
            keys.awaitState(FeedState.CURRENT);
            assertThat(entries.texts()).isEmpty();

            Version first = topic.put("a", "1");
            for (RecordingSubscriber subscriber : List.of(entries, log, keys)) {
                subscriber.awaitAt(first);
                assertThat(subscriber.changes()).hasSize(1);
                assertThat(subscriber.resets()).isEmpty();
            }
        }
    }
}
