package io.distsync.backend.raft;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Change;
import io.distsync.backend.Change.Cause;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.FeedState;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.SyncBackend;
import io.distsync.version.Version;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** Follows the entries of the test topic until its member closes. */
final class FeedRecorder implements ChangeListener {

    final AtomicInteger resets = new AtomicInteger();
    final AtomicInteger expiries = new AtomicInteger();
    final List<Integer> pageSizes = new CopyOnWriteArrayList<>();

    private volatile FeedState state = FeedState.RESYNCING;
    private volatile Version position = Version.ABSENT;

    static FeedRecorder following(SyncBackend member) {
        FeedRecorder recorder = new FeedRecorder();
        member.follow(TestCluster.TOPIC, Version.ABSENT, Scope.entries(), recorder);
        recorder.awaitState(FeedState.CURRENT);
        return recorder;
    }

    void awaitState(FeedState expected) {
        eventually().untilAsserted(() -> assertThat(state).isEqualTo(expected));
    }

    void awaitAt(Version expected) {
        eventually().untilAsserted(() -> assertThat(position).isEqualTo(expected));
    }

    @Override
    public void onSnapshot(Page page) {
        pageSizes.add(page.entries().size());
        position = page.head();
    }

    @Override
    public void onChanges(List<Change> changes) {
        if (changes.get(0).cause() == Cause.EXPIRED) {
            expiries.incrementAndGet();
        }
        position = changes.get(changes.size() - 1).version();
    }

    @Override
    public void onReset(Version from, Version to) {
        resets.incrementAndGet();
    }

    @Override
    public void onState(FeedState changed) {
        state = changed;
    }
}
