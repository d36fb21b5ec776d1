package io.distsync.simulation;

import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.FeedState;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.version.Version;
import java.util.List;
import java.util.Set;

/** Reads the views of a node in the middle of an event of their feed, as another thread can. It is a subscription of the backend. */
final class FeedProbe extends Observer implements ChangeListener {

    FeedProbe(TopicWorkload workload, SimulatedNode node, Set<String> keys) {
        super(workload, node, "probe");
        onOpened(node.link.follow(workload.topic.name(), Version.ABSENT, Scope.keys(keys), this));
    }

    @Override
    public void onChanges(List<Change> changes) {
        peers.checkShowSameCommit();
        node.process.after(0, peers::checkShowSameCommit);
    }

    @Override
    public void onSnapshot(Page page) {}

    @Override
    public void onReset(Version from, Version to) {}

    @Override
    public void onState(FeedState state) {}

    @Override
    void checkHasReached(int moment) {}

    @Override
    void checkAtRest() {}
}
