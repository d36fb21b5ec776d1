package io.distsync.internal.read;

import io.distsync.backend.Change.Cause;
import io.distsync.internal.context.TopicFormat;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Collection;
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

    /** An absent version stands for an entry that the listener may have in any version. */
    private Map<String, Version> versions = new HashMap<>();

    DeliveredEntries(TopicFormat<V> format) {
        this.format = format;
    }

    /** Adds keys that the listener may have received before this subscription. */
    void assume(Collection<String> keys) {
        keys.forEach(key -> versions.putIfAbsent(key, Version.ABSENT));
    }

    /**
     * Returns the changes that lead from the delivered entries to a snapshot, ordered by version. They omit each entry that has changed
     * after the head, because the listener receives those changes themselves.
     */
    List<MapItem.Changed<V>> changesTo(MapItem.Entries<V> snapshot, Version head) {
        Map<String, Version> vanished = versions;
        versions = new HashMap<>();
        List<MapItem.Changed<V>> changes = new ArrayList<>();
        for (MapItem.Stored<V> entry : snapshot.stored()) {
            Version previous = vanished.remove(entry.key());
            Version version = entry.value().version();
            if (!version.isNewerThan(head)) {
                versions.put(entry.key(), version);
                if (!version.equals(previous)) {
                    changes.add(new MapItem.Changed<>(
                            entry.key(),
                            entry.value(),
                            Objects.requireNonNullElse(previous, Version.ABSENT),
                            Cause.WRITE));
                }
            } else if (previous != null) {
                versions.put(entry.key(), previous);
            }
        }
        vanished.forEach((key, previous) -> {
            if (snapshot.undecodableKeys().contains(key)) {
                versions.put(key, Version.ABSENT);
            } else if (snapshot.missingSince().getOrDefault(key, head).isNewerThan(head)) {
                versions.put(key, previous);
            } else {
                changes.add(
                        new MapItem.Changed<>(key, ViewValue.inferredRemoval(format, head), previous, Cause.DELETE));
            }
        });
        changes.sort(Comparator.comparing(change -> change.value().version()));
        return changes;
    }

    void apply(List<MapItem.Changed<V>> commit) {
        for (MapItem.Changed<V> change : commit) {
            if (change.cause() == Cause.WRITE) {
                versions.put(change.key(), change.value().version());
            } else {
                versions.remove(change.key());
            }
        }
    }
}
