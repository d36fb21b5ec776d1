package io.distsync.backend.support;

import io.distsync.backend.Change;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.internal.backend.feed.Commits;
import io.distsync.version.Version;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Selects the entries and changes of one subscription. For a key scope, it remembers the delivered versions. Not thread-safe. */
final class ScopeFilter {

    private final Scope scope;
    private final String prefix;

    /** The last delivered version of each key that is known to exist. */
    private final Map<String, Version> versions = new HashMap<>(0);

    /** @param prefix the start of the keys that the pages of all entries need */
    ScopeFilter(Scope scope, String prefix) {
        this.prefix = prefix;
        this.scope = scope;
    }

    boolean hasSnapshots() {
        return !(scope instanceof Scope.Log);
    }

    /** Returns the keys of a key scope, and no keys for any other scope. */
    Set<String> keys() {
        return scope instanceof Scope.Keys keys ? keys.keys() : Set.of();
    }

    /** Selects a page of the snapshot. */
    Selection page(@Nullable String afterKey, int size) {
        return scope instanceof Scope.Keys keys
                ? Selection.keys(List.copyOf(keys.keys()))
                : new Selection.Range(prefix, afterKey, size, Selection.Order.ASCENDING);
    }

    /** Notes the first page of a snapshot that the listener receives. */
    void pass(Page first) {
        if (scope instanceof Scope.Keys) {
            versions.clear();
            first.entries().forEach(entry -> versions.put(entry.key(), entry.version()));
        }
    }

    /** Returns the changes in scope, and notes that the listener receives them. */
    List<Change> pass(List<Change> commit) {
        if (!(scope instanceof Scope.Keys keys)) {
            return commit;
        }
        List<Change> changes = Commits.ofKeys(commit, keys.keys());
        for (Change change : changes) {
            versions.compute(change.key(), (key, former) -> change.isTombstone() ? null : change.version());
        }
        return changes;
    }

    /** Returns whether every key exists in its delivered version. An absent key may have been created and deleted since. */
    boolean isUnchangedIn(Page first) {
        return scope instanceof Scope.Keys
                && first.entries().size() == keys().size()
                && first.entries().stream().allMatch(entry -> entry.version().equals(versions.get(entry.key())));
    }
}
