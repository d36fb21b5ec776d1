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

/** A {@link MapListener} of the whole map or of some keys, in one of its forms. It listens to a replica, follows the map, or resumes from a position. */
final class MapObserver extends Observer {

    private final ListenerCopy copy;
    private boolean resumes;
    private boolean learnsOfResets = true;
    private boolean awaitsSnapshot = true;
    private FeedState feedState = FeedState.RESYNCING;

    /** Whether the listener and the replica of its node have stood at one position. */
    private boolean hasMetReplica;

    private MapObserver(TopicWorkload workload, SimulatedNode node, String kind, Scope scope) {
        super(workload, node, kind);
        copy = new ListenerCopy(
                this,
                key -> !(scope instanceof Scope.Keys named) || named.keys().contains(key),
                () -> !learnsOfResets && hasNewReset(ListenerOfChanges.class.getName()));
    }

    static MapObserver onReplica(TopicWorkload workload, SimulatedNode node, SyncMap<Value> map) {
        MapObserver observer = new MapObserver(workload, node, "listener of a replica", Scope.entries());
        var unused = map.replicaAsync().thenAccept(replica -> {
            observer.copy.expectEarlierResults();
            if (observer.peers.isCurrent()) {
                observer.copy.beginContents();
            }
            replica.onChange(observer.anyListener());
            observer.onOpened(replica);
        });
        return observer;
    }

    static MapObserver following(TopicWorkload workload, SimulatedNode node, SyncMap<Value> map, Scope scope) {
        MapObserver observer = new MapObserver(
                workload, node, scope instanceof Scope.Keys ? "subscription of keys" : "subscription", scope);
        observer.copy.expectEarlierResults();
        observer.onOpened(map.follow(scope, Version.ABSENT, observer.anyListener()));
        return observer;
    }

    /** @param after a position that may lie inside a commit, and may be trimmed or lost */
    static MapObserver resuming(TopicWorkload workload, SimulatedNode node, SyncMap<Value> map, Version after) {
        MapObserver observer = new MapObserver(workload, node, "resumed subscription", Scope.entries());
        observer.note("resumes after %s", after);
        observer.resumes = true;
        observer.awaitsSnapshot = false;
        observer.copy.resumeAt(after);
        observer.onOpened(map.follow(Scope.entries(), after, observer.anyResumedListener()));
        return observer;
    }

    private MapListener<Value> anyListener() {
        return switch (world.random.nextInt(4)) {
            case 0 -> new ListenerOfSnapshots();
            case 1 -> new ListenerOfResets();
            case 2 -> new Wrapper();
            default -> new ListenerOfPreviousValues();
        };
    }

    /** A resumed listener cannot have previous values. A resumed lambda would block its event until the store replies. */
    private MapListener<Value> anyResumedListener() {
        if (world.random.nextInt(8) == 0) {
            return new Wrapper();
        }
        if (world.random.nextBoolean()) {
            learnsOfResets = false;
            return new ListenerOfChanges();
        }
        return world.random.nextBoolean() ? new ListenerOfSnapshots() : new ListenerOfResets();
    }

    private class ListenerOfChanges implements MapListener<Value> {

        ListenerOfChanges() {
            note("is a %s", getClass().getSimpleName());
        }

        @Override
        public void onChanges(List<MapChange<Value>> changes) {
            onCall(() -> {
                Version last = changes.get(changes.size() - 1).versioned().version();
                note("receives %d changes up to %s", changes.size(), last);
                copy.acceptTogether(changes);
                hasMetReplica = hasMetReplica
                        || (resumes && feedState == FeedState.CURRENT && peers.replicaMatches(last::equals));
            });
        }

        @Override
        public void onState(FeedState state) {
            check(state != feedState, "F17", "receives the state %s twice", state);
            feedState = state;
            if (state == FeedState.CURRENT && isOpen()) {
                note("is current");
                copy.checkIsConsistent();
            }
        }

        @Override
        public void onError(Throwable error) {
            if (error instanceof SkippedChangesException && !learnsOfResets) {
                check(!hasMetReplica, "F35", "learns of a gap although its node knows its entries");
                note("learns of a gap");
                copy.expectContents();
                copy.discardResumedEntries();

            } else {
                check(node.process.isDead(), "F12", "receives %s", error);
            }
        }
    }

    private class ListenerOfResets extends ListenerOfChanges {

        @Override
        public void onReset(Version from, Version to) throws Exception {
            onCall(() -> {
                checkReset(from, to);
                awaitsSnapshot = true;
                copy.expectContents();
                if (resumes) {
                    world.reach(Situation.RESET_OF_RESUMED_LISTENER);
                    copy.discardResumedEntries();
                }
            });
        }
    }

    /** Overrides each method as a proxy does, although its target takes only changes. */
    private final class Wrapper extends ListenerOfResets {

        private final MapListener<Value> target = super::onChanges;
        private boolean hasHadGap;

        @Override
        public void onSnapshot(List<MapEntry<Value>> entries, Version head) throws Exception {
            target.onSnapshot(entries, head);
        }

        @Override
        public void onReset(Version from, Version to) throws Exception {
            super.onReset(from, to);
            target.onReset(from, to);
        }

        /** The node holds no keys for a resumed listener that appears to take snapshots, so its first reset repeats all entries. */
        @Override
        public void onError(Throwable error) {
            if (error instanceof SkippedChangesException && resumes && !hasHadGap) {
                hasHadGap = true;
                copy.discardAllEntries();
            } else {
                super.onError(error);
            }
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
        check(feedState == FeedState.CURRENT, "F17", "ends as %s", feedState);
        copy.checkAtRest();
    }
}
