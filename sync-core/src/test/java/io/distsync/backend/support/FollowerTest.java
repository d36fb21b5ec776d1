package io.distsync.backend.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Change;
import io.distsync.backend.FeedState;
import io.distsync.backend.History;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.internal.concurrent.MemoryBudget;
import io.distsync.time.VirtualTime;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Tests a follower on one thread. The class exceeds 400 lines because its nested groups of short cases share one fixture. */
class FollowerTest {

    private final ScriptedTopic topic = new ScriptedTopic();
    private final MemoryBudget budget = new MemoryBudget();
    private final VirtualTime time = new VirtualTime();
    private final RecordingListener listener = new RecordingListener();

    private Follower follower(Version after, Scope scope, RecordingListener target) {
        Follower follower = new Follower("t", topic::read, topic::history, time, budget, 2);
        follower.subscribe(after, scope, target);
        return follower;
    }

    private Follower follow(Version after, Scope scope) {
        Follower follower = follower(after, scope, listener);
        follower.connected();
        follower.start();
        return follower;
    }

    private Follower followEntries() {
        return follow(Version.ABSENT, Scope.entries());
    }

    private List<String> takeCalls() {
        List<String> taken = List.copyOf(listener.calls);
        listener.calls.clear();
        return taken;
    }

    @AfterEach
    void atMostOneTimerIsPending() {
        assertThat(time.pendingTasks()).isLessThanOrEqualTo(1);
    }

    @Nested
    class Start {

        @Test
        void immediateReadsDeliverSnapshotAndChangesWithoutATimer() {
            topic.commit("a");
            topic.commit("b", "c");

            Follower follower = followEntries();
            follower.live(topic.commit("a"));

            assertThat(listener.calls).containsExactly("snapshot [a, b]...", "snapshot [c]", "CURRENT", "changes 4");
            assertThat(time.pendingTasks()).isZero();
        }

        @Test
        void localStartOfASmallTopicCostsOneRead() {
            topic.commit("a");

            followEntries();

            assertThat(topic.readCount()).isEqualTo(1);
        }

        @Test
        void entriesScopeResumesAfterARetainedPosition() {
            topic.commit("a");
            Version seen = topic.head();
            topic.commit("b");

            follow(seen, Scope.entries());

            assertThat(listener.calls).containsExactly("changes 2", "CURRENT");
        }

        @Test
        void trimmedPositionCausesAResetAndASnapshot() {
            topic.commit("a");
            Version seen = topic.head();
            topic.commit("b");
            topic.commit("a");
            topic.trimTo(1);

            follow(seen, Scope.entries());

            assertThat(listener.calls).containsExactly("reset 1 to 3", "snapshot [a, b]", "CURRENT");
        }

        @Test
        void logFromAbsentBeginsWithTheFirstChange() {
            topic.commit("a");
            topic.commit("b", "c");
            topic.commit("d");

            follow(Version.ABSENT, Scope.log());

            assertThat(listener.calls).containsExactly("changes 1", "changes 2 3", "changes 4", "CURRENT");
        }

        @Test
        void trimmedLogFromAbsentBeginsWithAResetToTheOldestPosition() {
            topic.commit("a");
            topic.commit("b");
            topic.commit("c");
            topic.trimTo(1);

            follow(Version.ABSENT, Scope.log());

            assertThat(listener.calls).containsExactly("reset 0 to 2", "changes 3", "CURRENT");
        }

        @Test
        void logFromAPositionOfALostHistoryCausesAResetToTheOldestPosition() {
            topic.commit("a");
            topic.commit("b");
            Version lost = topic.head();
            topic.rewindTo(1);
            topic.commit("c");

            follow(lost, Scope.log());

            assertThat(listener.calls).containsExactly("reset 2 to 0", "changes 1", "changes 2", "CURRENT");
        }

        @Test
        void keysScopeStartsWithASnapshotOfItsKeys() {
            topic.commit("a");
            topic.commit("b");

            Follower follower = follow(Version.ABSENT, Scope.keys(Set.of("a", "x")));
            follower.live(topic.commit("b"));
            follower.live(topic.commit("x"));
            follower.live(topic.commit("-a"));

            assertThat(listener.calls).containsExactly("snapshot [a]", "CURRENT", "changes 4", "changes 5");
        }

