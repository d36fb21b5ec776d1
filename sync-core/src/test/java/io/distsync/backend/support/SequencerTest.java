package io.distsync.backend.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Change;
import io.distsync.backend.History;
import io.distsync.internal.concurrent.MemoryBudget;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The class exceeds 400 lines because it has one short case for each rule of {@link Sequencer}, on one fixture. */
class SequencerTest {

    private final ScriptedTopic topic = new ScriptedTopic();
    private final RecordingOutput decisions = new RecordingOutput();
    private final MemoryBudget budget = new MemoryBudget();
    private final Sequencer sequencer = new Sequencer(decisions, budget);

    @BeforeEach
    void catchUpWithTheFirstCommit() {
        topic.commit("a");
        sequencer.start(topic.head(), 0);
        assertThat(sequencer.isCurrent()).isTrue();
        assertThat(decisions.take()).isEmpty();
    }

    @Test
    void nextCommitIsDelivered() {
        sequencer.live(topic.commit("a", "b"));
        sequencer.live(topic.commit("a"));

        assertThat(decisions.take()).containsExactly("2,3", "4");
        assertThat(sequencer.position()).isEqualTo(topic.head());
    }

    @Test
    void wholeCommitIsDeliveredWithoutACopy() {
        List<List<Change>> seen = new ArrayList<>();
        Sequencer direct = new Sequencer(
                new Sequencer.Output() {
                    @Override
                    public void deliver(List<Change> commit) {
                        seen.add(commit);
                    }

                    @Override
                    public void requestLog(Version after) {}

                    @Override
                    public void reset(Version from, History.Gone gone) {}
                },
                budget);
        direct.start(topic.head(), 0);
        List<Change> commit = topic.commit("x");

        direct.live(commit);

        assertThat(seen).hasSize(1);
        assertThat(seen.get(0)).isSameAs(commit);
    }

    @Test
    void changesOfOneCommitArrivingOneByOneAreDeliveredTogether() {
        List<Change> commit = topic.commit("a", "b", "c");

        sequencer.live(commit.subList(0, 1));
        sequencer.live(commit.subList(1, 2));
        assertThat(decisions.take()).isEmpty();
        assertThat(sequencer.isCurrent()).isTrue();
        sequencer.live(commit.subList(2, 3));

        assertThat(decisions.take()).containsExactly("2,3,4");
    }

    @Test
    void changesOfOneCommitArrivingInReverseAreDeliveredInOrder() {
        List<Change> commit = topic.commit("a", "b", "c");

        sequencer.live(commit.subList(2, 3));
        sequencer.live(commit.subList(1, 2));
        sequencer.live(commit.subList(0, 1));

        assertThat(decisions.take()).containsExactly("fill 1", "2,3,4");
    }

    @Test
    void severalCommitsInOneCallAreDeliveredOneByOne() {
        List<Change> both = new ArrayList<>(topic.commit("a", "b"));
        both.addAll(topic.commit("c"));

        sequencer.live(both);

        assertThat(decisions.take()).containsExactly("2,3", "4");
    }

    @Test
    void duplicateIsDropped() {
        List<Change> second = topic.commit("a");
        List<Change> third = topic.commit("b");
        sequencer.live(second);
        sequencer.live(third);
        decisions.take();

        sequencer.live(third);
        sequencer.live(second);

        assertThat(decisions.take()).isEmpty();
        assertThat(sequencer.isCurrent()).isTrue();
    }

    @Test
    void lowerRevisionWithUnknownLinkIsNotTakenForADuplicate() {
        List<Change> second = topic.commit("a");
        sequencer.live(second);
        for (int i = 0; i < 100; i++) {
            sequencer.live(topic.commit("a"));
        }
        decisions.take();

        sequencer.live(second);
        assertThat(decisions.take()).containsExactly("fill 102");

        assertThat(sequencer.page(topic.historyNow(sequencer.position(), 10))).isTrue();
        assertThat(decisions.take()).isEmpty();
        assertThat(sequencer.isCurrent()).isTrue();
    }

