package io.distsync.backend;

/**
 * The idempotency key of a commit. Every retry of a commit uses the same request id.
 *
 * @param sender a random number that each sender chooses at startup
 * @param sequence a counter that the sender increments for each commit
 */
public record RequestId(long sender, long sequence) {

    /** The request id of changes that no commit caused, such as an expiry. */
    public static final RequestId NONE = new RequestId(0, 0);

    /** Returns the sender and the sequence in hexadecimal. Text-based stores use this form. */
    @Override
    public String toString() {
        return Long.toHexString(sender) + "-" + Long.toHexString(sequence);
    }
}
