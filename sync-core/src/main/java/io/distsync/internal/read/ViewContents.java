package io.distsync.internal.read;

import io.distsync.internal.context.TopicFormat;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The visible entries of a view. Each entry shows the value from the feed, or a newer write of this node. The single
 * state is the entry with the empty key.
 *
 * @param <T> the type of the topic's values
 */
final class ViewContents<T> {

    /*
     * Threads. Any thread may call single(), entry() and hasEntries(). The monitor of the replica guards the rest.
     *
     * Own writes. Only a newer value replaces an entry, so the feed does not revert a write of this node
     * (read-your-writes). A deletion leaves a tombstone until the feed has passed it, so an older change cannot restore
     * the entry.
     *
     * Lost writes. A store can lose acknowledged writes, for example in a failover. When the feed is current again
     * after an interruption, it has delivered every earlier write that still exists. The remaining own writes are lost,
     * and their entries revert to `feedValues`.
     *
     * Resets. The snapshot of a reset is requested after the feed has ceased to be current. An own write from before that
     * moment is in the snapshot, or it is lost. A later own write can be newer than the snapshot, and stays visible.
     *
     * Undecodable values. An entry whose newest value cannot be decoded keeps its last good value. After a reset, that
     * value may belong to a lost history. Its version is then not comparable with new versions, so any good value
     * replaces it.
     */

    private final TopicFormat<T> format;
    private volatile ConcurrentHashMap<String, ViewValue<T>> entries = new ConcurrentHashMap<>(0);
    private volatile ViewValue<T> single;

    private Version newestOwnWrite = Version.ABSENT;

    /** The newest own write from before an interruption of the feed. Cleared when the feed is current again. */
    private @Nullable Version newestUnconfirmedWrite;

    /** The newest own write that the snapshot of a reset replaces in any case. */
    private Version newestWriteBeforeReset = Version.ABSENT;

    /** The values from the feed for the entries that show a newer own write. */
    private final Map<String, ViewValue<T>> feedValues = new HashMap<>(0);

    /** The keys whose newest value is undecodable. A key maps to true if it shows a value from before a reset. */
    private final Map<String, Boolean> undecodable = new HashMap<>(0);

    ViewContents(TopicFormat<T> format) {
        this.format = format;
        this.single = ViewValue.absent(format, Version.ABSENT);
    }

    // --- reading ----------------------------------------------------------------------------------------------------

    ViewValue<T> single() {
        return single;
    }

    /** Returns the value of a key, or {@code null} if the key is absent. */
    @Nullable
    ViewValue<T> entry(String key) {
        ViewValue<T> found = key.isEmpty() ? single : entries.get(key);
        return found == null || !found.present() ? null : found;
    }

    /** Passes on the entries as the feed has delivered them, without the single state. */
    void forEachOfFeed(BiConsumer<String, ViewValue<T>> action) {
        entries.forEach((key, visible) -> {
            ViewValue<T> value = feedValues.getOrDefault(key, visible);
            if (value.present()) {
                action.accept(key, value);
            }
        });
    }

    /** Returns the keys apart from the single state. The iterator returns each key once that exists until the iteration ends. */
    Iterator<String> keyIterator() {
        return entries.keySet().iterator();
    }

    /** Returns an entry as the feed has delivered it, or {@code null} if it is absent. */
    @Nullable
    ViewValue<T> ofFeed(String key) {
        ViewValue<T> value = feedValues.getOrDefault(key, entries.get(key));
        return value == null || !value.present() ? null : value;
    }

    int size() {
        return entries.size();
    }

    /** Returns whether the view has entries besides the single state. */
    boolean hasEntries() {
        return !entries.isEmpty();
    }

    /** Returns all entries, including the single state. */
    Map<String, ViewValue<T>> copy() {
        Map<String, ViewValue<T>> copy = new HashMap<>();
        if (single.present()) {
            copy.put("", single);
        }
        entries.forEach((key, value) -> {
            if (value.present()) {
                copy.put(key, value);
            }
        });
        return copy;
    }