    @Test
    void earlyArrivalIsBufferedAndTheGapIsFilled() {
        topic.commit("a");
        List<Change> third = topic.commit("b");

        sequencer.live(third);
        assertThat(decisions.take()).containsExactly("fill 1");
        sequencer.page(topic.historyNow(sequencer.position(), 10));

        assertThat(decisions.take()).containsExactly("2", "3");
        assertThat(sequencer.isCurrent()).isTrue();
    }

    @Test
    void earlyArrivalIsDeliveredAsSoonAsTheMissingOneComes() {
        List<Change> second = topic.commit("a");
        List<Change> third = topic.commit("b");

        sequencer.live(third);
        sequencer.live(second);

        assertThat(decisions.take()).containsExactly("fill 1", "2", "3");
        assertThat(sequencer.isCurrent()).isFalse(); // the log read is still pending
        sequencer.page(topic.historyNow(topic.log().get(0).version(), 10));
        assertThat(decisions.take()).isEmpty();
        assertThat(sequencer.isCurrent()).isTrue();
    }

    @Test
    void longHistoryIsReadPageByPage() {
        for (int i = 0; i < 5; i++) {
            topic.commit("a");
        }

        sequencer.head(topic.head());
        sequencer.page(topic.historyNow(sequencer.position(), 2));
        sequencer.page(topic.historyNow(sequencer.position(), 2));
        sequencer.page(topic.historyNow(sequencer.position(), 2));

        assertThat(decisions.take()).containsExactly("fill 1", "2", "3", "fill 3", "4", "5", "fill 5", "6");
        assertThat(sequencer.isCurrent()).isTrue();
    }

    @Test
    void commitDuringALogReadIsNotLost() {
        topic.commit("a");
        sequencer.head(topic.head());
        History response = topic.historyNow(sequencer.position(), 10);
        topic.commit("b");
        List<Change> fourth = topic.commit("c");
        sequencer.live(fourth);

        sequencer.page(response);

        assertThat(decisions.take()).containsExactly("fill 1", "2", "fill 2");
        sequencer.page(topic.historyNow(sequencer.position(), 10));
        assertThat(decisions.take()).containsExactly("3", "4");
        assertThat(sequencer.isCurrent()).isTrue();
    }

    @Test
    void rewindWrittenPastTheOldRevisionLeadsToAReset() {
        sequencer.live(topic.commit("a"));
        topic.rewindTo(1);
        List<Change> otherSecond = topic.commit("b");
        decisions.take();

        sequencer.live(otherSecond);
        sequencer.page(topic.historyNow(sequencer.position(), 10));

        assertThat(decisions.take()).containsExactly("fill 2", "reset 2");
        assertThat(sequencer.isCurrent()).isFalse();
    }

    @Test
    void changeOfALostHistoryCausesALogReadButNoReset() {
        List<Change> lost = topic.commit("a");
        topic.rewindTo(1);
        sequencer.live(topic.commit("b"));
        decisions.take();

        sequencer.live(lost);
        sequencer.page(topic.historyNow(sequencer.position(), 10));

        assertThat(decisions.take()).containsExactly("fill 2");
        assertThat(sequencer.isCurrent()).isTrue();
    }

    @Test
    void lostChangeAheadOfTheHeadDoesNotCauseEndlessReads() {
        topic.commit("a");
        topic.commit("a");
        List<Change> lost = topic.commit("a");
        topic.rewindTo(1);

        sequencer.live(lost);
        sequencer.page(topic.historyNow(sequencer.position(), 10));

        assertThat(decisions.take()).containsExactly("fill 1");
        assertThat(sequencer.isCurrent()).isTrue();
        sequencer.live(topic.commit("b"));
        assertThat(decisions.take()).containsExactly("2");
    }

