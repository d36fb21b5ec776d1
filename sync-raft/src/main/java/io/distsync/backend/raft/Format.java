package io.distsync.backend.raft;

/**
 * The formats of the replicated state. Format 2 adds the commands {@link Command.OpenEpoch}, {@link Command.Reject} and
 * {@link Command.Digest}, and topics whose changes have several epochs. A cluster stays at format 1 until all its members
 * can read format 2; see {@link LeaderDuties}.
 */
final class Format {

    static final int FIRST = 1;
    static final int CURRENT = 2;

    private Format() {}

    /** Returns the format of a state with the given {@linkplain Snapshot#epoch() epoch}. */
    static int of(long epoch) {
        return epoch == 0 ? FIRST : CURRENT;
    }
}
