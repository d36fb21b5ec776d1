package io.distsync.backend;

import static io.distsync.backend.TopicUnderTest.put;
import static io.distsync.testsupport.prerequisite.Prerequisite.SECOND_CLIENT;
import static io.distsync.testsupport.prerequisite.Prerequisite.TIME;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.RecordingSubscriber.Changes;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests the callbacks of a running subscription: their contents, listeners that throw, and closing. */
abstract class DeliveryCases {

    @Test
    @DisplayName("F7: a listener that always throws misses no change and does not affect other listeners")
    void throwingListenerIsIsolated(TopicUnderTest topic) {
        topic.put("a", "0");
        RecordingSubscriber.Reaction exception = event -> {
            throw new ListenerException();
        };
        RecordingSubscriber.Reaction error = event -> {
            throw new ListenerError();
        };

        try (RecordingSubscriber throwing = topic.follow(Version.ABSENT, Scope.entries(), exception);
                RecordingSubscriber failing = topic.follow(Version.ABSENT, Scope.entries(), error);
                RecordingSubscriber healthy = topic.followEntries()) {
            List.of(throwing, failing, healthy).forEach(subscriber -> subscriber.awaitAt(topic.head()));
            for (int i = 1; i <= 5; i++) {
                topic.put("a", "" + i);
            }
            for (RecordingSubscriber subscriber : List.of(throwing, failing, healthy)) {
                subscriber.awaitAt(topic.head()).assertMatches(topic);
                assertThat(subscriber.changes()).hasSize(5);
                assertThat(subscriber.resets()).isEmpty();
            }
        }
    }

    @Test
    @DisplayName("F7: a listener that throws once receives the next change")
    void listenerThatThrowsOnceReceivesLaterChanges(TopicUnderTest topic) {
        AtomicInteger calls = new AtomicInteger();
        try (RecordingSubscriber subscriber = topic.follow(Version.ABSENT, Scope.entries(), event -> {
            if (event instanceof Changes && calls.incrementAndGet() == 2) {
                throw new ListenerException();
            }
        })) {
            subscriber.awaitState(FeedState.CURRENT);
            for (int i = 1; i <= 5; i++) {
                topic.put("a", "" + i);
            }
            subscriber.awaitAt(topic.head()).assertMatches(topic);
            assertThat(subscriber.changes()).hasSize(5);
        }
    }

    @Test
    @DisplayName("F10: a subscription that is closed in its own callback delivers nothing more")
    void listenerCanCloseItsSubscription(TopicUnderTest topic) {
        AtomicReference<RecordingSubscriber> self = new AtomicReference<>();
        RecordingSubscriber subscriber = topic.follow(topic.head(), Scope.log(), event -> {
            if (event instanceof Changes) {
                Objects.requireNonNull(self.get()).close();
            }
        });
        self.set(subscriber);
        try (RecordingSubscriber other = topic.followEntries()) {
            topic.put("a", "1");
            subscriber.await("its only change", () -> !subscriber.changes().isEmpty());
            for (int i = 2; i <= 10; i++) {
                topic.put("a", "" + i);
            }
            other.awaitAt(topic.head());
        }

        assertThat(subscriber.changes()).hasSize(1);
    }

    @Test
    @DisplayName("F11: no callback starts or is still running after close() returns")
    void closedSubscriptionDeliversNothing(TopicUnderTest topic) {
        TopicUnderTest configured =
                topic.withOptions(TopicOptions.defaults().withRetention(TopicOptions.Retention.everything()));
        int rounds = 30;
        for (int i = 0; i < rounds; i++) {
            // The subscriber records a violation if a callback runs after close() returns.
            RecordingSubscriber subscriber = i % 2 == 0
                    ? configured.follow(Version.ABSENT, Scope.entries())
                    : configured.follow(configured.head(), Scope.log());
            subscriber.awaitState(FeedState.CURRENT); // a late snapshot could include all writes of the round
            try (Workers writer = Workers.start(1, worker -> {
                for (int write = 0; write < 50; write++) {
                    configured.put("a", "" + write);
                }
            })) {
                subscriber.await("a change", () -> !subscriber.changes().isEmpty());
                subscriber.close();
                subscriber.close();
                writer.join(); // in each round, so that no wait covers a backlog of writes
            }
        }
        assertThat(configured.head().revision()).isEqualTo(rounds * 50L);
    }

