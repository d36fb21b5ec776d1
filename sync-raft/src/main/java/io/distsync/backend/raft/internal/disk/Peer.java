package io.distsync.backend.raft.internal.disk;

import io.distsync.backend.raft.internal.state.Decoder;
import io.distsync.backend.raft.internal.state.Encoder;
import io.distsync.internal.message.Text;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;

/**
 * A member as the Raft configuration lists it.
 *
 * @param id the Raft id: the name, {@code ~} and a suffix that identifies the directory; see {@link Identity}
 */
public record Peer(String id, String address, boolean voter) {

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,100}");

    public static String checkName(String what, String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(what + " must have 1 to 100 characters of A-Z a-z 0-9 . _ -, but is '"
                    + Text.printable(name) + "'");
        }
        return name;
    }

    public static String nameOf(String id) {
        return id.substring(0, id.indexOf('~'));
    }

    public String name() {
        return nameOf(id);
    }

    public RaftPeer toRatis() {
        return RaftPeer.newBuilder()
                .setId(id)
                .setAddress(address)
                .setStartupRole(voter ? RaftPeerRole.FOLLOWER : RaftPeerRole.LISTENER)
                .build();
    }

    public void write(Encoder out) {
        out.text(id).text(address).flag(voter);
    }

    public static Peer read(Decoder in) {
        return new Peer(in.text(), in.text(), in.flag());
    }
}
