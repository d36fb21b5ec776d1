package io.distsync.backend.raft.internal.disk;

import io.distsync.backend.raft.internal.state.Decoder;
import io.distsync.backend.raft.internal.state.Encoder;
import java.util.HexFormat;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a member's directory. The Raft id contains a random part, so a member that has lost its directory is
 * a new member under an old name.
 *
 * @param cluster the cluster of the directory, or {@code null} while the directory is empty
 */
public record Identity(
        String clusterName, Peer self, @Nullable FormedCluster cluster) {

    static Identity create(Settings settings) {
        String id = settings.name() + "~"
                + HexFormat.of().toHexDigits(UUID.randomUUID().getLeastSignificantBits());
        return new Identity(settings.cluster(), new Peer(id, settings.address().toString(), settings.isVoter()), null);
    }

    /**
     * Returns the identity under the given settings. Ratis ignores a new address of a known id, so another address or
     * role yields another id. The previous settings yield the previous id again. All these ids share one log and one
     * vote, and a configuration contains at most one of them.
     */
    Identity under(Settings settings) {
        String address = settings.address().toString();
        if (self.address().equals(address) && self.voter() == settings.isVoter()) {
            return this;
        }
        String suffix = HexFormat.of().toHexDigits((address + settings.isVoter()).hashCode());
        return withSelf(new Peer(directoryId(self) + "+" + suffix, address, settings.isVoter()));
    }

    /** Returns whether the peer uses this directory, at any address. */
    public boolean sharesDirectoryWith(Peer peer) {
        return directoryId(self).equals(directoryId(peer));
    }

    private static String directoryId(Peer peer) {
        return peer.id().replaceFirst("\\+.*", "");
    }

    public Identity withSelf(Peer peer) {
        return new Identity(clusterName, peer, cluster);
    }

    Identity withCluster(FormedCluster joined) {
        return new Identity(clusterName, self, joined);
    }

    /** Returns whether the other member belongs to another cluster. */
    public boolean isForeign(Identity other) {
        return !clusterName.equals(other.clusterName)
                || (cluster != null && other.cluster != null && !cluster.equals(other.cluster));
    }

    public void write(Encoder out) {
        self.write(out.text(clusterName));
        out.optional(cluster, present -> present.write(out));
    }

    public static Identity read(Decoder in) {
        return new Identity(in.text(), Peer.read(in), in.optional(() -> FormedCluster.read(in)));
    }
}
