package io.distsync.backend.raft;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.distsync.backend.raft.internal.RaftLogEvent;
import io.distsync.backend.raft.internal.disk.Identity;
import io.distsync.backend.raft.internal.disk.Peer;
import io.distsync.backend.raft.internal.disk.Settings;
import io.distsync.backend.raft.internal.state.Lineage;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The leader's side of adding, replacing and removing members, and of handing over the leadership. */
final class MembershipChanges {

    /* Threads. Any thread may call. Changes run one at a time and continue on the executor, because Ratis may block. */

    private static final Logger log = LoggerFactory.getLogger(MembershipChanges.class);

    private final Settings settings;
    private final Supplier<Identity> identity;
    private final Transport transport;
    private final Executor executor;
    private final TimeSource clock = TimeSource.system();
    private final AtomicBoolean busy = new AtomicBoolean();

    /** The addresses that an operator is adding, with the end of the invitation in nanoseconds. */
    private final Map<String, Long> invitations = new ConcurrentHashMap<>();

    MembershipChanges(Settings settings, Supplier<Identity> identity, Transport transport, Executor executor) {
        this.settings = settings;
        this.identity = identity;
        this.transport = transport;
        this.executor = executor;
    }

    /** Returns the addresses of future members. They must be able to call the leader to discover the cluster. */
    Stream<String> invited() {
        invitations.values().removeIf(end -> end - clock.nanos() < 0);
        return invitations.keySet().stream();
    }

    CompletionStage<Reply> handle(RunningGroup group, Request request) {
        if (settings.isStandalone()) {
            return rejected(
                    "this member accepts no calls from other nodes; restart it with its address in the members");
        }
        return exclusively(group, () -> dispatch(group, request));
    }

