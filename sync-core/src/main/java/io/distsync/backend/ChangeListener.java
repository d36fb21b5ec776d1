package io.distsync.backend;

import io.distsync.version.Version;
import java.util.List;

/**
 * Receives the events of one subscription.
 *
 * <p>Calls never overlap and follow the order of the topic. They run on a thread that also commits or reads for other
 * callers. A callback must therefore return quickly, must not block and must not commit to the same topic. If a
 * callback throws, the backend logs the exception and continues with the next event.
 */
public interface ChangeListener {

    /**
     * Receives one page of a snapshot. The pages of a snapshot arrive consecutively, and {@link Page#more()} is false
     * on the last page. A snapshot replaces the previous state: an entry that is in none of its pages no longer exists.
     *
     * <p>The backend reads each page at a different time, so a page may already include a change that {@link
     * #onChanges} delivers later. Apply a change only if it is newer than the local entry for its key.
     */
    void onSnapshot(Page page);

    /** Receives the changes of one commit that are in scope. The listener should make them visible atomically. */
    void onChanges(List<Change> changes);

    /**
     * Signals that the changes between two positions are no longer available, because the log was trimmed or the
     * history was lost or rewound. A snapshot follows unless the scope is {@link Scope.Log}. After a rewind, {@code to}
     * may be older than {@code from}.
     */
    void onReset(Version from, Version to);

    /** Receives the new state of the feed. */
    void onState(FeedState state);

    /**
     * Returns whether this listener would read the entries that the next changes of a keys-only log name. A feed that has to fetch
     * the log anyway may then add to a write the payload that its entry still has. Any thread may call this method at any time.
     */
    default boolean wantsPayloads() {
        return false;
    }
}
