package io.distsync;

import io.distsync.backend.FeedState;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A map listener that records every callback and builds the resulting entries. */
public class MapRecorder<V> implements MapListener<V> {

    private final List<List<MapEntry<V>>> snapshots = new ArrayList<>();
    private final List<MapChange<V>> changes = new ArrayList<>();
    private final List<Version> resets = new ArrayList<>();
    private final List<FeedState> states = new ArrayList<>();
    private final List<Throwable> errors = new ArrayList<>();
    private final Map<String, Versioned<V>> entries = new HashMap<>();

    @Override
    public synchronized void onSnapshot(List<MapEntry<V>> snapshot, Version head) {
        snapshots.add(snapshot);
        entries.clear();
        snapshot.forEach(entry -> entries.put(entry.key(), entry.versioned()));
    }

    @Override
    public synchronized void onChanges(List<MapChange<V>> commitChanges) {
        if (commitChanges.isEmpty()) {
            throw new AssertionError("a commit without changes");
        }
        changes.addAll(commitChanges);
        for (MapChange<V> change : commitChanges) {
            if (change.versioned().present()) {
                entries.put(change.key(), change.versioned());
            } else {
                entries.remove(change.key());
            }
        }
    }

    @Override
    public synchronized void onReset(Version from, Version to) {
        resets.add(from);
    }

    @Override
    public synchronized void onState(FeedState state) {
        states.add(state);
    }

    @Override
    public synchronized void onError(Throwable error) {
        errors.add(error);
    }

    public synchronized List<List<MapEntry<V>>> snapshots() {
        return List.copyOf(snapshots);
    }

    synchronized List<MapChange<V>> changes() {
        return List.copyOf(changes);
    }

    /** Returns the versions of the recorded changes. */
    List<Version> versions() {
        return changes().stream().map(change -> change.versioned().version()).toList();
    }

    /** Returns the {@code from} position of each reset. */
    public synchronized List<Version> resets() {
        return List.copyOf(resets);
    }

    synchronized List<FeedState> states() {
        return List.copyOf(states);
    }

    public synchronized List<Throwable> errors() {
        return List.copyOf(errors);
    }

    /** Returns the value of a key after all recorded snapshots and changes. */
    synchronized V value(String key) {
        Versioned<V> entry = entries.get(key);
        if (entry == null) {
            throw new AssertionError("no entry " + key);
        }
        return entry.value();
    }

    /** Returns the entries after all recorded snapshots and changes. */
    public synchronized Map<String, Versioned<V>> entries() {
        return Map.copyOf(entries);
    }
}
