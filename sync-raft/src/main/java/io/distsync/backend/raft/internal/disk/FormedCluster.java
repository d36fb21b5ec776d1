package io.distsync.backend.raft.internal.disk;

import io.distsync.backend.raft.internal.state.Decoder;
import io.distsync.backend.raft.internal.state.Encoder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;

/**
 * One formation of a cluster.
 *
 * @param id a random id, which distinguishes clusters with the same name
 * @param founders the first Raft configuration
 */
public record FormedCluster(UUID id, List<Peer> founders) {

    /** Returns the directory in which Ratis keeps the log and the snapshots. */
    public Path storage(Path memberDirectory) {
        return memberDirectory.resolve(MemberDirectory.RATIS).resolve(id.toString());
    }

    /**
     * Returns the configuration that Ratis uses whenever it knows no other. It is empty, so that the member cannot vote,
     * except for a founder that has not applied any configuration yet. The founders may long have lost their majority.
     */
    public RaftGroup initialGroup(Peer self, Path memberDirectory) {
        boolean founding = founders.stream().anyMatch(founder -> founder.id().equals(self.id()))
                && !new MembershipFile(storage(memberDirectory)).exists();
        List<Peer> peers = founding ? founders : List.of();
        return RaftGroup.valueOf(
                RaftGroupId.valueOf(id), peers.stream().map(Peer::toRatis).toList());
    }

    /**
     * Returns the only founder, if there is one, at its configured address. The first log entry may list it at an address
     * from before the cluster grew, and Ratis keeps the first address that it learns for an id.
     */
    public List<RaftPeer> loneFounderAt(Map<String, Address> voters) {
        Address address = founders.size() == 1 ? voters.get(founders.get(0).name()) : null;
        return address == null
                ? List.of()
                : List.of(new Peer(founders.get(0).id(), address.toString(), true).toRatis());
    }

    void write(Encoder out) {
        out.text(id.toString()).list(founders, founder -> founder.write(out));
    }

    static FormedCluster read(Decoder in) {
        return new FormedCluster(UUID.fromString(in.text()), in.list(() -> Peer.read(in)));
    }
}
