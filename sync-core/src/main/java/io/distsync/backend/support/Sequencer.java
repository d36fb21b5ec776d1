package io.distsync.backend.support;

import io.distsync.backend.Change;
import io.distsync.backend.History;
import io.distsync.backend.Page;
import io.distsync.version.Version;
import java.util.List;

/**
 * Turns an unreliable feed into whole commits in the order of the topic. The input may be late, duplicated, reordered,
 * incomplete, or part of a rewound history.
 *
 * <p>A sequencer is a pure state machine without I/O, clock or lock. Only one thread at a time may use it, and its
 * {@link Output} must not call back into it.
 */
/*
 * Links. A revision alone proves nothing, because a rewound topic reuses revisions. The link of a change hashes the
 * whole history up to that change. If the previous link of a change equals the link of the position, nothing is missing
 * between them, even across epochs.
 *
 * Rules.
 * - A whole commit that links to the position is delivered.
 * - A partial commit that links to the position is buffered until it is complete.
 * - A change that was delivered recently is dropped.
 * - A newer change that does not link is buffered and causes a log read (a gap, or a new epoch).
 * - Any other change causes a log read (an old duplicate, a change of a lost history, or a rewind).
 * - A head that differs from the position causes a log read.
 *
 * Resets. Only the log knows the current history. It either continues the position or responds with Gone. A message
 * from the feed may be outdated, so the sequencer consults the log before it resets a listener.
 *
 * Timing. A log read resolves only the input that arrived before the read started. Suspicious input during a read
 * causes another read. Earlier input that the log does not contain belongs to a lost history and is dropped, so it
 * cannot cause reads for ever.
 *
 * Sources. A client-side position, a log that reports compaction, and recovery from a snapshot follow etcd's watch
 * (etcd.io/docs, "Watch") and Kafka's consumers (OFFSET_OUT_OF_RANGE). The link also detects a rewind after new writes
 * have passed the old position. KIP-320 adds an epoch to Kafka's positions for the same reason.
 */
interface Sequencer {

    /** The phases of a sequencer. */
    enum Phase {
        /** Awaits a snapshot or a start position. */
        NO_POSITION,

        /** Awaits a page of the log. */
        READING_LOG,

        CAUGHT_UP
    }

    /** Receives the decisions of a sequencer. */
    interface Output {

        /** Delivers the changes of the next commit that are in scope. The list is never modified afterwards. */
        void deliver(List<Change> commit);

        /** Requests the log after a position, for {@link Sequencer#page}. At most one request is pending. */
        void requestLog(Version after);

        /**
         * Reports that the position was trimmed or is not part of the current history. The sequencer buffers its input
         * until {@link Sequencer#resume} or a snapshot provides a new position.
         */
        void reset(Version from, History.Gone gone);
    }

    /**
     * Accepts changes from the feed, as {@link Follower#live} specifies. The caller must not modify the list
     * afterwards.
     */
    void live(List<Change> changes);

    /**
     * Accepts a whole commit that does not link to the previous commit of the feed. A sequencer that sees the whole
     * topic detects gaps itself.
     */
    default void liveAfterGap(List<Change> commit) {
        live(commit);
    }

    /** Accepts a head that the topic had at an earlier time. */
    void head(Version head);

    /** Requests the log after the position, because changes may have been missed. */
    void verify();

    /**
     * Accepts the response to the last {@link Output#requestLog}.
     *
     * @return false if the page does not continue the requested position; the caller must then retry the read
     */
    boolean page(History page);

    /**
     * Prepares for a snapshot read. The snapshot supersedes all earlier input.
     *
     * @param attached whether the feed is attached and will therefore deliver all changes after the snapshot
     */
    void awaitSnapshot(boolean attached);

    /** Returns whether a snapshot after a reset proves that nothing in scope has changed since the last delivery. */
    boolean isUnchangedIn(Page page);

    /** Accepts a snapshot page. After the last page, the sequencer continues from the head of the first page. */
    void snapshot(Page page);

    /** Continues from a position without a snapshot. */
    void resume(Version position);

    /** Returns the version up to which the listener has received all changes in scope. */
    Version position();

    /** Returns whether neither a snapshot nor a log read is pending. */
    boolean isCaughtUp();
}