        @Test
        void keysScopeResumesAfterAPosition() {
            topic.commit("a");
            Version seen = topic.head();
            topic.commit("b");
            topic.commit("a", "b");

            Follower follower = follow(seen, Scope.keys(Set.of("a")));
            follower.live(topic.commit("a"));

            assertThat(listener.calls).containsExactly("changes 3", "CURRENT", "changes 5");
        }

        @Test
        void positionInsideACommitDeliversTheRestOfThatCommit() {
            Version inside = topic.commit("a", "b").get(0).version();
            topic.commit("a");

            for (Scope scope : List.of(Scope.keys(Set.of("a", "b")), Scope.log(), Scope.entries())) {
                follow(inside, scope);
                assertThat(takeCalls()).containsExactly("changes 2", "changes 3", "CURRENT");
            }
        }

        @Test
        void nothingIsCurrentBeforeTheFeedIsAttached() {
            topic.commit("a");
            Follower follower = follower(Version.ABSENT, Scope.entries(), listener);
            follower.start();
            assertThat(takeCalls()).containsExactly("snapshot [a]");

            topic.commit("b"); // the feed is not attached yet
            follower.connected();

            assertThat(listener.calls).containsExactly("changes 2", "CURRENT");
        }

        @Test
        void emptyTopicIsAnEmptySnapshot() {
            Follower follower = followEntries();
            follower.live(topic.commit("a"));

            assertThat(listener.calls).containsExactly("snapshot []", "CURRENT", "changes 1");
        }
    }

    @Nested
    class ChangesDuringSnapshot {

        @Test
        void changesThatArriveWhileTheSnapshotIsReadFollowIt() {
            topic.commit("a");
            topic.holdReads();
            Follower follower = followEntries();
            follower.live(topic.commit("b"));
            topic.evaluateNext();
            follower.live(topic.commit("c"));
            assertThat(takeCalls()).isEmpty();

            topic.completeNext();
            while (topic.pendingReads() > 0) {
                topic.completeNext();
            }

            assertThat(listener.calls).containsExactly("snapshot [a, b]", "changes 3", "CURRENT");
        }

        @Test
        void changesBetweenThePagesOfASnapshotAreDeliveredAfterIt() {
            topic.commit("a", "b", "c");
            topic.holdReads();
            Follower follower = followEntries();
            topic.completeNext();
            follower.live(topic.commit("a"));
            follower.live(topic.commit("c"));
            while (topic.pendingReads() > 0) {
                topic.completeNext();
            }

            assertThat(listener.calls)
                    .containsExactly("snapshot [a, b]...", "snapshot [c]", "changes 4", "changes 5", "CURRENT");
            assertThat(listener.replica).isEqualTo(topic.versions());
        }

        @Test
        void changesBeyondTheBufferAreReadFromTheLog() {
            topic.commit("a");
            topic.holdReads();
            Follower follower = followEntries();
            topic.evaluateNext();
            budget.setLimit(4 << 20);
            topic.payloadBytes(1 << 20);
            for (int i = 0; i < 9; i++) {
                follower.live(topic.commit("k" + i % 3));
            }
            topic.completeReadsAtOnce();
            topic.completeNext();

            assertThat(listener.state()).isEqualTo(FeedState.CURRENT);
            assertThat(listener.replica).isEqualTo(topic.versions());
            assertThat(listener.changes).hasSize(9);
        }
    }

    @Nested
    class Recovery {

        @Test
        void gapIsFilledAndShowsInTheStateWhileItLasts() {
            Follower follower = followEntries();
            takeCalls();
            topic.holdReads();
            topic.commit("a");
            follower.live(topic.commit("b"));
            assertThat(takeCalls()).containsExactly("RESYNCING");

            topic.completeNext();

            assertThat(listener.calls).containsExactly("changes 1", "changes 2", "CURRENT");
        }

