package io.distsync.error;

import io.distsync.version.Version;

/**
 * Signals to a subscriber that it missed changes, because its buffer overflowed or the history was lost. A new
 * subscription starts from the current state.
 */
public final class SkippedChangesException extends SyncException {

    private static final long serialVersionUID = 1L;

    private final transient Version from;
    private final transient Version to;

    /** Creates an exception for the changes after {@code from}, up to and including {@code to}. */
    public SkippedChangesException(Version from, Version to) {
        super("changes after " + from + " up to " + to
                + " were skipped; subscribe again to continue from the current state");
        this.from = from;
        this.to = to;
    }

    /** Returns the last version that was delivered. */
    public Version from() {
        return from;
    }

    /** Returns the version at which the feed continues. */
    public Version to() {
        return to;
    }
}
