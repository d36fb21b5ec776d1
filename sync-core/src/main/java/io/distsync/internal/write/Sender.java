package io.distsync.internal.write;

import io.distsync.backend.CommitResult;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.CommitResult.Conflict;
import io.distsync.backend.CommitResult.FailedCheck;
import io.distsync.backend.CommitResult.Partial;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.RequestId;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.internal.call.TopicClient;
import io.distsync.internal.concurrent.Futures;
import io.distsync.internal.context.Dispatcher;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.write.Write.Stage;
import io.distsync.internal.write.WriteSlot.Link;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins the ready writes of one topic into commits, and repeats a commit until its outcome is known. {@link CommitState} decides what each
 * reply and each failure means. Only steps use this class.
 */
final class Sender {

    private static final Logger log = LoggerFactory.getLogger(Sender.class);

    /** A commit waits longer for a read, and for the functions behind it in a turn, which would otherwise need a further one. */
    private static final int LONG_HOLD_TICKS = 8;

    private final TopicClient<?> client;
    private final Steps steps;
    private final Slots slots;
    private final SlotTurns turns;
    private final Requests requests;
    private final Landing landing;
    private final LogRetention retention;
    final SendGate gate;

    /** The commits whose outcome is in doubt. No further one starts meanwhile, so the waiting writes can still fail as not applied. */
    private int uncertain;

    private final Queue<Attempt> repetitions = new ArrayDeque<>(0);

    /** Whether the next commit takes no newcomers, whose guesses could fail the innocent writes of a conflict again and again. */
    private boolean onlyRetries;

    /** Whether the store has refused the latest commit. A full store still accepts deletions. */
    private boolean isRefused;

    private boolean hasAwaitedRead;
    private boolean hasReadEnded;

    Sender(TopicClient<?> client, Steps steps, Requests requests, Landing landing) {
        this.client = client;
        this.steps = steps;
        this.slots = landing.slots;
        this.turns = landing.turns;
        this.requests = requests;
        this.landing = landing;
        this.retention = new LogRetention(client);
        this.gate = new SendGate(client, steps);
    }

    // --- forming a commit -------------------------------------------------------------------------------------------

    /** Returns the next commit, or {@code null}. It waits a moment for one read of several keys, whose writes can then share it. */
    Steps.@Nullable Request next(boolean isReading) {
        if (uncertain > 0) {
            return repetitions.poll();
        }
        Write<?> first = slots.peek(slots.retries);
        first = first == null ? slots.peek(slots.newcomers) : first;
        int waiting = slots.retries.size() + slots.newcomers.size();
        if (first == null || !gate.opens(first, waiting, holdTicks(first, isReading))) {
            return null;
        }
        Flight flight = new Flight(
                client, slots.memory.entryBytes(), client.context().holders().lastGrant());
        boolean onlyDeletions = isRefused && takeDeletions(flight);
        if (!onlyDeletions) {
            onlyRetries &= first.isRetry;
            take(slots.retries, flight);
            if (!onlyRetries) {
                take(slots.newcomers, flight);
            }
        }
        takeFollowers(flight, onlyDeletions);
        if (flight.members.isEmpty()) {
            return null;
        }
        onlyRetries = false;
        hasAwaitedRead = false;
        hasReadEnded = false;
        RequestId id = requests.nextId(turns.keepsTurn(flight.first()));
        boolean mayDivide = client.context().backend().acceptsParts() && !turns.isUsedBy(flight);
        flight.seal(id, requests.known(), retention.optionsFor(flight.mutations), mayDivide);
        gate.onSend(flight.members.size());
        return new Attempt(flight);
    }

    private int holdTicks(Write<?> first, boolean isReading) {
        hasReadEnded |= hasAwaitedRead && !isReading;
        hasAwaitedRead |= isReading;
        if (first.travelsAlone) {
            return 0;
        }
        if ((isReading && !hasReadEnded) || (slots.awaitsPlans() && (hasAwaitedRead || turns.turnOf(first) != null))) {
            return LONG_HOLD_TICKS;
        }
        return slots.awaitsPlans() || landing.callers.isWaking() ? SendGate.HOLD_TICKS : 0;
    }

