package io.distsync.event;

import io.distsync.error.NotAppliedException;
import io.distsync.internal.message.Text;

/** Thrown when a stream does not meet the expectation of an append or a deletion. The stream is unchanged. */
public final class WrongVersionException extends NotAppliedException {

    private static final long serialVersionUID = 1L;

    private final long actual;

    /** Creates an exception for a stream whose {@code actual} version does not meet the expectation. */
    public WrongVersionException(String stream, Expected expected, long actual) {
        super("stream '" + Text.quote(stream) + "' has version " + actual + ", but the caller expected " + expected);
        this.actual = actual;
    }

    /** Returns the version of the stream. */
    public long actual() {
        return actual;
    }
}
