package io.distsync.simulation;

import io.distsync.MapChange;
import io.distsync.MapListener;
import io.distsync.SyncMap;
import io.distsync.backend.Change;
import io.distsync.backend.Scope;
import io.distsync.version.Version;
import java.util.List;

/** A listener of the log. It receives no contents, so its position is always known. */
final class LogObserver extends Observer implements MapListener<Value> {

    private Version position;

    LogObserver(TopicWorkload workload, SimulatedNode node, SyncMap<Value> map, Version after) {
        super(workload, node, "listener of the log");
        position = after;
        onOpened(map.follow(Scope.log(), after, this));
    }

    @Override
    public void onChanges(List<MapChange<Value>> changes) {
        onCall(() -> {
            note("receives %d changes after %s", changes.size(), position);
            for (int i = 0; i < changes.size(); i++) {
                accept(changes.get(i), changes.size() - i);
            }
        });
    }

    private void accept(MapChange<Value> change, int remaining) {
        Change stored = stored(change.key(), change.versioned().version());
        check(stored != null && stored.previousLink() == position.link(), "F1", "misses the change after %s", position);
        if (stored != null) {
            check(stored.count() - stored.index() == remaining, "F21", "receives a call that is not one commit");
            check(
                    stored.previous().equals(change.previous()) && stored.cause() == change.cause(),
                    "F24",
                    "receives a wrong previous version or cause");
            ledger.checkIsStored(node, change.key(), change.versioned());
            checkViewsShow(stored);
            position = stored.version();
        }
    }

    @Override
    public void onReset(Version from, Version to) {
        onCall(() -> {
            checkReset(from, to);
            check(from.link() == position.link(), "F9", "is reset from %s instead of %s", from, position);
            position = to;
        });
    }

    @Override
    public void onError(Throwable error) {
        check(node.process.isDead(), "F12", "receives %s", error);
    }

    @Override
    void checkHasReached(int moment) {
        check(isSlow() || position.revision() >= journal.headAt(moment).revision(), "F5", "stays at %s", position);
    }

    @Override
    void checkAtRest() {
        check(position.link() == journal.head().link(), "F5", "ends at %s", position);
    }
}
