package io.distsync.backend.raft.internal.state;

import io.distsync.backend.RequestId;
import java.util.List;

/**
 * The commands that one member submits as one log entry.
 *
 * @param term the only term in which the proposal takes effect; members skip it in an entry of another term
 * @param id identifies the proposal when its proposer applies the entry
 * @param commands the commands, encoded by {@link CommandCodec}
 */
public record Proposal(long term, RequestId id, List<byte[]> commands) {

    public void write(Encoder out) {
        out.number(term).number(id.sender()).number(id.sequence()).list(commands, out::bytes);
    }

    public static Proposal read(Decoder in) {
        return new Proposal(in.number(), new RequestId(in.number(), in.number()), in.list(in::bytes));
    }
}
