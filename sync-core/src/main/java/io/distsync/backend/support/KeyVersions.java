package io.distsync.backend.support;

import io.distsync.backend.Change;
import io.distsync.backend.Page;
import io.distsync.version.Version;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The keys of a subscription, with the version that the listener has last received for each key. Not thread-safe. */
final class KeyVersions {

    private static final int RECENT_VERSIONS = 16;

    private final Set<String> keys;
    private final RecentVersions recent = new RecentVersions(RECENT_VERSIONS);

    /** Maps an absent key to {@link Version#ABSENT}. Without a snapshot, a key is unknown until its first change. */
    private final Map<String, Version> versions = new HashMap<>();

    KeyVersions(Collection<String> keys) {
        this.keys = Set.copyOf(keys);
    }

    /** Returns the changes of these keys. */
    List<Change> filter(List<Change> changes) {
        for (Change change : changes) {
            if (!keys.contains(change.key())) {
                return changes.stream()
                        .filter(each -> keys.contains(each.key()))
                        .toList();
            }
        }
        return changes;
    }

    /** Returns whether the changes are newer than the position, and each names the known version of its key. */
    boolean areContinuedBy(List<Change> changes, Version position) {
        Map<String, Version> withinCommit = new HashMap<>(2);
        Version last = position;
        for (Change change : changes) {
            Version expected = withinCommit.getOrDefault(change.key(), versions.get(change.key()));
            if (!change.version().isNewerThan(last) || !change.previous().equals(expected)) {
                return false;
            }
            withinCommit.put(change.key(), versionAfter(change));
            last = change.version();
        }
        return true;
    }

    /** Returns whether all changes are known duplicates. */
    boolean haveSeen(List<Change> changes) {
        return changes.stream()
                .allMatch(change -> recent.contains(change.version()) || isAt(change.key(), change.version()));
    }

    /** Returns whether every key exists in its known version. An absent key may have been created and deleted since. */
    boolean areUnchangedIn(Page snapshot) {
        return snapshot.entries().size() == keys.size()
                && snapshot.entries().stream().allMatch(entry -> isAt(entry.key(), entry.version()));
    }

    void load(Page snapshot) {
        keys.forEach(key -> versions.put(key, Version.ABSENT));
        snapshot.entries().forEach(entry -> versions.replace(entry.key(), entry.version()));
        recent.clear();
        recent.add(snapshot.head());
    }

    void apply(List<Change> changes) {
        for (Change change : changes) {
            versions.put(change.key(), versionAfter(change));
            recent.add(change.version());
        }
    }

    private boolean isAt(String key, Version version) {
        return version.equals(versions.get(key));
    }

    private static Version versionAfter(Change change) {
        return change.isTombstone() ? Version.ABSENT : change.version();
    }
}
