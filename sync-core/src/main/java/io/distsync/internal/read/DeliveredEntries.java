package io.distsync.internal.read;

import io.distsync.backend.Change.Cause;
import io.distsync.internal.context.TopicFormat;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The versions of the entries that one listener has received. They turn a snapshot into changes for a listener that handles
 * only changes, such as a lambda. Only the listener's task uses an instance.
 */
final class DeliveredEntries<V> {

    private final TopicFormat<V> format;
    private Map<String, Version> versions = new HashMap<>();

    DeliveredEntries(TopicFormat<V> format) {
        this.format = format;
    }

    /** Returns the changes that lead from the delivered entries to the snapshot, ordered by version. */
    List<MapItem.Changed<V>> changesTo(MapItem.Snapshot<V> snapshot) {
        Map<String, Version> vanished = versions;
        versions = new HashMap<>();
        List<MapItem.Changed<V>> changes = new ArrayList<>();
        for (MapItem.Stored<V> entry : snapshot.entries()) {
            Version previous = Objects.requireNonNullElse(vanished.remove(entry.key()), Version.ABSENT);
            versions.put(entry.key(), entry.value().version());
            if (!previous.equals(entry.value().version())) {
                changes.add(new MapItem.Changed<>(entry.key(), entry.value(), previous, Cause.WRITE));
            }
        }
        vanished.forEach((key, previous) -> {
            if (snapshot.undecodableKeys().contains(key)) {
                versions.put(key, Version.ABSENT); // The entry exists, and any later change replaces it.
            } else {
                changes.add(
                        new MapItem.Changed<>(key, ViewValue.absent(format, snapshot.head()), previous, Cause.DELETE));
            }
        });
        changes.sort(Comparator.comparing(change -> change.value().version()));
        return changes;
    }

    /** Returns the changes of a commit that no snapshot has already delivered. */
    List<MapItem.Changed<V>> newAmong(List<MapItem.Changed<V>> commit) {
        List<MapItem.Changed<V>> changes = new ArrayList<>(commit.size());
        for (MapItem.Changed<V> change : commit) {
            Version version = change.value().version();
            if (version.isNewerThan(versions.getOrDefault(change.key(), Version.ABSENT))) {
                changes.add(change);
                if (change.cause() == Cause.WRITE) {
                    versions.put(change.key(), version);
                } else {
                    versions.remove(change.key());
                }
            }
        }
        return changes;
    }
}
