package io.distsync.internal.read;

import io.distsync.backend.Change;
import io.distsync.backend.Entry;
import io.distsync.backend.FeedState;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.context.TopicFormat;
import io.distsync.version.Version;
import java.util.List;
import java.util.Map;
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
    interface Events<T> extends Load.Failures {

        /** Receives each decodable change of the single state. */
        void onStateChange(ViewValue<T> state, Change change);

        /** Reports that the first page has provided the single state. */
        void onLoadStarted(Load<T> load, boolean afterReset);

        /** Reports that the contents show the entries of the load. */
        void onLoadCompleted(int entries);
    }

    private final TopicFormat<T> format;
    private final ViewContents<T> contents;

    private FeedState feedState = FeedState.RESYNCING;

    /** The version up to which the contents show the changes of the entries. */
    private Version position = Version.ABSENT;

    /** The pending load. The contents keep their entries until it is complete, but show the single state from its first page on. */
    private @Nullable Load<T> load;

    private boolean hasEntries;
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

    /** Returns whether a load has provided the entries. */
    boolean hasEntries() {
        return hasEntries;
    }

    @Nullable
    Load<T> load() {
        return load;
    }

    @Nullable
    Version loadedVersion() {
        return loadedVersion;
    }

    /** Returns whether the feed has delivered a snapshot, and has then caught up or lost its connection. */
    boolean hasLoaded() {
        return hasEntries && feedState != FeedState.RESYNCING;
    }

    Version position() {
        return position;
    }

    /** Returns the version up to which the feed has delivered the changes. */
    Version feedPosition() {
        return load == null ? position : load.position();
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
        if (!change.version().isNewerThan(change.key().isEmpty() ? feedPosition() : position)) {
            return;
        }
        try {
            contents.write(change.key(), ViewValue.of(format, change));
        } catch (UndecodableStateException e) {
            // reported when the feed delivers the value
        }
    }

    /** Adds a page to the pending load, or starts one. */
    void applyPage(Page page, Events<T> events) {
        Load<T> pending = load;
        if (pending == null) {
            pending = new Load<>(format, page.head());
            load = pending;
            pending.add(page, events);
            loadSingle(page, pending.entries().get(""));
            events.onLoadStarted(pending, resetting);
        } else {
            pending.add(page, events);
        }
    }

    /** Shows the entries of the pending load if its changes have reached the head of its last page. */
    void completeLoadIfDue(Events<T> events) {
        Load<T> pending = load;
        if (pending != null && pending.tryComplete()) {
            load = null;
            position = pending.position();
            contents.loadEntries(pending.entries(), pending.undecodable(), position, resetting);
            resetting = false;
            hasEntries = true;
            events.onLoadCompleted(pending.entries().size());
        }
    }

    /** Applies a commit from the feed. Returns whether it changed the single state. */
    boolean applyCommit(List<Change> changes, Events<T> events) {
        Version before = delivered.version();
        boolean singleChanged = false;
        for (int i = 0; i < changes.size(); i++) {
            Change change = changes.get(i);
            if (change.key().isEmpty()) {
                applyToSingle(change, events);
                singleChanged = true;
            } else if (load == null) {
                applyToEntry(change, events);
            }
        }
        if (load == null) {
            position = changes.get(changes.size() - 1).version();
        } else {
            load.apply(
                    changes,
                    (key, version, reason) -> key.isEmpty() ? reason : events.onUndecodable(key, version, reason));
        }
        if (singleChanged) {
            showSingle(before); // only now, so that handles never read a state from the middle of a commit
        }
        return singleChanged;
    }

    /** Returns the number of entries in the pending load, or else in the contents. */
    int size() {
        return load == null ? contents.size() : load.entries().size();
    }

    /** Drops the entries for good. */
    void clear() {
        abandonLoad();
        hasEntries = false;
        contents.clear();
    }

    private void abandonLoad() {
        if (load != null) {
            load.abandon();
            load = null;
        }
    }

    /** Makes the next snapshot replace all entries, regardless of their versions. */
    void beginReset(Version from, Version to) {
        if (feedState == FeedState.CURRENT || !to.isNewerThan(from)) {
            contents.expectOwnWritesInReset();
        }
        resetting = true;
        abandonLoad();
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

    /** The empty key precedes all others, so the first page decides the single state. */
    private void loadSingle(Page first, @Nullable ViewValue<T> decoded) {
        Entry stored = first.entries().stream()
                .filter(entry -> entry.key().isEmpty())
                .findFirst()
                .orElse(null);
        contents.loadSingle(decoded, stored != null, first.head(), delivered, resetting);
        receivedVersion = stored == null ? Version.ABSENT : stored.version();
        if (stored == null) {
            setDelivered(ViewValue.absent(format, Version.ABSENT), null, Map.of());
        } else if (decoded == null) {
            setDelivered(delivered, null, Map.of()); // keeps the last good value
        } else {
            setDelivered(decoded, stored.payload(), Map.of());
        }
        loadedVersion = loadedVersion == null ? delivered.version() : loadedVersion;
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
            events.onStateChange(delivered, change);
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
