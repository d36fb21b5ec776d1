package io.distsync.backend.raft.internal.state;

/** The hash of a member's state after the log entry with the given index. */
public record StateDigest(long index, String hash) {

    public void write(Encoder out) {
        out.number(index).text(hash);
    }

    public static StateDigest read(Decoder in) {
        return new StateDigest(in.number(), in.text());
    }
}