        @Test
        void gapFilledAtOnceDoesNotShowInTheState() {
            Follower follower = followEntries();
            takeCalls();
            topic.commit("a");

            follower.live(topic.commit("b"));

            assertThat(listener.calls).containsExactly("changes 1", "changes 2");
        }

        @Test
        void newerHeadDeliversMissedChanges() {
            Follower follower = followEntries();
            takeCalls();
            topic.commit("a");

            follower.head(topic.head());

            assertThat(listener.calls).containsExactly("changes 1");
        }

        @Test
        void rewindCausesAResetAndASnapshot() {
            Follower follower = followEntries();
            follower.live(topic.commit("a"));
            follower.live(topic.commit("b"));
            takeCalls();
            topic.rewindTo(1);

            follower.live(topic.commit("c"));

            assertThat(listener.calls).containsExactly("RESYNCING", "reset 2 to 2", "snapshot [a, c]", "CURRENT");
            assertThat(listener.replica).isEqualTo(topic.versions());
        }

        @Test
        void newEpochThatLinksCausesNoReset() {
            Follower follower = followEntries();
            follower.live(topic.commit("a"));
            takeCalls();
            topic.openEpoch();

            follower.live(topic.commit("a"));
            follower.head(topic.head());

            assertThat(listener.calls).containsExactly("changes 2");
        }

        @Test
        void stateGoesFromCurrentThroughStaleAndResyncingToCurrent() {
            Follower follower = followEntries();
            topic.holdReads();
            topic.commit("a");
            follower.disconnected();
            follower.connected();
            topic.completeNext();

            assertThat(listener.calls)
                    .containsExactly("snapshot []", "CURRENT", "STALE", "RESYNCING", "changes 1", "CURRENT");
        }

        @Test
        void commitsThatWereBufferedBeforeAFailoverAreNotDelivered() {
            Follower follower = followEntries();
            topic.holdReads();
            List<Change> surviving = topic.commit("a");
            follower.live(topic.commit("lost"));
            follower.disconnected();
            topic.rewindTo(1);
            follower.connected();
            takeCalls();

            follower.live(surviving);

            assertThat(listener.calls).containsExactly("changes 1");
        }

        @Test
        void reconnectPastTheTrimIsOneReset() {
            Follower follower = followEntries();
            follower.live(topic.commit("a"));
            follower.disconnected();
            for (int i = 0; i < 10; i++) {
                topic.commit("b");
            }
            topic.trimTo(2);
            takeCalls();

            follower.connected();

            assertThat(listener.calls).containsExactly("RESYNCING", "reset 1 to 11", "snapshot [a, b]", "CURRENT");
        }

        @Test
        void failedReadIsRetriedUntilItSucceeds() {
            topic.commit("a");
            topic.holdReads();
            followEntries();
            for (int i = 0; i < 20; i++) {
                topic.failNext();
                assertThat(topic.pendingReads()).isZero();
                long before = time.nanos();
                assertThat(time.advanceToNextTask()).isTrue();
                assertThat(time.nanos() - before)
                        .isPositive()
                        .isLessThanOrEqualTo(Duration.ofSeconds(2).toNanos());
                assertThat(topic.pendingReads()).isEqualTo(1);
            }
            assertThat(listener.calls).isEmpty();

            topic.completeNext();

            assertThat(listener.calls).containsExactly("snapshot [a]", "CURRENT");
        }

        @Test
        void readThatFailsBetweenPagesIsRetriedForThatPageOnly() {
            topic.commit("a", "b", "c");
            topic.holdReads();
            followEntries();
            topic.completeNext();
            topic.failNext();
            topic.completeReadsAtOnce();

            time.advanceToNextTask();

            assertThat(listener.calls).containsExactly("snapshot [a, b]...", "snapshot [c]", "CURRENT");
        }

        @Test
        void readIsRetriedAfterATimeout() {
            topic.commit("a");
            topic.holdReads();
            followEntries();

            time.advanceToNextTask();
            time.advanceToNextTask();
            assertThat(topic.pendingReads()).isEqualTo(2);
            topic.completeAt(1);
            topic.commit("b");
            topic.completeNext(); // too late

            assertThat(listener.calls).containsExactly("snapshot [a]", "CURRENT");
        }

