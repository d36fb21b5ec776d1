package io.distsync.backend.raft.internal.state;

/**
 * Identifies the history of a state by its last entry and its epoch. After a restore or a repair, the cluster reuses
 * terms and indexes, so Raft would accept a log from the lost history as a part of its own. The epochs differ.
 */
public record Lineage(long index, long epoch) {

    /** The lineage of an empty state, which is the start of every history. */
    public static final Lineage EMPTY = new Lineage(-1, 0);

    /** The lineage of a node that has not replayed its log yet. */
    public static final Lineage UNKNOWN = new Lineage(-2, 0);

    public static final String LOST =
            "its log is from a history that a restore or a repair has discarded;" + " start it with an empty directory";

    public void write(Encoder out) {
        out.number(index).number(epoch);
    }

    /** Reads the lineage at the end of a message. */
    public static Lineage read(Decoder in) {
        return new Lineage(in.number(), in.number());
    }
}
