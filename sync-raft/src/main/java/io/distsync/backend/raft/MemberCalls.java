package io.distsync.backend.raft;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.distsync.backend.raft.internal.disk.Identity;
import io.distsync.backend.raft.internal.disk.Peer;
import io.distsync.backend.raft.internal.disk.Settings;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/** Sends an operator's requests to particular members. Each request makes one attempt. Thread-safe. The stages never fail. */
record MemberCalls(Settings settings, Router router, Transport transport) {

    /** Returns the members that this member knows, or the configured ones if it has no log. */
    List<Peer> members() {
        Map<String, Peer> members = new TreeMap<>();
        router.group().ifPresent(group -> group.membership().peers().forEach(peer -> members.put(peer.name(), peer)));
        if (members.isEmpty()) {
            settings.voters()
                    .forEach((name, address) -> members.put(name, new Peer(name + "~", address.toString(), true)));
        }
        members.putIfAbsent(settings.name(), router.greeting().identity().self());
        return List.copyOf(members.values());
    }

    /** Returns a {@link Reply.Status}, or a failure. */
    CompletionStage<Reply> status(Peer member) {
        return send(member, new Request.Status());
    }

    CompletionStage<Reply> lead(String name, long term) {
        long current = router.term();
        if (current > term) {
            return completedFuture(Reply.Stale.of(term, current));
        }
        return router.group()
                .flatMap(RunningGroup::leader)
                .map(leader -> send(leader, new Request.Lead(name, term)))
                .orElse(completedFuture(Leadership.NOT_LEADER));
    }

    CompletionStage<Reply> snapshot(String name, long term) {
        List<Peer> members = members();
        return members.stream()
                .filter(member -> member.name().equals(name))
                .findAny()
                .map(member -> send(member, new Request.Snapshot(term)))
                .orElse(completedFuture(new Reply.Rejected("'" + name + "' is not among the members "
                        + members.stream().map(Peer::name).toList())));
    }

    /** Greets the member first, so that a request to a silent member is known to have had no effect. */
    private CompletionStage<Reply> send(Peer member, Request request) {
        if (member.name().equals(settings.name())) {
            return router.serve(new Transport.Envelope(member.id(), request)).exceptionally(Transport::unknown);
        }
        String subject = "member '" + member.name() + "'";
        return transport.greet(member.address()).thenCompose(reply -> {
            if (!(reply instanceof Reply.Greeting greeting)) {
                return completedFuture(new Reply.Unavailable(subject + " does not reply: " + reply.reason()));
            }
            Identity other = greeting.identity();
            if (router.greeting().identity().isForeign(other)
                    || !other.self().name().equals(member.name())) {
                return completedFuture(new Reply.Unavailable("another node uses the address of " + subject));
            }
            return transport.call(member, request);
        });
    }
}
