package io.distsync.backend.raft;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.distsync.backend.RequestId;
import io.distsync.backend.raft.internal.disk.Peer;
import io.distsync.backend.raft.internal.disk.Settings;
import io.distsync.backend.raft.internal.state.Command;
import io.distsync.backend.raft.internal.state.CommandCodec;
import io.distsync.backend.raft.internal.state.Lineage;
import io.distsync.backend.raft.internal.state.LogRecord;
import io.distsync.backend.raft.internal.state.Proposal;
import io.distsync.backend.raft.internal.state.Quota;
import io.distsync.time.TimeSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of writes and reads during one term.
 *
 * <p>The log time continues from the last applied entry at the speed of the leader's monotonic clock. It never runs
 * faster than real time, so no lease expires early.
 *
 * <p>Reads follow the read-index protocol (Ongaro, "Consensus: Bridging Theory and Practice", section 6.4). Ratis has an
 * implementation, but it skips the majority check while the commit index is unchanged. A deposed leader could then
 * return old data.
 */
final class Leadership {

    /* Threads. Any thread may call, and no method blocks. The monitor of `awaitingApply` guards that queue. */

    static final Reply NOT_LEADER = new Reply.Unavailable("the cluster has no leader");

    private record Waiter(long index, CompletableFuture<Void> applied) {}

    private final RunningGroup group;
    private final long term;
    private final Transport transport;
    private final Executor appender;
    private final TimeSource time;
    private final Quota quota;
    private final long startMillis;
    private final long startNanos;
    private final Semaphore pendingBytes = new Semaphore(Settings.MAX_PENDING_BYTES);
    private final Deque<Waiter> awaitingApply = new ArrayDeque<>();

    Leadership(RunningGroup group, long term, Transport transport, Executor appender, Settings settings) {
        this.group = group;
        this.term = term;
        this.transport = transport;
        this.appender = appender;
        this.time = settings.time();
        this.quota = new Quota(settings.quotaBytes());
        this.startMillis = group.topics().logMillis();
        this.startNanos = time.nanos();
    }

    long term() {
        return term;
    }

    Optional<Command.Sweep> dueSweep() {
        return group.topics().dueSweep(logMillis());
    }

    Optional<Command.Trim> dueTrim() {
        return quota.dueTrim(group.topics());
    }

    private long logMillis() {
        return startMillis + TimeUnit.NANOSECONDS.toMillis(time.nanos() - startNanos);
    }

    CompletionStage<Reply> append(Proposal proposal) {
        if (proposal.term() != term) {
            return completedFuture(NOT_LEADER);
        }
        int bytes =
                proposal.commands().stream().mapToInt(command -> command.length).sum();
        if (!pendingBytes.tryAcquire(bytes)) {
            return completedFuture(
                    new Reply.Unavailable("the leader has " + Settings.MAX_PENDING_BYTES + " bytes of pending writes"));
        }
        return completedFuture(proposal)
                .thenComposeAsync(this::validateAndAppend, appender)
                .whenComplete((reply, failure) -> pendingBytes.release(bytes));
    }

    private CompletionStage<Reply> validateAndAppend(Proposal proposal) {
        List<Command<?>> commands = new ArrayList<>();
        try {
            // An unreadable entry would stop every member.
            proposal.commands().forEach(command -> commands.add(CommandCodec.decode(command)));
        } catch (RuntimeException e) {
            return completedFuture(new Reply.Unavailable("the leader cannot read the command: " + e.getMessage()));
        }
        long now = logMillis();
        Quota.Reservation reservation = quota.newReservation();
        List<byte[]> admitted = new ArrayList<>(proposal.commands());
        for (int i = 0; i < admitted.size(); i++) {
            String refusal = reservation.admit(commands.get(i), group.topics(), now);
            if (refusal != null) {
                admitted.set(i, CommandCodec.encode(new Command.Reject(refusal)));
            }
        }
        return group.append(new LogRecord(now, time.epochMillis(), new Proposal(term, proposal.id(), admitted)))
                .whenComplete((reply, failure) -> reservation.release());
    }

    /** Appends a command of the leader itself. The reply is {@link Reply.Done} once the leader has applied it. */
    CompletionStage<Reply> append(Command<?> command) {
        return append(new Proposal(term, RequestId.NONE, List.of(CommandCodec.encode(command))));
    }

    /**
     * Returns a read point. Its index is that of the last command, not the commit index: the commit index usually
     * denotes a bookkeeping entry, which other members apply only after the next heartbeat.
     */
    CompletionStage<Reply> readPoint(Request.ReadIndex request) {
        RaftMembership membership = group.membership();
        if (membership.withId(request.sender()).isEmpty()) {
            return completedFuture(new Reply.Unavailable("this node is not a member of the cluster"));
        }
        if (request.term() > term) {
            return completedFuture(NOT_LEADER);
        }
        return committedEntriesApplied().thenCombine(confirm(membership, request.sender()), (applied, confirmed) -> {
            long index = group.topics().index(); // a deposed leader may replace its state, so read it first
            boolean continues = group.continues(request.lineage());
            if (!confirmed || !group.leads(term)) {
                return NOT_LEADER;
            }
            return continues
                    ? new Reply.ReadPoint(index, logMillis())
                    : new Reply.Unavailable("the leader refuses this member, because " + Lineage.LOST);
        });
    }

    /** Checks that a majority has not entered a later term. No later leader can then have committed anything. */
    private CompletionStage<Boolean> confirm(RaftMembership membership, String sender) {
        Set<String> confirmed = ConcurrentHashMap.newKeySet();
        Collections.addAll(confirmed, group.self().id(), sender);
        if (membership.isMajority(confirmed)) {
            return completedFuture(true);
        }
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        List<Peer> others = membership
                .all()
                .filter(peer -> peer.voter() && !confirmed.contains(peer.id()))
                .toList();
        AtomicInteger outstanding = new AtomicInteger(others.size());
        for (Peer voter : others) {
            CompletionStage<Reply> call = transport.call(voter, new Request.Term());
            call.thenAccept(reply -> {
                if (reply instanceof Reply.Term current && current.term() <= term) {
                    confirmed.add(voter.id());
                }
                if (membership.isMajority(confirmed)) {
                    result.complete(true);
                } else if (outstanding.decrementAndGet() == 0) {
                    result.complete(false);
                }
            });
        }
        return result;
    }

    private CompletionStage<Void> committedEntriesApplied() {
        CompletableFuture<Void> applied = new CompletableFuture<>();
        synchronized (awaitingApply) {
            awaitingApply.add(new Waiter(group.commitIndex(), applied));
        }
        onApplied();
        return applied;
    }

    void onApplied() {
        for (Waiter waiter = pollApplied(); waiter != null; waiter = pollApplied()) {
            waiter.applied().complete(null);
        }
    }

    private @Nullable Waiter pollApplied() {
        synchronized (awaitingApply) {
            Waiter first = awaitingApply.peek();
            return first != null && first.index() <= group.appliedIndex() ? awaitingApply.remove() : null;
        }
    }
}
