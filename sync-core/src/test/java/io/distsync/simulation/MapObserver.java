package io.distsync.simulation;

import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.SyncMap;
import io.distsync.backend.FeedState;
import io.distsync.backend.Scope;
import io.distsync.error.SkippedChangesException;
import io.distsync.version.Version;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A {@link MapListener} of the whole map, in one of its forms. It listens to a replica, follows the map, or resumes from a position. */
final class MapObserver extends Observer {

    private final ListenerCopy copy;
    private boolean resumes;
    private boolean learnsOfResets = true;
    private boolean awaitsSnapshot = true;

    private MapObserver(TopicWorkload workload, SimulatedNode node, String kind) {
        super(workload, node, kind);
        copy = new ListenerCopy(this, key -> true, () -> !learnsOfResets);
    }

    static MapObserver onReplica(TopicWorkload workload, SimulatedNode node, SyncMap<Value> map) {
        MapObserver observer = new MapObserver(workload, node, "listener of a replica");
        var unused = map.replicaAsync().thenAccept(replica -> {
            replica.onChange(observer.anyListener());
            observer.onOpened(replica);
        });
        return observer;
    }

    static MapObserver following(TopicWorkload workload, SimulatedNode node, SyncMap<Value> map) {
        MapObserver observer = new MapObserver(workload, node, "subscription");
        observer.onOpened(map.follow(Scope.entries(), Version.ABSENT, observer.anyListener()));
        return observer;
    }

    /** @param after a position that may lie inside a commit, and may be trimmed or lost */
    static MapObserver resuming(TopicWorkload workload, SimulatedNode node, SyncMap<Value> map, Version after) {
        MapObserver observer = new MapObserver(workload, node, "resumed subscription");
        observer.note("resumes after %s", after);
        observer.resumes = true;
        observer.awaitsSnapshot = false;
        observer.copy.resumeAt(after);
        observer.onOpened(map.follow(Scope.entries(), after, observer.anyResumedListener(after)));
        return observer;
    }

    private MapListener<Value> anyListener() {
        return switch (world.random.nextInt(3)) {
            case 0 -> new ListenerOfSnapshots();
            case 1 -> new ListenerOfResets();
            default -> new ListenerOfPreviousValues();
        };
    }

    /** A resumed listener cannot have previous values. A resumed lambda would block its event until the store replies. */
    private MapListener<Value> anyResumedListener(Version after) {
        if (nodeKnowsKeysAt(after) && world.random.nextBoolean()) {
            learnsOfResets = false;
            return new ListenerOfChanges();
        }
        return world.random.nextBoolean() ? new ListenerOfSnapshots() : new ListenerOfResets();
    }

    /**
     * A node takes the earlier keys of a resumed listener without {@code onReset} from its replica. The listener can miss a removal if
     * that replica is behind the position, or in a lost history.
     */
    private boolean nodeKnowsKeysAt(Version after) {
        return !world.sizes.losesCommits() && !after.isNewerThan(workload.positionOf(node));
    }

    private class ListenerOfChanges implements MapListener<Value> {

        @Override
        public void onChanges(List<MapChange<Value>> changes) {
            onCall(() -> {
                Version last = changes.get(changes.size() - 1).versioned().version();
                note("receives %d changes up to %s", changes.size(), last);
                copy.acceptTogether(changes);
            });
        }

        @Override
        public void onState(FeedState state) {
            if (state == FeedState.CURRENT && isOpen()) {
                note("is current");
                copy.checkIsConsistent();
            }
        }

        @Override
        public void onError(Throwable error) {
            if (error instanceof SkippedChangesException && !learnsOfResets) {
                note("learns of a gap");
                copy.expectContents();
                copy.discardResumedEntries();
                copy.expectGuessedRemovals();
            } else {
                check(node.process.isDead(), "F12", "receives %s", error);
            }
        }
    }

    private class ListenerOfResets extends ListenerOfChanges {

        @Override
        public void onReset(Version from, Version to) {
            onCall(() -> {
                note("is reset from %s to %s", from, to);
                if (world.sizes.listenerBuffer() == 0) {
                    checkResetIsNeeded(from, world.sizes.retention());
                } else if (!isSlow()) {
                    // Each change of the feed's state also takes a place in the buffer, and a slow listener collects
                    // many.
                    checkResetIsNeeded(from, Math.min(world.sizes.listenerBuffer() / 4, world.sizes.retention()));
                }
                awaitsSnapshot = true;
                copy.expectContents();
                if (resumes) {
                    world.reach(Situation.RESET_OF_RESUMED_LISTENER);
                    copy.discardResumedEntries();
                }
            });
        }
    }

    private final class ListenerOfPreviousValues extends ListenerOfResets implements MapListener.WithPrevious<Value> {

        @Override
        public void onChange(MapChange<Value> change, @Nullable Value previous) {
            onCall(() -> {
                note("receives '%s' at %s", change.key(), change.versioned().version());
                copy.accept(change, previous);
            });
        }
    }

    private final class ListenerOfSnapshots extends ListenerOfResets {

        @Override
        public void onSnapshot(List<MapEntry<Value>> entries, Version head) {
            onCall(() -> {
                note("receives a snapshot of %d entries at %s", entries.size(), head);
                check(awaitsSnapshot, "F9", "receives a second snapshot without a reset");
                awaitsSnapshot = false;
                Map<String, Version> versions = new HashMap<>();
                for (MapEntry<Value> entry : entries) {
                    ledger.checkIsStored(node, entry.key(), entry.versioned());
                    versions.put(entry.key(), entry.versioned().version());
                }
                copy.replace(versions, head);
            });
        }

        @Override
        public void onChanges(List<MapChange<Value>> changes) {
            check(!awaitsSnapshot || !isOpen(), "B47", "receives changes before its snapshot");
            super.onChanges(changes);
        }
    }

    @Override
    void checkHasReached(int moment) {
        if (!isSlow()) {
            copy.checkHasReached(moment);
        }
    }

    @Override
    void checkAtRest() {
        copy.checkAtRest();
    }
}