    /** Returns the keys of {@link #copy()}. */
    List<String> keys() {
        List<String> keys = new ArrayList<>(single.present() ? List.of("") : List.of());
        entries.forEach((key, value) -> {
            if (value.present()) {
                keys.add(key);
            }
        });
        return keys;
    }

    /** Returns the size of {@link #copy()}. Only a key with an own write or an undecodable value can have a tombstone. */
    int count() {
        long tombstones = Stream.concat(feedValues.keySet().stream(), undecodable.keySet().stream())
                .distinct()
                .map(entries::get)
                .filter(value -> value != null && !value.present())
                .count();
        return entries.size() - (int) tombstones + (single.present() ? 1 : 0);
    }

    /** Returns the keys whose newest value cannot be decoded. */
    Set<String> undecodableKeys() {
        return undecodable.keySet();
    }

    /** Returns whether the newest value of every entry could be decoded. */
    boolean isComplete() {
        return undecodable.isEmpty();
    }

    // --- own writes -------------------------------------------------------------------------------------------------

    /** Shows the last known write of this service until the first snapshot. */
    void seed(ViewValue<T> written) {
        single = written;
        newestOwnWrite = written.version();
        newestUnconfirmedWrite = newestOwnWrite;
    }

    /** Shows a write of this service, unless the feed has already delivered a newer value. */
    void write(String key, ViewValue<T> written) {
        newestOwnWrite = written.version().isNewerThan(newestOwnWrite) ? written.version() : newestOwnWrite;
        ViewValue<T> visible = key.isEmpty() ? single : entries.get(key);
        if (visible != null && !written.version().isNewerThan(visible.version()) && !isOutdated(key)) {
            return;
        }
        undecodable.replace(key, false); // removed when the feed has passed this write
        if (key.isEmpty()) {
            single = written;
        } else {
            feedValues.putIfAbsent(key, visible == null ? ViewValue.absent(format, Version.ABSENT) : visible);
            entries.put(key, written);
        }
    }

    /** Marks all own writes so far as unconfirmed. Called when the feed resumes after an interruption. */
    void expectOwnWrites() {
        newestUnconfirmedWrite = newestOwnWrite;
    }

    /** Makes the snapshot of a reset replace all own writes so far. */
    void expectOwnWritesInReset() {
        newestWriteBeforeReset = newestOwnWrite;
    }

    /**
     * Reverts the unconfirmed writes that the feed has not delivered. Called when the feed is current again.
     *
     * @param delivered the single state as the feed has delivered it
     */
    void revertLostWrites(ViewValue<T> delivered) {
        Version last = newestUnconfirmedWrite;
        if (last == null) {
            return;
        }
        newestUnconfirmedWrite = null;
        if (single.version().isNewerThan(delivered.version())
                && !single.version().isNewerThan(last)
                && !keepOutdated("")) {
            single = delivered;
        }
        feedValues.entrySet().removeIf(each -> {
            String key = each.getKey();
            ViewValue<T> visible = entries.get(key);
            if (visible == null) {
                return true;
            }
            if (visible.version().isNewerThan(last)) {
                return false; // written after the interruption
            }
            if (!keepOutdated(key)) {
                show(key, each.getValue());
            }
            return true;
        });
    }

    /** Keeps a lost write visible if the stored value is undecodable. Returns whether the write is kept. */
    private boolean keepOutdated(String key) {
        return undecodable.replace(key, true) != null;
    }

    // --- the feed ---------------------------------------------------------------------------------------------------

