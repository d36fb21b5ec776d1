package io.distsync.backend.raft;

import io.distsync.backend.raft.internal.disk.Peer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The Raft configuration.
 *
 * @param peers the voters and listeners
 * @param previousVoters the voters before a change that is in progress (joint consensus), otherwise empty
 */
record RaftMembership(List<Peer> peers, List<Peer> previousVoters) {

    static final RaftMembership NONE = new RaftMembership(List.of(), List.of());

    List<Peer> voters() {
        return peers.stream().filter(Peer::voter).toList();
    }

    /** Returns the current and the previous members. */
    Stream<Peer> all() {
        return Stream.concat(peers.stream(), previousVoters.stream()).distinct();
    }

    Optional<Peer> withId(String id) {
        return all().filter(peer -> peer.id().equals(id)).findFirst();
    }

    Optional<Peer> named(String name) {
        return peers.stream().filter(peer -> peer.name().equals(name)).findFirst();
    }

    RaftMembership without(String name) {
        return new RaftMembership(
                peers.stream().filter(peer -> !peer.name().equals(name)).toList(), List.of());
    }

    /** Adds the peer in place of any member with its name. */
    RaftMembership with(Peer peer) {
        return new RaftMembership(
                Stream.concat(without(peer.name()).peers.stream(), Stream.of(peer))
                        .toList(),
                List.of());
    }

    /** Returns whether the ids contain a majority of the voters and, during a change, of the previous voters. */
    boolean isMajority(Set<String> ids) {
        return isMajority(ids, voters()) && (previousVoters.isEmpty() || isMajority(ids, previousVoters));
    }

    private static boolean isMajority(Set<String> ids, List<Peer> voters) {
        return voters.stream().filter(voter -> ids.contains(voter.id())).count() > voters.size() / 2;
    }
}
