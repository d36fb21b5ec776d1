package io.distsync.backend.raft;

import io.distsync.backend.RequestId;
import io.distsync.backend.raft.internal.state.Proposal;
import io.distsync.backend.raft.internal.state.Topics;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.SyncException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Submits this member's commands in batches, and completes each one when this member applies it.
 *
 * <p>A proposal takes effect only in its own term, and terms never decrease along the log. Once this member has applied
 * an entry of a later term, a proposal that it has not seen can therefore never take effect. The proposer then submits
 * the commands again. It does the same after a refusal. In all other cases, a missing result is an unknown outcome.
 */
final class Proposer {

    /* Threads. Confined to the event loop. */

    /** Later commands accumulate and share the next entry. */
    private static final int MAX_IN_FLIGHT = 4;

    private static final int BATCH_BYTES = 1 << 20;

    /** An encoded command that awaits its result. */
    @SuppressWarnings("ArrayRecordComponent") // never compared or modified
    record Call(byte[] command, long deadlineNanos, CompletableFuture<Object> result) {}

    private record Batch(long term, List<Call> calls) {}

    private final LeaderLink leader;
    private final Executor loop;
    private final long sender = UUID.randomUUID().getLeastSignificantBits();
    private final Deque<Call> queue = new ArrayDeque<>();
    private final Map<RequestId, Batch> inFlight = new LinkedHashMap<>();
    private long sequence;

    /** The reason of the latest refusal. Sending pauses until the next tick. */
    private @Nullable String refusal;

    Proposer(LeaderLink leader, Executor loop) {
        this.leader = leader;
        this.loop = loop;
    }

    void submit(Call call) {
        queue.add(call);
        send();
    }

    void onApplied(long term, Topics.Effects effects) {
        Batch batch = inFlight.remove(effects.proposal());
        if (batch != null) {
            for (int i = 0; i < batch.calls().size(); i++) {
                complete(batch.calls().get(i), effects.results().get(i));
            }
        }
        requeue(remove(other -> other.term() < term).stream()
                .flatMap(lost -> lost.calls().stream())
                .toList());
        send();
    }

    /** Abandons the proposals in flight, because the new state may contain them. */
    void onRestored() {
        abandon(batch -> true, "the member reloaded its state before it saw the result");
    }

    /** Fails the calls whose deadline has passed, and resumes after a refusal. */
    void tick(long nowNanos) {
        Predicate<Call> overdue = call -> nowNanos - call.deadlineNanos() >= 0;
        abandon(batch -> batch.calls().stream().anyMatch(overdue), "no majority confirmed the write in time");
        String reason = refusal == null ? "earlier writes are still pending" : refusal;
        queue.stream()
                .filter(overdue)
                .forEach(call ->
                        complete(call, new BackendUnavailableException("the write was not applied: " + reason)));
        queue.removeIf(overdue);
        refusal = null;
        send();
    }

    private void send() {
        while (refusal == null && !queue.isEmpty() && inFlight.size() < MAX_IN_FLIGHT) {
            Batch batch = new Batch(leader.term(), takeCalls());
            RequestId id = new RequestId(sender, ++sequence);
            inFlight.put(id, batch);
            Proposal proposal = new Proposal(
                    batch.term(), id, batch.calls().stream().map(Call::command).toList());
            CompletionStage<Reply> call = leader.send(new Request.Propose(proposal));
            // A refusal that waited in the loop could be overtaken by an event that makes the outcome unknown.
            Executor executor = call.toCompletableFuture().isDone() ? Runnable::run : loop;
            call.thenAccept(reply -> {
                if (reply instanceof Reply.Unavailable) {
                    executor.execute(() -> onRefused(id, reply.reason()));
                }
            });
        }
    }

    private List<Call> takeCalls() {
        List<Call> calls = new ArrayList<>();
        int bytes = 0;
        do {
            bytes += queue.element().command().length;
            calls.add(queue.remove());
        } while (!queue.isEmpty() && bytes + queue.element().command().length <= BATCH_BYTES);
        return calls;
    }

    private void onRefused(RequestId id, String reason) {
        Batch batch = inFlight.remove(id);
        if (batch != null) {
            refusal = reason;
            requeue(batch.calls());
        }
    }

    private void requeue(List<Call> calls) {
        for (int i = calls.size() - 1; i >= 0; i--) {
            queue.addFirst(calls.get(i));
        }
    }

    private void abandon(Predicate<Batch> filter, String reason) {
        for (Batch batch : remove(filter)) {
            batch.calls().forEach(call -> complete(call, new OutcomeUnknownException(reason)));
        }
    }

    private List<Batch> remove(Predicate<Batch> filter) {
        List<Batch> removed = inFlight.values().stream().filter(filter).toList();
        inFlight.values().removeIf(filter);
        return removed;
    }

    private static void complete(Call call, Object result) {
        if (result instanceof SyncException failure) {
            call.result().completeExceptionally(failure);
        } else {
            call.result().complete(result);
        }
    }
}