        @Test
        void readerThatThrowsIsAFailedRead() {
            int[] left = {3};
            Follower follower = new Follower(
                    "t",
                    Version.ABSENT,
                    Scope.entries(),
                    listener,
                    selection -> {
                        if (left[0]-- > 0) {
                            throw new IllegalStateException("scripted");
                        }
                        return topic.read(selection);
                    },
                    topic::history,
                    time);
            follower.connected();
            follower.start();
            assertThat(listener.calls).isEmpty();

            while (left[0] >= 0) {
                assertThat(time.advanceToNextTask()).isTrue();
            }

            assertThat(listener.calls).containsExactly("snapshot []", "CURRENT");
        }

        @Test
        void resetCancelsThePendingBackoff() {
            topic.commit("a", "b", "c");
            topic.holdReads();
            Follower follower = followEntries();
            topic.completeNext();
            List<Change> lostCommit = topic.commit("c");
            topic.completeNext();
            topic.rewindTo(3);
            List<Change> other = topic.commit("a");
            topic.failNext(); // fails the log read that follows the snapshot

            follower.live(other); // bypasses the head of the second page
            follower.connected();
            topic.completeReadsAtOnce();
            while (topic.pendingReads() > 0) {
                topic.completeNext();
            }

            assertThat(listener.state()).isEqualTo(FeedState.CURRENT);
            assertThat(listener.replica).isEqualTo(topic.versions());
            assertThat(lostCommit).isNotEqualTo(other);
        }

        @Test
        void reconnectEndsTheBackoff() {
            topic.holdReads();
            Follower follower = followEntries();
            topic.failNext();
            follower.disconnected();
            topic.completeReadsAtOnce();

            follower.connected();

            assertThat(listener.state()).isEqualTo(FeedState.CURRENT);
        }

        @Test
        void logThatIsTrimmedBeforeEachReadContinuesAtTheFeed() {
            Follower[] follower = new Follower[1];
            Follower.LogReader busyLog = (after, limit) -> {
                follower[0].live(topic.commit("a"));
                topic.trimTo(3);
                return topic.history(after, limit);
            };
            IntStream.range(0, 5).forEach(i -> topic.commit("a"));
            follower[0] = new Follower("t", Version.ABSENT, Scope.log(), listener, topic::read, busyLog, time);
            follower[0].connected();

            follower[0].start();
            time.advance(Duration.ofSeconds(10));

            assertThat(listener.calls).endsWith("CURRENT");
            follower[0].close();
        }

        @Test
        void consecutiveResetsBackOff() {
            topic.commit("a");
            Version seen = topic.head();
            int[] logReads = {0};
            Follower follower = new Follower(
                    "t",
                    seen,
                    Scope.log(),
                    listener,
                    topic::read,
                    (after, limit) -> {
                        logReads[0]++;
                        return CompletableFuture.completedFuture(new History.Gone(topic.head(), topic.head()));
                    },
                    time);
            follower.connected();

            follower.start();
            assertThat(logReads[0]).isEqualTo(2);
            for (int i = 0; i < 5; i++) {
                time.advanceToNextTask();
            }
            assertThat(logReads[0]).isEqualTo(7);
            follower.close();
        }
    }

    @Nested
    class Keys {

        @Test
        void gapIsFilledFromTheLog() {
            topic.commit("a");
            Follower follower = follow(Version.ABSENT, Scope.keys(Set.of("a", "b")));
            takeCalls();
            topic.commit("a", "x");

            follower.live(topic.commit("a"));

            assertThat(listener.calls).containsExactly("changes 2", "changes 4");
        }

        @Test
        void duplicateIsDropped() {
            topic.commit("a");
            Follower follower = follow(Version.ABSENT, Scope.keys(Set.of("a", "b")));
            List<Change> second = topic.commit("a", "b");
            List<Change> third = topic.commit("b");
            follower.live(second);
            follower.live(third);
            takeCalls();
            int reads = topic.readCount();

            follower.live(second);
            follower.live(third);

            assertThat(listener.calls).isEmpty();
            assertThat(topic.readCount()).isEqualTo(reads);
        }

