package io.distsync.backend.raft;

import io.distsync.backend.raft.internal.disk.FormedCluster;
import io.distsync.backend.raft.internal.disk.Identity;
import io.distsync.backend.raft.internal.disk.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Decides how a member with an empty directory finds its cluster. A silent voter may hold the only copy of the data, so
 * a cluster forms only if every configured voter reports an empty directory. The voter with the lowest name forms it.
 */
final class BootstrapRule {

    private BootstrapRule() {}

    sealed interface Decision {}

    record Form(List<Peer> founders) implements Decision {}

    record Adopt(FormedCluster cluster) implements Decision {}

    record Wait(String reason) implements Decision {}

    /**
     * Decides the next step.
     *
     * @param own this member's own greeting
     * @param greetings the replies of the other voters, by configured name
     */
    static Decision decide(Reply.Greeting own, Map<String, Reply.Greeting> greetings) {
        for (var reply : greetings.entrySet()) {
            Identity other = reply.getValue().identity();
            if (own.identity().isForeign(other) || !other.self().name().equals(reply.getKey())) {
                return new Wait("the address of member '" + reply.getKey() + "' belongs to member '"
                        + other.self().name() + "' of cluster '" + other.clusterName() + "'");
            }
        }
        List<FormedCluster> clusters = greetings.values().stream()
                .flatMap(greeting -> Stream.ofNullable(greeting.identity().cluster()))
                .distinct()
                .toList();
        return switch (clusters.size()) {
            case 0 -> decideAmongEmpty(own, greetings);
            case 1 -> new Adopt(clusters.get(0));
            default -> new Wait("the members " + new TreeSet<>(greetings.keySet()) + " belong to different clusters");
        };
    }

    private static Decision decideAmongEmpty(Reply.Greeting own, Map<String, Reply.Greeting> greetings) {
        Peer self = own.identity().self();
        List<String> silent = own.voters().stream()
                .filter(name -> !name.equals(self.name()) && !greetings.containsKey(name))
                .toList();
        if (!silent.isEmpty()) {
            return new Wait("the first start needs all members, but " + silent + " did not reply");
        }
        List<Peer> founders = new ArrayList<>(List.of(self));
        for (Reply.Greeting greeting : greetings.values()) {
            Peer other = greeting.identity().self();
            if (!greeting.voters().equals(own.voters())) {
                return new Wait("member '" + other.name() + "' lists the members " + greeting.voters() + " instead of "
                        + own.voters());
            }
            founders.add(other);
        }
        String first = own.voters().isEmpty() ? self.name() : own.voters().get(0);
        return first.equals(self.name())
                ? new Form(founders)
                : new Wait("member '" + first + "' has not formed the cluster yet");
    }
}
