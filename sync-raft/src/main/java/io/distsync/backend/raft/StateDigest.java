package io.distsync.backend.raft;

/** The hash of a member's state after the log entry with the given index. */
record StateDigest(long index, String hash) {

    void write(Encoder out) {
        out.number(index).text(hash);
    }

    static StateDigest read(Decoder in) {
        return new StateDigest(in.number(), in.text());
    }
}