    /** Runs an action while the membership is committed and no other change runs. */
    private CompletionStage<Reply> exclusively(RunningGroup group, Supplier<CompletionStage<Reply>> action) {
        if (!group.isMembershipCommitted() || !busy.compareAndSet(false, true)) {
            return unavailable("another membership change is in progress");
        }
        return completedFuture(action)
                .thenCompose(Supplier::get)
                .orTimeout(Settings.CHANGE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((reply, failure) -> busy.set(false));
    }

    private CompletionStage<Reply> dispatch(RunningGroup group, Request request) {
        RaftMembership current = group.membership();
        if (request instanceof Request.Add add) {
            invitations.put(
                    add.address(),
                    clock.nanos() + settings.requestTimeout().multipliedBy(5).toNanos());
            return add(group, current, add.name(), add.address());
        }
        if (request instanceof Request.Join join) {
            return join(group, current, join.peer());
        }
        return remove(group, current, ((Request.Remove) request).name());
    }

    /** Admits a node on its own request, unless that would change the number of voters. */
    private CompletionStage<Reply> join(RunningGroup group, RaftMembership current, Peer peer) {
        boolean replacesVoter = current.named(peer.name()).filter(Peer::voter).isPresent();
        return peer.voter() == replacesVoter
                ? add(group, current, peer.name(), peer.address())
                : rejected("'" + peer.name() + "' is not a " + (peer.voter() ? "voter" : "listener")
                        + " of the cluster; add it as a member");
    }

    private CompletionStage<Reply> add(RunningGroup group, RaftMembership current, String name, String address) {
        Optional<String> flaw = Transport.flawOf(address);
        if (flaw.isPresent()) {
            return rejected(flaw.get());
        }
        return transport.greet(address).thenCompose(reply -> {
            if (!(reply instanceof Reply.Greeting greeting)) {
                return unavailable("the node at " + address + " does not reply to the leader: " + reply.reason());
            }
            Identity other = greeting.identity();
            Peer peer = other.self();
            if (identity.get().isForeign(other)) {
                return rejected("the node at " + address + " belongs to another cluster");
            }
            if (!peer.name().equals(name) || !peer.address().equals(address)) {
                return rejected(
                        "the node at " + address + " is configured as '" + peer.name() + "' at " + peer.address());
            }
            if (other.cluster() == null) {
                return unavailable("the node at " + address + " has not discovered the cluster; check its members");
            }
            if (current.withId(peer.id()).isPresent()) {
                return completedFuture(new Reply.Done());
            }
            if (greeting.lineage().equals(Lineage.UNKNOWN)) {
                return unavailable("the node at " + address + " has not opened its log yet");
            }
            return group.continues(greeting.lineage())
                    ? admit(group, current, peer)
                    : rejected("the node at " + address + " cannot join, because " + Lineage.LOST);
        });
    }

    private CompletionStage<Reply> admit(RunningGroup group, RaftMembership current, Peer peer) {
        return responsive(current.named(peer.name()).stream().toList(), settings.requestTimeout())
                .thenComposeAsync(
                        predecessors -> {
                            if (!predecessors.isEmpty()) {
                                return rejected("member '" + peer.name() + "' is still running at "
                                        + predecessors.get(0).address());
                            }
                            // The address of a member that was alone may have changed since the last configuration.
                            CompletionStage<Reply> added = reconfigure(
                                    group, current, current.with(group.self()).with(peer));
                            // Until the next term, Ratis treats a new listener as still joining, and its absence would
                            // fail other changes.
                            return peer.voter()
                                    ? added
                                    : added.thenCompose(reply -> reply instanceof Reply.Done
                                            ? resign(group).thenApply(resigned -> reply)
                                            : added);
                        },
                        executor);
    }

    private CompletionStage<Reply> remove(RunningGroup group, RaftMembership current, String name) {
        if (current.named(name).isEmpty()) {
            return rejected("'" + name + "' is not among the members " + names(current.peers()));
        }
        RaftMembership remaining = current.without(name);
        return responsive(remaining.voters(), settings.requestTimeout())
                .thenComposeAsync(
                        voters -> {
                            if (voters.size() <= remaining.voters().size() / 2) {
                                return rejected("removing '" + name + "' would leave no majority: of the voters "
                                        + names(remaining.voters()) + ", " + voters.size() + " reply");
                            }
                            return name.equals(settings.name())
                                    ? resign(group).thenApply(reply -> Leadership.NOT_LEADER)
                                    : reconfigure(group, current, remaining);
                        },
                        executor);
    }

    /** Hands the leadership to the voter that an operator has chosen. Writes wait meanwhile, so that voter must keep up. */
    CompletionStage<Reply> handOver(RunningGroup group, Request.Lead request) {
        String name = request.name();
        List<Peer> voters = group.membership().voters();
        Peer successor = group.membership().named(name).filter(Peer::voter).orElse(null);
        if (successor == null) {
            return rejected("'" + name + "' is not among the voters " + names(voters));
        }
        if (name.equals(settings.name())) {
            return completedFuture(new Reply.Done());
        }
        return exclusively(
                group,
                () -> responsive(List.of(successor), settings.electionTimeout())
                        .thenComposeAsync(
                                replying -> {
                                    long lag = lags(group).getOrDefault(name, Long.MAX_VALUE);
                                    if (replying.isEmpty()) {
                                        return unavailable("member '" + name + "' does not reply to the leader");
                                    }
                                    if (lag > Settings.MAX_HEALTHY_LAG) {
                                        return unavailable("member '" + name + "' is " + lag + " log entries behind");
                                    }
                                    return group.leads(request.term())
                                            ? group.transferLeadership(
                                                    successor,
                                                    settings.requestTimeout().dividedBy(2))
                                            : completedFuture(new Reply.Stale("term " + request.term() + " has ended"));
                                },
                                executor));
    }

    private static Map<String, Long> lags(RunningGroup group) {
        return group.members().stream().collect(Collectors.toMap(RaftStatus.Member::name, RaftStatus.Member::lag));
    }

    /** Ends this member's term. The most advanced voter that replies takes over, if there is one. */
    CompletionStage<Reply> resign(RunningGroup group) {
        return successors(group).thenComposeAsync(voters -> transferToMostAdvanced(group, voters), executor);
    }

    /** Ends the term only if the other voters have a majority of their own, because they cannot ask this member for its vote. */
    CompletionStage<Reply> resignAsUnreachable(RunningGroup group, long term) {
        return successors(group)
                .thenComposeAsync(
                        voters -> {
                            Set<String> ids = voters.stream().map(Peer::id).collect(Collectors.toSet());
                            if (!group.leads(term) || !group.membership().isMajority(ids)) {
                                return unavailable("the other voters cannot take over");
                            }
                            RaftLogEvent.LEADER_UNREACHABLE
                                    .on(log)
                                    .log(
                                            "Raft member '{}' hands the leadership over, because no majority reaches it at {}",
                                            settings.name(),
                                            group.self().address());
                            return transferToMostAdvanced(group, voters);
                        },
                        executor);
    }

    private CompletionStage<List<Peer>> successors(RunningGroup group) {
        return responsive(group.membership().without(settings.name()).voters(), settings.electionTimeout());
    }

    private CompletionStage<Reply> transferToMostAdvanced(RunningGroup group, List<Peer> voters) {
        Map<String, Long> lags = lags(group);
        Optional<Peer> successor =
                voters.stream().min(Comparator.comparing(voter -> lags.getOrDefault(voter.name(), Long.MAX_VALUE)));
        return group.transferLeadership(successor.orElse(null), settings.requestTimeout());
    }

    private static CompletionStage<Reply> reconfigure(
            RunningGroup group, RaftMembership current, RaftMembership changed) {
        return group.reconfigure(current, changed).whenComplete((reply, failure) -> {
            if (reply instanceof Reply.Done) {
                RaftLogEvent.MEMBERS_CHANGED
                        .on(log)
                        .log("Raft members changed from {} to {}", current.peers(), changed.peers());
            }
        });
    }

    private CompletionStage<List<Peer>> responsive(List<Peer> peers, Duration timeout) {
        Map<Peer, CompletableFuture<Reply>> replies = new HashMap<>();
        peers.forEach(peer -> replies.put(
                peer,
                transport
                        .call(peer, new Request.Term())
                        .completeOnTimeout(new Reply.Unknown("no reply"), timeout.toMillis(), TimeUnit.MILLISECONDS)));
        return CompletableFuture.allOf(replies.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> replies.entrySet().stream()
                        .filter(reply -> reply.getValue().join() instanceof Reply.Term)
                        .map(Map.Entry::getKey)
                        .toList());
    }

    private static List<String> names(List<Peer> peers) {
        return peers.stream().map(Peer::name).sorted().toList();
    }

    private static CompletionStage<Reply> rejected(String reason) {
        return completedFuture(new Reply.Rejected(reason));
    }

    private static CompletionStage<Reply> unavailable(String reason) {
        return completedFuture(new Reply.Unavailable(reason));
    }
}