    /** Shows a value that the feed has delivered, unless this service has written a newer one. */
    void applyFromFeed(String key, ViewValue<T> delivered) {
        if (key.isEmpty()) {
            single = newer(key, single, delivered);
        } else {
            entries.compute(key, (unusedKey, visible) -> {
                ViewValue<T> newest = visible == null ? delivered : newer(key, visible, delivered);
                boolean feedHasPassed = trackFeedValue(key, newest, delivered);
                return !newest.present() && feedHasPassed ? null : newest;
            });
        }
        undecodable.remove(key);
    }

    /** Marks the newest value of an entry as undecodable. The last good value stays visible. */
    void markUndecodable(String key) {
        undecodable.put(key, isOutdated(key));
    }

    /**
     * Applies the single state of a snapshot. An own write remains if the snapshot cannot contain it yet.
     *
     * @param stored the value, or {@code null} if the state is absent or undecodable
     * @param delivered the single state as the feed has delivered it before
     */
    void loadSingle(
            @Nullable ViewValue<T> stored, boolean exists, Version head, ViewValue<T> delivered, boolean afterReset) {
        boolean keepsOwnWrite = single.version().isNewerThan(delivered.version())
                && single.version().isNewerThan(lastReplacedWrite(head, afterReset));
        undecodable.remove("");
        if (exists && stored == null) {
            undecodable.put("", afterReset && !keepsOwnWrite);
        } else if (!keepsOwnWrite) {
            single = stored == null ? ViewValue.absent(format, Version.ABSENT) : stored;
        }
    }

    /**
     * Takes over the entries of a snapshot. They replace earlier values regardless of their versions, apart from the own writes
     * that the snapshot cannot contain yet.
     *
     * @param skipped the keys of undecodable entries, which keep their last good values
     */
    void loadEntries(
            ConcurrentHashMap<String, ViewValue<T>> stored, Set<String> skipped, Version head, boolean afterReset) {
        Version replaced = lastReplacedWrite(head, afterReset);
        stored.remove("");
        feedValues.keySet().removeIf(key -> {
            ViewValue<T> visible = entries.get(key);
            return visible == null || !visible.version().isNewerThan(replaced);
        });
        feedValues.replaceAll((key, former) -> {
            ViewValue<T> ofFeed = stored.put(key, Objects.requireNonNull(entries.get(key)));
            return ofFeed == null ? ViewValue.absent(format, Version.ABSENT) : ofFeed;
        });
        undecodable.keySet().removeIf(key -> !key.isEmpty());
        for (String key : skipped) {
            if (!key.isEmpty()) {
                stored.compute(key, (same, none) -> entries.get(key));
                undecodable.put(key, afterReset && !feedValues.containsKey(key));
            }
        }
        entries = stored;
    }

    private Version lastReplacedWrite(Version head, boolean afterReset) {
        return afterReset && newestWriteBeforeReset.isNewerThan(head) ? newestWriteBeforeReset : head;
    }

    /** Drops the entries apart from the single state. */
    void clear() {
        entries = new ConcurrentHashMap<>(0);
        feedValues.clear();
    }

    private void show(String key, ViewValue<T> value) {
        if (key.isEmpty()) {
            single = value;
        } else if (value.present()) {
            entries.put(key, value);
        } else {
            entries.remove(key);
        }
    }

    private ViewValue<T> newer(String key, ViewValue<T> visible, ViewValue<T> next) {
        return visible.version().isNewerThan(next.version()) && !isOutdated(key) ? visible : next;
    }

    /** Returns whether an entry shows a value from before a reset. */
    private boolean isOutdated(String key) {
        return Boolean.TRUE.equals(undecodable.get(key));
    }

    /**
     * Returns whether the feed has reached the visible value. Otherwise records the feed's value for a later revert.
     */
    private boolean trackFeedValue(String key, ViewValue<T> visible, ViewValue<T> delivered) {
        boolean passed = !visible.version().isNewerThan(delivered.version());
        if (!feedValues.isEmpty() || !passed) {
            if (passed) {
                feedValues.remove(key);
            } else {
                feedValues.put(key, delivered);
            }
        }
        return passed;
    }
}