    private void take(Deque<Write<?>> queue, Flight flight) {
        for (Write<?> write = slots.peek(queue); write != null && flight.accepts(write); write = slots.peek(queue)) {
            queue.remove().isQueued = false;
            if (write.isLate(1, slots.pendingCount() <= client.maxCalls()) || !tryAdd(write, flight)) {
                slots.withdraw(write, Stage.GONE);
                steps.later(write::shed);
            }
        }
    }

    private boolean takeDeletions(Flight flight) {
        for (Deque<Write<?>> queue : List.of(slots.retries, slots.newcomers)) {
            for (Write<?> write : queue) {
                if (write.stage == Stage.READY && write.plan().storesNothing() && flight.accepts(write)) {
                    tryAdd(write, flight);
                }
            }
        }
        return !flight.members.isEmpty();
    }

    private void takeFollowers(Flight flight, boolean onlyDeletions) {
        for (int i = 0; i < flight.members.size(); i++) {
            List<Link<Write<?>>> links = flight.members.get(i).write().links;
            for (int k = 0; k < links.size(); k++) {
                Link<Write<?>> next = links.get(k).next;
                if (next != null
                        && next.write.stage == Stage.READY
                        && (next.write.isRetry || !onlyRetries)
                        && (!onlyDeletions || next.write.plan().storesNothing())
                        && flight.accepts(next.write)) {
                    tryAdd(next.write, flight);
                }
            }
        }
    }

    /** Returns {@code false} if the caller has just given up. */
    private boolean tryAdd(Write<?> write, Flight flight) {
        if (!write.markSent()) {
            return false;
        }
        if (!write.isRetry && client.context().metrics().isEnabled()) {
            write.firstSentNanos = client.context().time().nanos();
        }
        slots.setStage(write, Stage.SENT);
        flight.add(write);
        return true;
    }

    // --- sending it -------------------------------------------------------------------------------------------------

    private final class Attempt implements Steps.Request {

        private final Flight flight;

        Attempt(Flight flight) {
            this.flight = flight;
        }

        @Override
        public CompletableFuture<Runnable> send() {
            if (flight.state == CommitState.IN_FLIGHT) {
                Dispatcher.guard(flight.first().beforeSend);
            }
            return client.commit(flight.commit(), flight.members.size(), flight.first().span)
                    .handle((reply, failure) -> {
                        if (reply instanceof Committed committed) {
                            client.localWrites().onCommitted(flight.commit(), committed);
                        } else if (reply instanceof Partial partial) {
                            client.localWrites()
                                    .onCommitted(flight.commit().without(partial.skipped()), partial.applied());
                        }
                        return failure == null ? () -> onReplyOrError(reply) : () -> onFailure(Futures.unwrap(failure));
                    });
        }

        /** A malformed reply must not leave its keys blocked. */
        private void onReplyOrError(CommitResult reply) {
            try {
                onReply(reply);
            } catch (RuntimeException e) {
                String topic = client.givenName();
                steps.later(() -> LogEvent.PIPELINE_FAILED
                        .on(log)
                        .setCause(e)
                        .log("Unexpected error during an update of topic '{}'; the topic remains usable", topic));
                flight.members.removeIf(member -> member.write().flight == null);
                String reason = "unexpected error while a commit to topic '" + topic + "' was in flight";
                landing.fail(flight, new OutcomeUnknownException(reason, e));
            }
        }