    @Test
    @DisplayName("F11: close() waits for a running callback")
    void closeWaitsForARunningCallback(TopicUnderTest topic) {
        CountDownLatch entered = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        // The subscriber records a violation if close() returns while its callback is running.
        RecordingSubscriber subscriber = topic.follow(topic.head(), Scope.log(), event -> {
            if (event instanceof Changes) {
                entered.countDown();
                awaitAtMost(release, Duration.ofMillis(500));
            }
        });

        try (Workers writer = Workers.start(1, worker -> topic.put("a", "1"))) {
            assertThat(awaitAtMost(entered, BOUND)).isTrue();
            subscriber.close();
            release.countDown();
            writer.join();
        }
        assertThat(subscriber.changes()).hasSize(1);
    }

    private static boolean awaitAtMost(CountDownLatch latch, Duration bound) {
        try {
            return latch.await(bound.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Test
    @Needs(TIME)
    @DisplayName("F14: a commit after a long idle period is delivered")
    void commitAfterALongIdleTimeArrives(StoreUnderTest store, TopicUnderTest topic) {
        topic.put("a", "1");
        try (RecordingSubscriber subscriber = topic.followEntries()) {
            subscriber.awaitState(FeedState.CURRENT);
            store.advance(Duration.ofHours(30));

            subscriber.awaitAt(topic.put("a", "2"));

            assertThat(subscriber.changes()).hasSize(1);
            assertThat(subscriber.resets()).isEmpty();
        }
    }

    @Test
    @Needs(SECOND_CLIENT)
    @DisplayName("F16: two clients in one process receive each other's commits")
    void clientsReceiveEachOthersCommits(StoreUnderTest store, TopicUnderTest topic) {
        TopicUnderTest viaSecondClient = topic.through(store.open());
        try (RecordingSubscriber here = topic.followEntries();
                RecordingSubscriber there = viaSecondClient.followEntries();
                Workers workers = Workers.start(2, worker -> {
                    for (int i = 0; i < 100; i++) {
                        (worker == 0 ? topic : viaSecondClient).put("k" + i % 7, worker + ":" + i);
                    }
                })) {
            workers.join();

            here.awaitAt(topic.head()).assertMatches(topic);
            there.awaitAt(topic.head()).assertMatches(viaSecondClient);
        }
    }

    @Test
    @DisplayName("F21: the changes of one commit arrive in one callback")
    void changesOfOneCommitArriveTogether(TopicUnderTest topic) {
        try (RecordingSubscriber entries = topic.followEntries();
                RecordingSubscriber keys = topic.follow(Version.ABSENT, Scope.keys(Set.of("a", "c")))) {
            entries.awaitState(FeedState.CURRENT);
            keys.awaitState(FeedState.CURRENT);

            Version last = topic.apply(put("a"), put("b"), Mutation.delete("nothing"), put("c"), put("a"));
            entries.awaitAt(last);
            keys.awaitAt(last);

            assertThat(calls(entries)).containsExactly(List.of("a", "b", "c", "a"));
            assertThat(calls(keys)).containsExactly(List.of("a", "c", "a"));
        }
    }

    @Test
    @DisplayName("F21: the largest possible commit arrives in one callback")
    void largestCommitArrivesInOneCallback(TopicUnderTest topic) {
        Mutation[] largest = new Mutation[Limits.MAX_MUTATIONS];
        for (int i = 0; i < largest.length; i++) {
            largest[i] = put("k" + i);
        }
        try (RecordingSubscriber subscriber = topic.follow(Version.ABSENT, Scope.log())) {
            subscriber.awaitAt(topic.apply(largest));

            assertThat(calls(subscriber)).hasSize(1);
            assertThat(subscriber.changes()).hasSize(largest.length);
        }
    }

    @Test
    @DisplayName("F24: a key subscription delivers only the changes of its keys")
    void keySubscriptionIgnoresOtherKeys(TopicUnderTest topic) {
        topic.apply(put("a"), put("b"));
        try (RecordingSubscriber subscriber = topic.follow(Version.ABSENT, Scope.keys(Set.of("a", "missing")))) {
            subscriber.awaitState(FeedState.CURRENT);
            assertThat(subscriber.texts()).containsOnlyKeys("a");
            int before = subscriber.eventsWithoutStates().size();

            for (int i = 0; i < 50; i++) {
                topic.apply(put("b"), put("c" + i));
            }
            topic.delete("b");
            subscriber.awaitAt(topic.put("missing", "now there"));

            assertThat(subscriber.eventsWithoutStates()).hasSize(before + 1);
            assertThat(subscriber.changes()).extracting(Change::key).containsExactly("missing");
        }
    }

    @Test
    @DisplayName("F24: a change carries the previous version of its key, which makes gaps detectable")
    void changeNamesThePreviousVersionOfItsKey(TopicUnderTest topic) {
        try (RecordingSubscriber subscriber = topic.follow(Version.ABSENT, Scope.keys(Set.of("a")))) {
            subscriber.awaitState(FeedState.CURRENT);
            Version first = topic.put("a", "1");
            topic.put("b", "1");
            Version second = topic.put("a", "2");
            topic.delete("a");
            subscriber.awaitAt(topic.put("a", "3"));

            assertThat(subscriber.changes())
                    .extracting(Change::previous)
                    .containsExactly(Version.ABSENT, first, second, Version.ABSENT);
        }
    }

    @Test
    @DisplayName("B46: a client receives its own commits")
    void ownCommitsAreDelivered(TopicUnderTest topic) {
        try (RecordingSubscriber subscriber = topic.followEntries()) {
            Version version = topic.put("a", "mine");
            subscriber.awaitAt(version);
            assertThat(subscriber.texts()).containsEntry("a", "mine");
        }
    }

    @Test
    @DisplayName("B50: commits without effect are not delivered")
    void commitsWithoutEffectAreNotDelivered(TopicUnderTest topic) {
        Version head = topic.put("a", "1");
        try (RecordingSubscriber subscriber = topic.followEntries()) {
            subscriber.awaitState(FeedState.CURRENT);
            topic.conflict(List.of(Check.absent("a")), put("a"));
            topic.committed(List.of(Check.exists("a")));
            topic.committed(List.of(Check.fence("lock", head)));
            topic.committed(List.of(), Mutation.delete("nothing"));
            subscriber.awaitAt(topic.put("a", "2"));

            assertThat(subscriber.changes()).hasSize(1);
        }
    }

    /** Has no stack trace, to keep the log output of the backend short. */
    private static final class ListenerException extends RuntimeException {

        private static final long serialVersionUID = 1L;

        ListenerException() {
            super("thrown on purpose by a test listener", null, false, false);
        }
    }

    /** Has no stack trace, to keep the log output of the backend short. */
    private static final class ListenerError extends Error {

        private static final long serialVersionUID = 1L;

        ListenerError() {
            super("thrown on purpose by a test listener", null, false, false);
        }
    }

    private static List<List<String>> calls(RecordingSubscriber subscriber) {
        return subscriber.events().stream()
                .filter(Changes.class::isInstance)
                .map(event ->
                        ((Changes) event).changes().stream().map(Change::key).toList())
                .toList();
    }
}