    @Test
    void lostChangeThatLinksToTheHeadIsDropped() {
        topic.commit("a");
        List<Change> lost = topic.commit("a");
        topic.rewindTo(2);

        sequencer.live(lost);
        sequencer.page(topic.historyNow(sequencer.position(), 10));

        assertThat(decisions.take()).containsExactly("fill 1", "2");
        assertThat(sequencer.isCurrent()).isTrue();
    }

    @Test
    void newEpochThatLinksContinuesTheChain() {
        topic.openEpoch();

        sequencer.live(topic.commit("a"));

        assertThat(decisions.take()).containsExactly("2");
        assertThat(sequencer.isCurrent()).isTrue();
    }

    @Test
    void newEpochThatDoesNotLinkIsFilledFirst() {
        topic.commit("a");
        topic.openEpoch();
        List<Change> third = topic.commit("b");

        sequencer.live(third);
        sequencer.page(topic.historyNow(sequencer.position(), 10));

        assertThat(decisions.take()).containsExactly("fill 1", "2", "3");
    }

    @Test
    void newEpochFromBehindThePositionCausesAReset() {
        sequencer.live(topic.commit("a"));
        sequencer.live(topic.commit("a"));
        topic.rewindTo(2);
        topic.openEpoch();
        List<Change> third = topic.commit("b");
        decisions.take();

        sequencer.live(third);
        sequencer.page(topic.historyNow(sequencer.position(), 10));

        assertThat(decisions.take()).containsExactly("fill 3", "reset 3");
    }

    @Test
    void trimmedPositionCausesAReset() {
        for (int i = 0; i < 5; i++) {
            topic.commit("a");
        }
        topic.trimTo(2);

        sequencer.head(topic.head());
        sequencer.page(topic.historyNow(sequencer.position(), 10));

        assertThat(decisions.take()).containsExactly("fill 1", "reset 1");
    }

    @Test
    void headAtThePositionChangesNothing() {
        sequencer.head(topic.head());

        assertThat(decisions.take()).isEmpty();
        assertThat(sequencer.isCurrent()).isTrue();
    }

    @Test
    void headBelowThePositionCausesAResetOnceTheLogAgrees() {
        sequencer.live(topic.commit("a"));
        topic.rewindTo(1);
        decisions.take();

        sequencer.head(topic.head());
        sequencer.page(topic.historyNow(sequencer.position(), 10));

        assertThat(decisions.take()).containsExactly("fill 2", "reset 2");
    }

    @Test
    void headSeenBeforeTheLastDeliveryCausesNoReset() {
        Version seen = topic.head();
        sequencer.live(topic.commit("a"));
        decisions.take();

        sequencer.head(seen);
        sequencer.page(topic.historyNow(sequencer.position(), 10));

        assertThat(decisions.take()).containsExactly("fill 2");
        assertThat(sequencer.isCurrent()).isTrue();
    }

    @Test
    void headWithAnotherLinkAtThePositionCausesAReset() {
        sequencer.live(topic.commit("a"));
        topic.rewindTo(1);
        topic.commit("b");
        decisions.take();

        sequencer.head(topic.head());
        sequencer.page(topic.historyNow(sequencer.position(), 10));

        assertThat(decisions.take()).containsExactly("fill 2", "reset 2");
    }

    @Test
    void suspiciousInputDuringALogReadCausesAnotherRead() {
        sequencer.live(topic.commit("a"));
        sequencer.interrupted();
        History answerBeforeTheRewind = topic.historyNow(sequencer.position(), 10);
        topic.rewindTo(1);
        sequencer.head(topic.head());
        decisions.take();

        sequencer.page(answerBeforeTheRewind);
        assertThat(decisions.take()).containsExactly("fill 2");
        sequencer.page(topic.historyNow(sequencer.position(), 10));
        assertThat(decisions.take()).containsExactly("reset 2");
    }