        private void onReply(CommitResult reply) {
            CommitState before = flight.state;
            end(CommitState.COMMITTED);
            gate.onReply();
            requests.onReply(reply.head(), flight.commit().known());
            isRefused = false;
            if (!(reply instanceof Partial partial)) {
                land(flight, before, reply);
                return;
            }
            // The store remembers a commit that has changed something, so a delayed copy cannot apply the skipped
            // parts.
            CommitState state = hasEffect(partial.applied()) ? CommitState.IN_FLIGHT : before;
            Map<Integer, List<FailedCheck>> failed =
                    partial.failed().stream().collect(Collectors.groupingBy(each -> flight.partOf(each.check())));
            flight.split(partial.skipped())
                    .forEach((number, part) -> land(
                            part,
                            state,
                            number == Flight.APPLIED
                                    ? partial.applied()
                                    : new Conflict(
                                            reply.head(), failed.getOrDefault(number, List.of()), Page.NOTHING)));
        }

        private void land(Flight part, CommitState before, CommitResult reply) {
            // A delayed copy of a commit without effect could still delete an entry. A recipe's keys never return.
            boolean mayStillChange = reply instanceof Committed committed
                    ? before == CommitState.UNCERTAIN && client.isOfApplication() && !hasEffect(committed)
                    : before.afterReply(reply) == CommitState.ABANDONED;
            if (mayStillChange) {
                landing.failMutating(part, unknownAfter(reply));
            }
            if (reply instanceof Committed committed) {
                landing.onCommitted(part, committed);
            } else if (reply instanceof Conflict conflict) {
                onlyRetries = landing.onConflict(part, conflict);
            } else {
                landing.onTooOld(part);
            }
        }

        private static boolean hasEffect(Committed reply) {
            return reply.outcomes().stream().anyMatch(Objects::nonNull);
        }

        private OutcomeUnknownException unknownAfter(CommitResult reply) {
            return new OutcomeUnknownException(
                    reply instanceof CommitResult.TooOld
                            ? "topic '" + client.givenName() + "' has advanced to " + reply.head()
                                    + ", and the store no longer knows whether it applied the commit"
                            : "an earlier attempt to commit to topic '" + client.givenName()
                                    + "' got no reply; it may still arrive and pass its checks");
        }

        private void onFailure(Throwable failure) {
            CommitState before = flight.state;
            CommitState after = before.afterFailure(failure);
            if (after == CommitState.UNCERTAIN) {
                uncertain += before == CommitState.UNCERTAIN ? 0 : 1;
                flight.state = after;
                Duration delay = gate.pauseAfter(failure);
                if (!giveUpIfAbandoned(failure)) {
                    steps.after(delay, () -> repeat(failure));
                }
                return;
            }
            end(after);
            if (after == CommitState.UNSENT) {
                gate.pauseAfter(failure);
                isRefused = true;
                landing.putBack(flight, failure);
            } else if (after == CommitState.REJECTED && flight.members.size() > 1 && mayBlameOneWrite(failure)) {
                landing.halve(flight);
            } else if (after == CommitState.REJECTED) {
                landing.fail(flight, failure);
            } else {
                String reason = before == CommitState.UNCERTAIN
                        ? "an earlier attempt may have been applied, and the store rejected the retry"
                        : "the backend failed with an undeclared exception";
                landing.fail(flight, new OutcomeUnknownException(reason, failure));
            }
        }

        /** The store rejects a plain put or removal only for its size, or together with the whole topic. */
        private boolean mayBlameOneWrite(Throwable rejection) {
            return rejection instanceof IllegalArgumentException
                    || flight.mutations.stream().anyMatch(Mutation.Add.class::isInstance)
                    || flight.members.stream().anyMatch(member -> member.write() instanceof ExplicitWrite);
        }

        private void repeat(Throwable failure) {
            if (!giveUpIfAbandoned(failure)) {
                repetitions.add(this);
            }
        }

        private boolean giveUpIfAbandoned(Throwable failure) {
            boolean isAbandoned = flight.isAbandoned();
            if (isAbandoned) {
                end(CommitState.ABANDONED);
                landing.fail(flight, failure);
            }
            return isAbandoned;
        }

        private void end(CommitState last) {
            uncertain -= flight.state == CommitState.UNCERTAIN ? 1 : 0;
            flight.state = last;
            gate.onEnd(flight.members.size());
        }
    }
}
