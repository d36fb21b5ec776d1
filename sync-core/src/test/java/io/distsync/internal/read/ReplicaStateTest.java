package io.distsync.internal.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.Counter;
import io.distsync.Topic;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.Change;
import io.distsync.backend.Entry;
import io.distsync.backend.FeedState;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.codec.Codec;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.context.SharedFormats;
import io.distsync.internal.context.TopicFormat;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReplicaStateTest implements ReplicaState.Events<Counter> {

    private final TopicFormat<Counter> format = new TopicFormat<>(
            Topic.of("state", Counter.class),
            "state",
            () -> null,
            new SharedFormats(Codec.json(), false).format(Counter.class),
            new BackendInfo("test", false, 1_024, null, Map.of()));
    private final ReplicaState<Counter> state = new ReplicaState<>(format);
    private final List<String> events = new ArrayList<>();

    @BeforeEach
    void loadRevisionFive() {
        state.applyPage(page("", 5, false), this);
        state.completeLoadIfDue(this);
        state.applyFeedState(FeedState.CURRENT);
    }

    @Test
    void olderChangeFromTheFeedReachesListenersButDoesNotRevertAnOwnWrite() {
        state.applyOwnWrite(write("", 7));

        state.applyCommit(List.of(write("", 6)), this);

        assertThat(events).containsExactly("delivered 6, visible 7");
        assertThat(visibleRevision()).isEqualTo(7);
    }

    @Test
    void stateFromTheMiddleOfACommitIsNeverVisible() {
        state.applyCommit(List.of(write("", 6), write("", 7)), this);

        assertThat(events).containsExactly("delivered 6, visible 5", "delivered 7, visible 5");
        assertThat(visibleRevision()).isEqualTo(7);
    }

    @Test
    void ownWritesThatTheStoreLostAreRevertedAfterAReconnect() {
        state.applyOwnWrite(write("", 6));
        state.applyOwnWrite(write("a", 7));

        List.of(FeedState.STALE, FeedState.RESYNCING, FeedState.CURRENT).forEach(state::applyFeedState);

        assertThat(visibleRevision()).isEqualTo(5);
        assertThat(state.contents().entry("a")).isNull();
    }

    @Test
    void snapshotAfterAResetReplacesANewerStateWithItsFirstPage() {
        state.beginReset(new Version(1, 5, 5), new Version(1, 2, 2));

        state.applyPage(page("", 2, true), this);

        assertThat(visibleRevision()).isEqualTo(2);
    }

    @Test
    void entriesAreReplacedWhenTheChangesHaveReachedTheLastPage() {
        state.applyCommit(List.of(write("old", 6)), this);
        state.beginReset(new Version(1, 6, 6), new Version(1, 10, 10));
        state.applyPage(page("a", 10, true), this);
        state.applyCommit(List.of(write("a", 11)), this);
        state.applyPage(page("z", 12, false), this);
        state.completeLoadIfDue(this);
        assertThat(state.contents().copy()).containsOnlyKeys("old");

        state.applyCommit(List.of(write("z", 12)), this);
        state.completeLoadIfDue(this);

        assertThat(state.contents().copy()).containsOnlyKeys("a", "z");
        assertThat(state.contents().entry("a")).extracting(ViewValue::version).isEqualTo(new Version(1, 11, 11));
    }

    @Test
    void ownWritesDuringALoadStayVisible() {
        ReplicaState<Counter> loading = new ReplicaState<>(format);
        loading.applyPage(page("m", 1, true), this);
        loading.applyCommit(List.of(write("b", 2)), this);
        loading.applyOwnWrite(write("b", 2));
        assertThat(loading.contents().copy()).containsOnlyKeys("b");

        loading.applyOwnWrite(write("c", 3));
        loading.applyPage(page("z", 2, false), this);
        loading.completeLoadIfDue(this);

        assertThat(loading.contents().copy()).containsOnlyKeys("b", "c", "m", "z");
    }

    @Test
    void resetDiscardsAnIncompleteLoad() {
        state.beginReset(new Version(1, 5, 5), new Version(1, 4, 4));
        state.applyPage(page("a", 4, true), this);
        state.beginReset(new Version(1, 4, 4), new Version(1, 2, 2));
        state.applyPage(page("b", 2, false), this);
        state.completeLoadIfDue(this);

        assertThat(state.position().revision()).isEqualTo(2);
        assertThat(state.contents().copy()).containsOnlyKeys("b");
    }

    @Test
    void undecodableValueMakesTheViewStaleUntilTheNextGoodValue() {
        state.applyCommit(List.of(write("", 6, Payload.ofBytes(new byte[] {'?'}))), this);
        assertThat(state.viewState()).isEqualTo(FeedState.STALE);

        state.applyCommit(List.of(write("", 7)), this);

        assertThat(state.viewState()).isEqualTo(FeedState.CURRENT);
        assertThat(events).containsExactly("undecodable 6", "delivered 7, visible 5");
    }

    @Override
    public void onStateChange(ViewValue<Counter> next, Change change) {
        events.add("delivered " + next.version().revision() + ", visible " + visibleRevision());
    }

    @Override
    public void onLoadStarted(Load<Counter> load, boolean afterReset) {}

    @Override
    public void onLoadCompleted(int entries) {}

    @Override
    public Throwable onUndecodable(String key, Version version, UndecodableStateException reason) {
        events.add("undecodable " + version.revision());
        return reason;
    }

    private long visibleRevision() {
        return state.contents().single().version().revision();
    }

    private Page page(String key, long revision, boolean more) {
        Version version = new Version(1, revision, revision);
        return new Page(version, List.of(new Entry(key, Payload.of(Counter.ZERO, format), version, null)), more);
    }

    private Change write(String key, long revision) {
        return write(key, revision, Payload.of(Counter.ZERO, format));
    }

    private static Change write(String key, long revision, Payload payload) {
        Version version = new Version(1, revision, revision);
        return new Change(
                version, revision - 1, key, Version.ABSENT, payload, Change.Cause.WRITE, RequestId.NONE, 0, 1);
    }
}
