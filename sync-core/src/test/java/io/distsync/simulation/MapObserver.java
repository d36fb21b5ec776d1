package io.distsync.simulation;

import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.backend.Change;
import io.distsync.backend.Scope;
import io.distsync.version.Version;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A listener of the whole map, on a replica or on a subscription of its own. It keeps a copy of the entries, as an application would.
 * The listener either receives snapshots, or only changes as a lambda does.
 */
final class MapObserver extends Observer {

    private static final String REPLICA = "replica";

    private final boolean hasReplica;
    private final Map<String, Version> copy = new HashMap<>();
    private @Nullable MapReplica<Value> replica;
    private boolean awaitsSnapshot = true;

    /** The pages of a snapshot can be newer than its head, but not newer than this version. */
    private Version headAtSnapshot = Version.ABSENT;

    /** The version of the last snapshot or change that the listener has received. */
    private Version position = Version.ABSENT;

    private MapObserver(Simulation world, SimulatedNode node, SyncMap<Value> map, WriteLedger ledger, String kind) {
        super(world, node, map.topic().name(), ledger, kind);
        hasReplica = kind.equals(REPLICA);
    }

    static MapObserver onReplica(Simulation world, SimulatedNode node, SyncMap<Value> map, WriteLedger ledger) {
        MapObserver observer = new MapObserver(world, node, map, ledger, REPLICA);
        var unused = map.replicaAsync().thenAccept(replica -> {
            observer.replica = replica;
            replica.onChange(observer.anyListener());
            observer.onOpened(replica);
        });
        return observer;
    }

    static MapObserver following(Simulation world, SimulatedNode node, SyncMap<Value> map, WriteLedger ledger) {
        MapObserver observer = new MapObserver(world, node, map, ledger, "subscription");
        observer.onOpened(map.follow(Scope.entries(), Version.ABSENT, observer.anyListener()));
        return observer;
    }

    private MapListener<Value> anyListener() {
        return world.random.nextBoolean() ? new ListenerOfSnapshots() : new ListenerOfChanges();
    }

    private class ListenerOfChanges implements MapListener<Value> {

        /** The first call after a reset can carry the difference between the copy and a snapshot. */
        @Override
        public void onChanges(List<MapChange<Value>> changes) {
            onCall(() -> {
                note("receives %d changes up to %s", changes.size(), versionOf(changes.get(changes.size() - 1)));
                boolean inferred = awaitsSnapshot;
                if (inferred) {
                    onLoaded();
                }
                changes.forEach(change -> apply(change, inferred));
                position = versionOf(changes.get(changes.size() - 1));
            });
        }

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
            });
        }

        @Override
        public void onError(Throwable error) {
            check(node.process.isDead(), "F12", "receives %s", error);
        }
    }

    private final class ListenerOfSnapshots extends ListenerOfChanges {

        @Override
        public void onSnapshot(List<MapEntry<Value>> entries, Version head) {
            onCall(() -> {
                note("receives a snapshot of %d entries at %s", entries.size(), head);
                check(awaitsSnapshot, "F9", "receives a second snapshot without a reset");
                onLoaded();
                position = head;
                copy.clear();
                for (MapEntry<Value> entry : entries) {
                    ledger.checkIsStored(node, entry.key(), entry.versioned());
                    copy.put(entry.key(), entry.versioned().version());
                }
            });
        }

        @Override
        public void onChanges(List<MapChange<Value>> changes) {
            onCall(() -> {
                note("receives %d changes up to %s", changes.size(), versionOf(changes.get(changes.size() - 1)));
                check(!awaitsSnapshot, "B47", "receives changes before its snapshot");
                for (MapChange<Value> change : changes) {
                    checkContinues(change, changes.size());
                    if (versionOf(change).isNewerThan(copy.getOrDefault(change.key(), Version.ABSENT))) {
                        apply(change, false);
                    }
                }
            });
        }

        private void checkContinues(MapChange<Value> change, int changesInCall) {
            Change stored = stored(change.key(), versionOf(change));
            check(
                    stored != null && stored.previousLink() == position.link(),
                    "F1",
                    "has missed or repeated a change between %s and %s",
                    position,
                    versionOf(change));
            check(stored != null && stored.count() == changesInCall, "F21", "receives a part of a commit");
            position = versionOf(change);
        }
    }

    private void onLoaded() {
        awaitsSnapshot = false;
        headAtSnapshot = journal.newest();
    }

    private void apply(MapChange<Value> change, boolean inferred) {
        String key = change.key();
        Version version = versionOf(change);
        ledger.checkIsStored(node, key, change.versioned());
        boolean isGuess = inferred && change.cause() == Change.Cause.DELETE && stored(key, version) == null;
        check(change.removalInferred() == isGuess, "F35", "is misled about the removal of '%s'", key);
        if (!isGuess) {
            Change stored = stored(key, version);
            check(stored != null && stored.cause() == change.cause(), "S11", "receives a wrong cause for '%s'", key);
        }
        if (!inferred && version.isNewerThan(headAtSnapshot)) {
            Version known = copy.getOrDefault(key, Version.ABSENT);
            check(change.previous().equals(known), "S32", "has '%s' at %s, not %s", key, known, change.previous());
        }
        copy.compute(key, (same, former) -> change.versioned().present() ? version : null);
    }

    @Override
    void checkShowsOwnWrite(String key, Version written) {
        if (replica != null) {
            ledger.checkShowsOwnWrite(node, key, written, replica.get(key).orElse(null));
        }
    }

    @Override
    void checkHasReached(Version head) {
        check(
                !hasReplica || (replica != null && replica.status().isCurrent()),
                "F17",
                "is not current on a healthy store");
        check(isSlow() || !head.isNewerThan(position), "F33", "stays at %s on a healthy store", position);
    }

    @Override
    void checkAtRest() {
        checkEqualsStore("listener", copy);
        if (replica != null) {
            check(replica.status().isCurrent(), "F17", "is not current on a healthy store");
            Map<String, Version> shown = new HashMap<>();
            replica.entries().forEach((key, entry) -> shown.put(key, entry.version()));
            checkEqualsStore("view", shown);
        }
    }

    private void checkEqualsStore(String part, Map<String, Version> shown) {
        Map<String, Version> stored = journal.entriesAt(journal.head());
        TreeSet<String> keys = new TreeSet<>(stored.keySet());
        keys.addAll(shown.keySet());
        for (String key : keys) {
            Version own = shown.getOrDefault(key, Version.ABSENT);
            Version right = stored.getOrDefault(key, Version.ABSENT);
            check(own.equals(right), "F5", "has a %s that ends with '%s' at %s, not %s", part, key, own, right);
        }
    }

    private static Version versionOf(MapChange<Value> change) {
        return change.versioned().version();
    }
}
