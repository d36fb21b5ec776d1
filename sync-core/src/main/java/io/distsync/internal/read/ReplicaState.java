package io.distsync.internal.read;

import io.distsync.backend.Change;
import io.distsync.backend.Entry;
import io.distsync.backend.FeedState;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.context.TopicFormat;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Merges the feed of a topic with the writes of this node. This class decodes values and decides which of them are visible.
 * It has no lock, thread or clock.
 *
 * <p>The single state exists twice. Listeners receive {@link #delivered()}, which follows the feed strictly. Handles read
 * {@link #contents()}, which may be ahead of the feed by the writes of this node (read-your-writes).
 *
 * @param <T> the type of the topic's values
 */
final class ReplicaState<T> {

    /*
     * Threads. The monitor of the replica guards this object. ViewContents names the reads that need no lock.
     */

    /** Receives the events that a snapshot or a commit produces. */
    interface Events<T> {

        /** Receives each decodable change of the single state. */
        void onStateChange(ViewValue<T> state, Map<String, String> headers);

        /** Reports a skipped value and returns the error for listeners. */
        Throwable onUndecodable(String key, Version version, UndecodableStateException reason);
    }

    /** A snapshot that has been applied, with the errors of its undecodable entries. */
    record AppliedSnapshot(Collection<Entry> entries, List<Throwable> errors, boolean afterReset) {}

    /** The pages received so far. The head is that of the first page, because the feed continues from there. */
    private record PartialSnapshot(Version head, Map<String, Entry> entries) {}

    private final TopicFormat<T> format;
    private final ViewContents<T> contents;

    private FeedState feedState = FeedState.RESYNCING;
    private Version position = Version.ABSENT;
    private @Nullable PartialSnapshot partialSnapshot;
    private boolean resetting;

    /** The version of the single state in the first snapshot. */
    private @Nullable Version loadedVersion;

    private ViewValue<T> delivered;
    private @Nullable Payload deliveredPayload;
    private Map<String, String> deliveredHeaders = Map.of();

    /** The newest version of the single state in the feed, even if its value is undecodable. */
    private Version receivedVersion = Version.ABSENT;

    ReplicaState(TopicFormat<T> format) {
        this.format = format;
        this.contents = new ViewContents<>(format);
        this.delivered = contents.single();
    }

    ViewContents<T> contents() {
        return contents;
    }

    boolean hasSnapshot() {
        return loadedVersion != null;
    }

    @Nullable
    Version loadedVersion() {
        return loadedVersion;
    }

    /** Returns whether the feed has delivered a snapshot, and has then caught up or lost its connection. */
    boolean hasLoaded() {
        return hasSnapshot() && feedState != FeedState.RESYNCING;
    }

    Version position() {
        return position;
    }

    /** Returns the last decodable single state from the feed. */
    ViewValue<T> delivered() {
        return delivered;
    }

    @Nullable
    Payload deliveredPayload() {
        return deliveredPayload;
    }

    Map<String, String> deliveredHeaders() {
        return deliveredHeaders;
    }

    /** Returns the state of the view. A view with an undecodable entry is stale even if its feed is current. */
    FeedState viewState() {
        return feedState == FeedState.CURRENT && !contents.isComplete() ? FeedState.STALE : feedState;
    }

    /** Shows a single state that this node already knows, until the first snapshot arrives. */
    void seed(Version version, Payload payload) {
        try {
            contents.seed(ViewValue.of(format, payload, version));
        } catch (UndecodableStateException e) {
            // reported when the feed delivers the value
        }
    }

    /** Applies a write of this node, unless the feed has already passed it. */
    void applyOwnWrite(Change change) {
        if (!change.version().isNewerThan(position)) {
            return;
        }
        try {
            contents.write(change.key(), ViewValue.of(format, change));
        } catch (UndecodableStateException e) {
            // reported when the feed delivers the value
        }
    }

    /** Collects a page, and applies the whole snapshot with its last page. Returns {@code null} for earlier pages. */
    @Nullable
    AppliedSnapshot applyPage(Page page, Events<T> events) {
        PartialSnapshot snapshot =
                partialSnapshot == null ? new PartialSnapshot(page.head(), new HashMap<>()) : partialSnapshot;
        Map<String, Entry> entries = snapshot.entries();
        page.entries().forEach(entry -> entries.put(entry.key(), entry));
        if (page.more()) {
            partialSnapshot = snapshot;
            return null;
        }
        partialSnapshot = null;
        position = snapshot.head();
        AppliedSnapshot applied = new AppliedSnapshot(entries.values(), replaceAll(entries, events), resetting);
        resetting = false;
        loadedVersion = loadedVersion == null ? delivered.version() : loadedVersion;
        return applied;
    }

    /** Applies a commit from the feed. Returns whether it changed the single state. */
    boolean applyCommit(List<Change> changes, Events<T> events) {
        Version before = delivered.version();
        boolean singleChanged = false;
        for (int i = 0; i < changes.size(); i++) {
            Change change = changes.get(i);
            if (!change.key().isEmpty()) {
                applyToEntry(change, events);
            } else if (change.version().isNewerThan(receivedVersion)) {
                applyToSingle(change, events);
                singleChanged = true;
            }
        }
        position = changes.get(changes.size() - 1).version();
        if (singleChanged) {
            showSingle(before); // only now, so that handles never read a state from the middle of a commit
        }
        return singleChanged;
    }

    /** Makes the next snapshot replace all entries, regardless of their versions. */
    void beginReset(Version from, Version to) {
        if (feedState == FeedState.CURRENT || !to.isNewerThan(from)) {
            contents.expectOwnWritesInReset();
        }
        resetting = true;
        partialSnapshot = null;
    }

    /** Applies the state of the feed, which may revert writes that the store has lost. Returns whether it changed. */
    boolean applyFeedState(FeedState next) {
        if (next == feedState) {
            return false;
        }
        if (feedState == FeedState.CURRENT) {
            contents.expectOwnWritesInReset();
        } else if (feedState == FeedState.STALE && next == FeedState.RESYNCING) {
            contents.expectOwnWrites();
        } else if (next == FeedState.CURRENT) {
            contents.revertLostWrites(delivered);
        }
        feedState = next;
        return true;
    }

    private List<Throwable> replaceAll(Map<String, Entry> stored, Events<T> events) {
        Map<String, ViewValue<T>> decoded = new HashMap<>();
        Set<String> skipped = new HashSet<>(0);
        List<Throwable> errors = new ArrayList<>(0);
        for (Entry entry : stored.values()) {
            try {
                decoded.put(entry.key(), ViewValue.of(format, entry.payload(), entry.version()));
            } catch (UndecodableStateException e) {
                skipped.add(entry.key());
                MapItem.Failed.add(errors, events.onUndecodable(entry.key(), entry.version(), e));
            }
        }
        if (resetting) {
            contents.reset(decoded, skipped, position, delivered);
        } else {
            contents.load(decoded, skipped, position);
        }
        loadSingle(stored.get(""), decoded.get(""));
        return errors;
    }

    private void loadSingle(@Nullable Entry stored, @Nullable ViewValue<T> decoded) {
        receivedVersion = stored == null ? Version.ABSENT : stored.version();
        if (stored == null) {
            setDelivered(ViewValue.absent(format, Version.ABSENT), null, Map.of());
        } else if (decoded == null) {
            setDelivered(delivered, null, Map.of()); // keeps the last good value
        } else {
            setDelivered(decoded, stored.payload(), Map.of());
        }
    }

    private void applyToEntry(Change change, Events<T> events) {
        try {
            contents.applyFromFeed(change.key(), ViewValue.of(format, change));
        } catch (UndecodableStateException e) {
            events.onUndecodable(change.key(), change.version(), e);
            contents.markUndecodable(change.key());
        }
    }

    private void applyToSingle(Change change, Events<T> events) {
        receivedVersion = change.version();
        try {
            setDelivered(ViewValue.of(format, change), change.payload(), change.headers());
            events.onStateChange(delivered, deliveredHeaders);
        } catch (UndecodableStateException e) {
            events.onUndecodable("", change.version(), e);
        }
    }

    private void showSingle(Version before) {
        if (!delivered.version().equals(before)) {
            contents.applyFromFeed("", delivered);
        }
        if (!delivered.version().equals(receivedVersion)) {
            contents.markUndecodable("");
        }
    }

    private void setDelivered(ViewValue<T> state, @Nullable Payload payload, Map<String, String> headers) {
        delivered = state;
        deliveredPayload = payload;
        deliveredHeaders = headers;
    }
}
