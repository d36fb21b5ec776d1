package io.distsync.backend.raft;

import io.distsync.backend.raft.internal.state.Topics;
import io.distsync.error.BackendUnavailableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Delays reads until the local state contains every write that completed before them. All waiting reads share one round
 * trip to the leader. A read never joins a round that has already started.
 */
final class ReadBarrier {

    /* Threads. Confined to the event loop. */

    /** A state that is up to date, with the leader's log time. */
    record Current(Topics topics, long logMillis) {}

    /** The Raft id, the term and the state of this member's running server. */
    record Local(String id, long term, Topics topics) {}

    private record Read(long deadlineNanos, CompletableFuture<Current> result) {}

    private static final class Round {
        final long term;
        final List<Read> reads;
        Reply.@Nullable ReadPoint point;

        Round(long term, List<Read> reads) {
            this.term = term;
            this.reads = reads;
        }
    }

    private final LeaderLink leader;
    private final Supplier<Optional<Local>> local;
    private final Executor loop;
    private List<Read> waiting = new ArrayList<>();
    private @Nullable Round round;

    /** The reason why the latest round failed. The next round starts with the next tick. */
    private @Nullable String failure;

    ReadBarrier(LeaderLink leader, Supplier<Optional<Local>> local, Executor loop) {
        this.leader = leader;
        this.local = local;
        this.loop = loop;
    }

    void submit(long deadlineNanos, CompletableFuture<Current> result) {
        waiting.add(new Read(deadlineNanos, result));
        startRound();
    }

    /** Completes the round if the local state has reached its read point. */
    void onApplied() {
        Round current = round;
        Reply.ReadPoint point = current == null ? null : current.point;
        Topics topics = point == null ? null : local.get().map(Local::topics).orElse(null);
        if (current != null && point != null && topics != null && topics.index() >= point.index()) {
            round = null;
            startRound();
            current.reads.forEach(read -> read.result().complete(new Current(topics, point.logMillis())));
        }
    }

    /** Fails the reads whose deadline has passed, and repeats a round that has failed or waits for a deposed leader. */
    void tick(long nowNanos) {
        onApplied();
        Round current = round;
        String reason = current != null && current.point != null
                ? "this member lags behind the leader"
                : Objects.requireNonNullElse(failure, "no majority replied in time");
        if (current != null) {
            failOverdue(current.reads, nowNanos, reason);
            if (current.reads.isEmpty() || current.term != leader.term()) {
                abort(current, reason);
            }
        }
        failOverdue(waiting, nowNanos, reason);
        failure = null;
        startRound();
    }

    private static void failOverdue(List<Read> reads, long nowNanos, String reason) {
        Predicate<Read> overdue = read -> nowNanos - read.deadlineNanos() >= 0;
        reads.stream()
                .filter(overdue)
                .forEach(read -> read.result().completeExceptionally(new BackendUnavailableException(reason)));
        reads.removeIf(overdue);
    }

    private void startRound() {
        if (round == null && failure == null && !waiting.isEmpty()) {

            Local member = local.get().orElse(null);
            if (member == null) {
                failure = "this member has no running Raft server";
                return;
            }
            Round started = new Round(member.term(), waiting);
            round = started;
            waiting = new ArrayList<>();
            leader.send(new Request.ReadIndex(
                            member.id(), started.term, member.topics().lineage()))
                    .thenAcceptAsync(reply -> onReply(started, reply), loop);
        }
    }

    private void onReply(Round replied, Reply reply) {
        if (replied != round) {
            return;
        }
        if (reply instanceof Reply.ReadPoint point) {
            replied.point = point;
            onApplied();
        } else {
            abort(replied, reply.reason());
        }
    }

    private void abort(Round aborted, String reason) {
        round = null;
        failure = reason;
        waiting.addAll(aborted.reads);
    }
}
