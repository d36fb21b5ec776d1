package io.distsync.backend.raft.internal.state;

import java.util.List;

/**
 * The formats of the replicated state. Format 2 adds the commands {@link Command.OpenEpoch}, {@link Command.Reject}, {@link
 * Command.Trim}, {@link Command.Digest}, {@link Command.Load} and {@link Command.RaiseEpoch}, and topics whose changes have
 * several epochs. A cluster stays at format 1 until all its members can read format 2; see {@code LeaderDuties}.
 */
public final class Format {

    public static final int FIRST = 1;
    public static final int CURRENT = 2;

    /** Adds {@link Command.Purge} to the log, but nothing to a snapshot. A cluster needs it only once it removes a topic. */
    public static final int WITH_PURGES = 3;

    private Format() {}

    /** Returns the format of a state with the given {@linkplain StateSnapshot#epochs() epochs}. */
    static int of(List<Lineage> epochs) {
        return epochs.isEmpty() ? FIRST : CURRENT;
    }
}