    @Test
    void bufferOverflowIsRepairedFromTheLog() {
        budget.setLimit(16_000);
        Sequencer small = new Sequencer(decisions, budget);
        small.start(topic.head(), 0);
        topic.commit("a");
        small.live(topic.commit("a"));
        assertThat(decisions.take()).containsExactly("fill 1");
        History early = topic.historyNow(small.position(), 1);
        for (int i = 0; i < 20; i++) {
            small.live(topic.commit("a"));
        }

        small.page(early);
        while (!small.isCurrent()) {
            small.page(topic.historyNow(small.position(), 100));
        }

        assertThat(small.position()).isEqualTo(topic.head());
        assertThat(decisions.take().stream().filter(line -> !line.startsWith("fill")))
                .hasSize(22)
                .doesNotHaveDuplicates();
        assertThat(budget.used()).isZero();
    }

    @Test
    void pageThatDoesNotContinueThePositionIsRejected() {
        topic.commit("a");
        topic.commit("a");
        sequencer.interrupted();
        History beyond = topic.historyNow(topic.log().get(1).version(), 10);

        assertThat(sequencer.page(beyond)).isFalse();
        assertThat(sequencer.page(new History.Changes(List.of(), topic.head()))).isFalse();
        assertThat(sequencer.page(topic.historyNow(sequencer.position(), 10))).isTrue();

        assertThat(decisions.take()).containsExactly("fill 1", "2", "3");
    }

    @Test
    void goneFromAPositionThatLiveChangesHaveLeftCausesNoReset() {
        Version start = sequencer.position();
        List<Change> second = topic.commit("a");
        sequencer.interrupted();
        sequencer.live(second);
        topic.trimTo(0);

        sequencer.page(topic.historyNow(start, 10));
        sequencer.page(topic.historyNow(sequencer.position(), 10));

        assertThat(decisions.take()).containsExactly("fill 1", "2", "fill 2");
        assertThat(sequencer.isCurrent()).isTrue();
    }

    @Test
    void changesDuringTheFirstReadFollowItsHead() {
        Sequencer fresh = new Sequencer(decisions, budget);
        Version head = topic.head();
        fresh.live(topic.commit("b"));

        fresh.start(head, fresh.interruptions());

        assertThat(decisions.take()).containsExactly("2");
        assertThat(fresh.isCurrent()).isTrue();
    }

    @Test
    void headThatWasReadBeforeAnInterruptionIsCompletedFromTheLog() {
        Sequencer fresh = new Sequencer(decisions, budget);
        long before = fresh.interruptions();
        fresh.interrupted();

        fresh.start(topic.head(), before);

        assertThat(decisions.take()).containsExactly("fill 1");
        assertThat(fresh.isCurrent()).isFalse();
    }

    @Test
    void emptyTopicIsFollowedFromItsFirstChange() {
        Sequencer fresh = new Sequencer(decisions, budget);
        fresh.start(Version.ABSENT, 0);

        fresh.live(new ScriptedTopic().commit("a"));

        assertThat(decisions.take()).containsExactly("1");
    }

    @Test
    void feedOfHeadsIsCurrentAlthoughAReadIsAlwaysPending() {
        for (int i = 0; i < 5; i++) {
            History reply = topic.historyNow(sequencer.position(), 10);
            topic.commit("a");
            sequencer.head(topic.head());
            sequencer.page(reply);

            assertThat(sequencer.isCurrent()).isTrue();
        }
    }

    @Test
    void logReadEndsAlthoughManyLiveCommitsOvertakeIt() {
        Version requested = sequencer.position();
        sequencer.interrupted();
        for (int i = 0; i < 500; i++) {
            sequencer.live(topic.commit("a"));
        }
        decisions.take();

        sequencer.page(topic.historyNow(requested, 1_000));

        assertThat(decisions.take()).isEmpty();
        assertThat(sequencer.isCurrent()).isTrue();
    }

    @Test
    void feedThatLagsBehindALogReadCausesNoFurtherRead() {
        List<List<Change>> late =
                Stream.generate(() -> topic.commit("a")).limit(500).toList();
        sequencer.head(topic.head());
        sequencer.page(topic.historyNow(sequencer.position(), 1_000));
        decisions.take();

        late.forEach(sequencer::live);

        assertThat(decisions.take()).isEmpty();
    }
}
