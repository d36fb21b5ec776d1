package io.distsync.backend.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Change;
import io.distsync.backend.History;
import io.distsync.backend.Selection;
import io.distsync.version.Version;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class KeySequencerTest {

    private final ScriptedTopic topic = new ScriptedTopic();
    private final RecordingOutput decisions = new RecordingOutput();
    private final KeySequencer sequencer = new KeySequencer(List.of("a", "b"), decisions);

    @BeforeEach
    void catchUpWithTheFirstCommit() {
        topic.commit("a");
        sequencer.awaitSnapshot(true);
        sequencer.snapshot(topic.readNow(Selection.keys("a", "b")));
        assertThat(sequencer.isCaughtUp()).isTrue();
        assertThat(decisions.take()).isEmpty();
    }

    @Test
    void changesOfOtherKeysAreNoGap() {
        topic.commit("other");
        sequencer.live(topic.commit("a", "other", "b"));
        topic.commit("other");
        sequencer.live(topic.commit("b"));

        assertThat(decisions.take()).containsExactly("3,5", "7");
        assertThat(sequencer.isCaughtUp()).isTrue();
    }

    @Test
    void missedChangeIsReadBeforeTheNextIsDelivered() {
        Version verified = topic.head();
        topic.commit("a");
        List<Change> next = topic.commit("a");

        sequencer.live(next);

        assertThat(decisions.take()).containsExactly("fill 1");
        assertThat(sequencer.isCaughtUp()).isFalse();
        sequencer.page(topic.historyNow(verified, 10));
        assertThat(decisions.take()).containsExactly("2", "3");
        assertThat(sequencer.isCaughtUp()).isTrue();
    }

    @Test
    void duplicateIsDroppedWithoutALogRead() {
        List<Change> commit = topic.commit("a");

        sequencer.live(commit);
        sequencer.live(commit);

        assertThat(decisions.take()).containsExactly("2");
        assertThat(sequencer.isCaughtUp()).isTrue();
    }

    @Test
    void commitOfWhichOnlyAPartIsKnownCausesALogRead() {
        List<Change> known = topic.commit("a");
        sequencer.live(known);
        decisions.take();
        List<Change> mixed = List.of(known.get(0), topic.commit("b").get(0));

        sequencer.live(mixed);

        assertThat(decisions.take()).containsExactly("fill 1");
    }

    @Test
    void changesInsideAGapAreDeliveredFirst() {
        Version verified = topic.head();
        List<Change> late = topic.commit("a");
        List<Change> early = topic.commit("b");

        sequencer.liveAfterGap(early);

        assertThat(decisions.take()).containsExactly("fill 1");
        sequencer.page(topic.historyNow(verified, 10));
        assertThat(decisions.take()).containsExactly("2", "3");
        sequencer.liveAfterGap(late);
        assertThat(decisions.take()).isEmpty();
        assertThat(sequencer.isCaughtUp()).isTrue();
    }

    @Test
    void gapBehindAChangeOfAnotherKeyCausesALogRead() {
        topic.commit("a");
        sequencer.liveAfterGap(topic.commit("other"));

        assertThat(decisions.take()).containsExactly("fill 1");
    }

    @Test
    void reportedGapThatLinksToThePositionNeedsNoRead() {
        sequencer.liveAfterGap(topic.commit("a")); // the first that this feed brings

        assertThat(decisions.take()).containsExactly("2");
        assertThat(sequencer.isCaughtUp()).isTrue();
    }

    @Test
    void gapBeyondThePendingLogPageCausesAnotherRead() {
        Version verified = topic.head();
        topic.commit("a");
        sequencer.verify();
        assertThat(decisions.take()).containsExactly("fill 1");
        var response = topic.historyNow(verified, 10);
        topic.commit("b");
        sequencer.liveAfterGap(topic.commit("a"));

        sequencer.page(response);

        assertThat(decisions.take()).containsExactly("2", "fill 2");
    }

    @Test
    void logConfirmsLiveChangesWithoutDeliveringThemAgain() {
        Version verified = topic.head();
        sequencer.live(topic.commit("other", "a", "other"));
        topic.commit("b");

        sequencer.verify();
        sequencer.page(topic.historyNow(verified, 10));

        assertThat(decisions.take()).containsExactly("3", "fill 1", "5");
        assertThat(sequencer.isCaughtUp()).isTrue();
    }

    @Test
    void changeThatTheFeedLostSilentlyCausesOneReset() {
        Version verified = topic.head();
        topic.commit("a");
        sequencer.live(topic.commit("b"));
        topic.commit("b");
        topic.commit("b");

        sequencer.head(topic.head());
        sequencer.page(topic.historyNow(verified, 10));

        assertThat(decisions.take()).containsExactly("3", "fill 1", "reset 3");
    }

    @Test
    void commitThatOvertakesTheLogPageNeedsNoSecondRead() {
        sequencer.verify();
        History page = topic.historyNow(topic.head(), 10);
        topic.commit("other");
        sequencer.live(topic.commit("a"));

        sequencer.page(page);

        assertThat(decisions.take()).containsExactly("fill 1", "3");
    }

    @Test
    void deferredCommitsBeyondTheBudgetAreReadFromTheLog() {
        sequencer.verify();
        History page = topic.historyNow(topic.head(), 10);
        topic.payloadBytes(1 << 20);
        sequencer.live(topic.commit("a"));

        sequencer.page(page);

        assertThat(decisions.take()).containsExactly("fill 1", "fill 1");
    }
}