        @Test
        void keyChangedTwiceInOneCommitIsInOrder() {
            Follower follower = follow(Version.ABSENT, Scope.keys(Set.of("a")));

            follower.live(topic.commit("a", "x", "-a", "a"));
            follower.live(topic.commit("a"));

            assertThat(listener.calls).containsExactly("snapshot []", "CURRENT", "changes 1 3 4", "changes 5");
        }

        @Test
        void rewindBehindTheLastChangeDeliveredCausesAReset() {
            topic.commit("a");
            Follower follower = follow(Version.ABSENT, Scope.keys(Set.of("a")));
            follower.live(topic.commit("a"));
            takeCalls();
            topic.rewindTo(1);
            topic.commit("x");

            follower.head(topic.head());

            assertThat(listener.calls).containsExactly("RESYNCING", "reset 2 to 2", "snapshot [a]", "CURRENT");
            assertThat(listener.replica).isEqualTo(topicVersionsOf("a"));
        }

        @Test
        void rewindToThePositionOfTheSnapshotCausesAReset() {
            topic.commit("x");
            Follower follower = follow(Version.ABSENT, Scope.keys(Set.of("a")));
            follower.live(topic.commit("a"));
            takeCalls();
            topic.rewindTo(1);

            follower.head(topic.head());

            assertThat(listener.calls).containsExactly("RESYNCING", "reset 2 to 1", "snapshot []", "CURRENT");
        }

        @Test
        void snapshotAheadOfTheFeedIsNotCurrentUntilTheLogConfirmsItAfterAReconnect() {
            topic.commit("x");
            Follower follower = follow(Version.ABSENT, Scope.keys(Set.of("a")));
            topic.commit("a");
            RecordingListener ahead = new RecordingListener();
            topic.holdReads();
            follower.subscribe(Version.ABSENT, Scope.entries(), ahead);
            topic.evaluateNext();
            topic.rewindTo(1);
            follower.disconnected();
            follower.connected();

            topic.completeNext();
            topic.completeNext();
            assertThat(ahead.calls).contains("snapshot [a, x]").doesNotContain("CURRENT");

            topic.completeReadsAtOnce();
            topic.completeNext();
            assertThat(ahead.calls).endsWith("reset 2 to 1", "snapshot [x]", "CURRENT");
        }

        @Test
        void lostChangeBeforeTheVerifiedPositionIsNotDelivered() {
            topic.commit("a");
            List<Change> lost = topic.commit("a");
            topic.rewindTo(1);
            topic.commit("x");
            Follower follower = follow(Version.ABSENT, Scope.keys(Set.of("a")));
            takeCalls();

            follower.live(lost);

            assertThat(listener.calls).isEmpty();
        }

        @Test
        void firstChangeOfAnUnknownKeyIsVerifiedAgainstTheLog() {
            topic.commit("a");
            topic.commit("x");
            topic.commit("x");
            Follower follower = follow(topic.head(), Scope.keys(Set.of("a")));
            takeCalls();
            topic.rewindTo(1);
            topic.commit("a");
            topic.commit("x");

            follower.live(topic.commit("a"));

            assertThat(listener.calls).containsExactly("RESYNCING", "reset 3 to 4", "snapshot [a]", "CURRENT");
        }

        @Test
        void trimmedChangesOfOtherKeysCauseNoReset() {
            topic.commit("a");
            Follower follower = follow(Version.ABSENT, Scope.keys(Set.of("a")));
            takeCalls();
            for (int i = 0; i < 10; i++) {
                topic.commit("x");
            }
            topic.trimTo(2);

            follower.head(topic.head());
            follower.live(topic.commit("a"));

            assertThat(listener.calls).containsExactly("RESYNCING", "CURRENT", "changes 12");
        }

