package io.distsync.internal.read;

import io.distsync.backend.Change;
import io.distsync.backend.Entry;
import io.distsync.backend.Page;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.context.TopicFormat;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Merges the pages of a snapshot with the changes that happen meanwhile. Each page is decoded when it arrives. The load is complete when
 * the changes have reached the head of the last page. Its entries then equal those of the store at that version. Not thread-safe.
 */
final class Load<V> {

    /** Reports a skipped value of a page, and returns the error for listeners. */
    interface Failures {
        Throwable onUndecodable(String key, Version version, UndecodableStateException reason);
    }

    private final TopicFormat<V> format;
    private final Version head;
    private final ConcurrentHashMap<String, ViewValue<V>> entries = new ConcurrentHashMap<>(0);

    /** The versions of removals and undecodable values, which an older page or change must not replace. */
    private final Map<String, Version> missing = new HashMap<>(0);

    private final Set<String> undecodable = new HashSet<>(0);
    private final List<MapItem.Stored<V>> paged = new ArrayList<>();
    private final List<Throwable> errors = new ArrayList<>(0);
    private final MapItem.Contents<V> asPaged = new MapItem.Contents<>();
    private MapItem.@Nullable Contents<V> asMerged;
    private Version position;
    private @Nullable Version lastHead;
    private boolean complete;

    /** @param head the head of the first page */
    Load(TopicFormat<V> format, Version head) {
        this.format = format;
        this.head = head;
        this.position = head;
    }

    void add(Page page, Failures failures) {
        for (Entry entry : page.entries()) {
            try {
                ViewValue<V> value = ViewValue.of(format, entry.payload(), entry.version());
                paged.add(new MapItem.Stored<>(entry.key(), value, entry.leaseId()));
                merge(entry.key(), entry.version(), value);
            } catch (UndecodableStateException e) {
                merge(entry.key(), entry.version(), null);
                Throwable error = failures.onUndecodable(entry.key(), entry.version(), e);
                if (errors.size() < Limits.MAX_MUTATIONS) { // bounds the memory for a large snapshot
                    errors.add(error);
                }
            }
        }
        if (!page.more()) {
            lastHead = page.head();
        }
    }

    /** @param skipped receives each change that cannot be decoded */
    void apply(List<Change> commit, Failures skipped) {
        for (Change change : commit) {
            try {
                merge(change.key(), change.version(), ViewValue.of(format, change));
            } catch (UndecodableStateException e) {
                merge(change.key(), change.version(), null);
                var unused = skipped.onUndecodable(change.key(), change.version(), e);
            }
            position = change.version();
        }
    }

    /** @param value {@code null} if it is undecodable */
    private void merge(String key, Version version, @Nullable ViewValue<V> value) {
        ViewValue<V> known = entries.get(key);
        if (!version.isNewerThan(known == null ? missing.getOrDefault(key, Version.ABSENT) : known.version())) {
            return;
        }
        if (value != null && value.present()) {
            entries.put(key, value);
            missing.remove(key);
        } else {
            entries.remove(key);
            if (!complete) {
                missing.put(key, version);
            }
        }
        if (value == null) {
            undecodable.add(key);
        } else {
            undecodable.remove(key);
        }
    }

    /** Returns whether the load has become complete with this call. Its snapshots can then be delivered. */
    boolean tryComplete() {
        // A new epoch alone does not move a position.
        if (complete || lastHead == null || position.link() != lastHead.link()) {
            return false;
        }
        complete = true;
        asPaged.complete(contents(paged));
        if (asMerged != null) {
            asMerged.complete(contents(merged()));
        }
        return true;
    }

    boolean isComplete() {
        return complete;
    }

    /** Gives up an incomplete load, so that listeners skip its snapshots. */
    void abandon() {
        if (!complete) {
            asPaged.abandon();
            if (asMerged != null) {
                asMerged.abandon();
            }
        }
    }

    /** Returns the snapshot for a listener that receives the changes after the current position. */
    MapItem.Snapshot<V> snapshot() {
        if (position.equals(head)) {
            return new MapItem.Snapshot<>(position, asPaged);
        }
        if (complete) {
            return MapItem.Snapshot.of(position, contents(merged()));
        }
        if (asMerged == null) {
            asMerged = new MapItem.Contents<>();
        }
        return new MapItem.Snapshot<>(position, asMerged);
    }

    private List<MapItem.Stored<V>> merged() {
        List<MapItem.Stored<V>> merged = new ArrayList<>(entries.size());
        entries.forEach((key, value) -> merged.add(new MapItem.Stored<>(key, value, null)));
        return merged;
    }

    private MapItem.Entries<V> contents(List<MapItem.Stored<V>> stored) {
        return new MapItem.Entries<>(stored, Set.copyOf(undecodable), Map.copyOf(missing), errors, position);
    }

    Version position() {
        return position;
    }

    /** Returns the live map of the entries. A caller that takes it over must not use this load any more. */
    ConcurrentHashMap<String, ViewValue<V>> entries() {
        return entries;
    }

    /** Returns the keys whose newest value cannot be decoded. */
    Set<String> undecodable() {
        return undecodable;
    }
}