        @Test
        void trimmedChangeInScopeCausesAReset() {
            topic.commit("a");
            Follower follower = follow(Version.ABSENT, Scope.keys(Set.of("a")));
            takeCalls();
            topic.commit("a");
            for (int i = 0; i < 10; i++) {
                topic.commit("x");
            }
            topic.trimTo(2);

            follower.head(topic.head());

            assertThat(listener.calls).containsExactly("RESYNCING", "reset 1 to 12", "snapshot [a]", "CURRENT");
        }

        @Test
        void changeThatArrivesWhileTheLogIsReadIsDeliveredAfterIt() {
            topic.commit("a");
            Follower follower = follow(Version.ABSENT, Scope.keys(Set.of("a")));
            topic.holdReads();
            topic.commit("a");
            follower.live(topic.commit("a"));
            topic.evaluateNext();
            follower.live(topic.commit("a"));
            takeCalls();

            topic.completeReadsAtOnce();
            topic.completeNext();

            assertThat(listener.calls).containsExactly("changes 2", "changes 3", "changes 4", "CURRENT");
        }

        private Map<String, Version> topicVersionsOf(String key) {
            Version version = topic.versions().get(key);
            return version == null ? Map.of() : Map.of(key, version);
        }
    }

    @Nested
    class Callbacks {

        @Test
        void throwingListenerDoesNotStopTheFeed() {
            RecordingListener throwing = new RecordingListener();
            throwing.duringChanges = () -> {
                throw new AssertionError("scripted");
            };
            Follower follower = follower(Version.ABSENT, Scope.entries(), throwing);
            follower.connected();
            follower.start();

            follower.live(topic.commit("a"));
            follower.live(topic.commit("a"));

            assertThat(throwing.calls).containsExactly("snapshot []", "CURRENT", "changes 1", "changes 2");
        }

        @Test
        void changeCommittedInsideACallbackIsDeliveredAfterIt() {
            Follower follower = followEntries();
            listener.duringChanges = () -> {
                if (topic.size() < 4) {
                    follower.live(topic.commit("a"));
                    listener.calls.add("end of callback");
                }
            };

            follower.live(topic.commit("a"));

            assertThat(takeCalls())
                    .containsExactly(
                            "snapshot []",
                            "CURRENT",
                            "changes 1",
                            "end of callback",
                            "changes 2",
                            "end of callback",
                            "changes 3",
                            "end of callback",
                            "changes 4");
        }

        @Test
        void closeInsideACallbackStopsDelivery() {
            Follower follower = followEntries();
            List<Change> first = topic.commit("a");
            List<Change> second = topic.commit("a");
            listener.duringChanges = follower::close;
            takeCalls();

            follower.live(second); // the log read returns both commits
            follower.live(first);
            follower.disconnected();

            assertThat(listener.calls).containsExactly("changes 1");
        }

        @Test
        void closeCancelsTheTimerAndIsIdempotent() {
            topic.holdReads();
            Follower follower = followEntries();
            assertThat(time.pendingTasks()).isEqualTo(1);

            follower.close();
            follower.close();
            topic.completeNext();
            follower.live(topic.commit("a"));

            assertThat(time.pendingTasks()).isZero();
            assertThat(listener.calls).isEmpty();
        }

        @Test
        void writeWithoutPayloadIsPassedOnUnchanged() {
            Follower follower = followEntries();
            Change full = topic.commit("a").get(0);
            Change bare = new Change(
                    full.version(),
                    full.previousLink(),
                    full.key(),
                    full.previous(),
                    null,
                    full.cause(),
                    full.request(),
                    0,
                    1);

            follower.live(List.of(bare));

            assertThat(listener.changes).containsExactly(bare);
        }

        @Test
        void pageThatPromisesMoreButHoldsNothingIsAFailedRead() {
            int[] reads = {0};
            Follower follower = new Follower(
                    "t",
                    Version.ABSENT,
                    Scope.entries(),
                    listener,
                    selection ->
                            CompletableFuture.completedFuture(new Page(Version.ABSENT, List.of(), reads[0]++ == 0)),
                    topic::history,
                    time);
            follower.connected();
            follower.start();
            assertThat(listener.calls).isEmpty();

            time.advanceToNextTask();

            assertThat(listener.calls).containsExactly("snapshot []", "CURRENT");
        }
    }
}
