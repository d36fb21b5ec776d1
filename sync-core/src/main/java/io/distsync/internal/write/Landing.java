package io.distsync.internal.write;

import io.distsync.backend.Change;
import io.distsync.backend.Check;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.CommitResult.Conflict;
import io.distsync.backend.CommitResult.FailedCheck;
import io.distsync.error.ConflictException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.internal.call.RetryDelays;
import io.distsync.internal.call.TopicClient;
import io.distsync.internal.context.ServiceContext;
import io.distsync.internal.write.Flight.Member;
import io.distsync.internal.write.Write.Stage;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Gives each write of a {@link Flight} its outcome, or puts it back for another commit. Only steps use this class. */
final class Landing {

    private final TopicClient<?> client;
    private final Steps steps;
    final Slots slots;
    final SlotTurns turns;
    final Callers callers;
    private final ViewLink views;
    private final News news;

    Landing(
            TopicClient<?> client,
            Steps steps,
            Slots slots,
            SlotTurns turns,
            Callers callers,
            ViewLink views,
            News news) {
        this.client = client;
        this.steps = steps;
        this.slots = slots;
        this.turns = turns;
        this.callers = callers;
        this.views = views;
        this.news = news;
    }

    // --- applied ----------------------------------------------------------------------------------------------------

    void onCommitted(Flight flight, Committed reply) {
        boolean isUnshown = views.add(flight, reply);
        boolean isAwaited = false;
        report(flight);
        turns.onApplied(flight);
        news.onCommitted(reply);
        if (flight.isLimitedByEntries()) {
            slots.memory.onEntries(0);
        }
        for (int i = 0; i < flight.members.size(); i++) {
            isAwaited |= complete(flight, flight.members.get(i), reply, isUnshown);
        }
        if (isUnshown && !isAwaited) {
            steps.later(() -> client.context().dispatcher().execute(views::showAll));
        }
    }

    private void report(Flight flight) {
        ServiceContext context = client.context();
        if (context.metrics().isEnabled() && !flight.members.isEmpty()) {
            int succeeded = (int) flight.members.stream()
                    .filter(member -> !member.write().isDone() && !member.plan().fails)
                    .count();
            Duration elapsed = Duration.ofNanos(context.time().nanos() - flight.first().firstSentNanos);
            steps.later(() -> context.metrics().committed(client.givenName(), succeeded, elapsed));
        }
    }

    private <R> boolean complete(Flight flight, Member<R> member, Committed reply, boolean isUnshown) {
        Write<R> write = member.write();
        Plan<R> plan = member.plan();
        for (int key = 0; key < write.keys.size(); key++) {
            Guess result = plan.output(key);
            if (result != null) {
                int mutation = plan.lastMutation(key);
                if (mutation >= 0) {
                    result.onApplied(reply.outcome(member.mutations()[mutation]), flight.isReplaced(member, mutation));
                }
                result.confirm(flight.grant);
                slots.table.store(write.slot(key), result.isUnknownSum() ? null : result);
            }
        }
        if (!write.iterations.isEmpty()) {
            showToIterations(flight, member, reply);
        }
        write.flight = null;
        slots.leave(write, Stage.GONE);
        return callers.settle(write, () -> {
            if (isUnshown) {
                views.showAll();
            }
            return resultOf(member, reply);
        });
    }

    private static void showToIterations(Flight flight, Member<?> member, Committed reply) {
        for (int i = 0; i < member.mutations().length; i++) {
            Change change = reply.outcome(member.mutations()[i]);
            if (change != null && !flight.isReplaced(member, i)) {
                member.write().iterations.forEach(iteration -> iteration.accept(change));
            }
        }
    }

    /** Runs outside a step. A write that the store has applied must not appear as not applied (S53). */
    private <R> R resultOf(Member<R> member, Committed reply) {
        Plan<R> plan = member.plan();
        try {
            return plan.outcome.apply(new Plan.Applied(plan.output(0), member.changesIn(reply), reply));
        } catch (RuntimeException e) {
            if (plan.mutations.isEmpty()) {
                throw e;
            }
            throw new OutcomeUnknownException(
                    "the write to topic '" + client.givenName() + "' was applied, but its result cannot be read: "
                            + e.getMessage(),
                    e);
        }
    }

    // --- not applied ------------------------------------------------------------------------------------------------

    /**
     * Completes the writes whose callers' checks have failed, and puts the others back with the current entries.
     *
     * @return whether a write has failed only because it shared the commit
     */
    boolean onConflict(Flight flight, Conflict conflict) {
        Map<Check, FailedCheck> failed = new HashMap<>();
        conflict.failed().forEach(each -> failed.put(each.check(), each));
        Set<Write<?>> doomed = new HashSet<>();
        List<Write<?>> outdated = new ArrayList<>();
        List<Write<?>> refused = new ArrayList<>();
        for (Member<?> member : flight.members) {
            Write<?> write = member.write();
            boolean followsDoomed = write.links.stream()
                    .anyMatch(link -> link.previous != null && doomed.contains(link.previous.write));
            if (member.plan().checks.stream().anyMatch(failed::containsKey)) {
                refused.add(write);
            } else if (hasOutdatedInput(member, failed.keySet()) && !followsDoomed) {
                outdated.add(write);
            } else if (!followsDoomed) {
                continue;
            }
            doomed.add(write);
        }
        learn(flight, conflict);
        boolean isUnshown = !refused.isEmpty() && views.add(flight, conflict);
        refused.forEach(write -> completeWithConflict(write, conflict, isUnshown));
        outdated.forEach(write -> countConflict(write, conflict.head()));
        if (!outdated.isEmpty()) {
            steps.later(() -> client.context().metrics().conflict(client.givenName()));
        }
        putBack(flight, null);
        return doomed.size() < flight.members.size();
    }

    private static boolean hasOutdatedInput(Member<?> member, Set<Check> failed) {
        List<Guess> inputs = member.plan().inputs();
        for (int i = 0; i < inputs.size(); i++) {
            if (!inputs.get(i).isPending()
                    && failed.contains(Check.versionIs(
                            member.write().keys.get(i), inputs.get(i).version()))) {
                return true;
            }
        }
        return false;
    }

    private void learn(Flight flight, Conflict conflict) {
        long largest = 0;
        for (FailedCheck failed : conflict.failed()) {
            WriteSlot<Write<?>> slot = slots.table.find(CommitParts.subjectOf(failed.check()));
            if (slot != null) {
                slots.learn(slot, failed.entry(), flight.grant);
                largest = Math.max(largest, slot.storedBytes() / 2);
            }
        }
        slots.memory.onEntries(largest);
    }

    private <R> void completeWithConflict(Write<R> write, Conflict conflict, boolean isUnshown) {
        Set<Check> own = Set.copyOf(write.plan().checks);
        List<FailedCheck> failed = conflict.failed().stream()
                .filter(each -> own.contains(each.check()))
                .toList();
        Conflict ofWrite = new Conflict(conflict.head(), failed, conflict.selected());
        callers.settle(write, () -> {
            if (isUnshown) {
                views.showAll();
            }
            return write.onFailedChecks(ofWrite);
        });
    }

    /** The first conflict of a write that has started from a view may only show that the view lags (S47). */
    private void countConflict(Write<?> write, Version head) {
        write.isFirstConflictFree |=
                write.conflicts == 0 && write.plan().inputs().stream().anyMatch(input -> input.isFromView);
        int budget = client.context().settings().maxConflicts();
        if (++write.conflicts - (write.isFirstConflictFree ? 1 : 0) >= budget
                && !(write instanceof ExplicitWrite)) { // S54
            String message = "the write to topic '" + client.givenName() + "' conflicted with other writers " + budget
                    + " times; the topic is now at " + head;
            callers.fail(write, new ConflictException(message, head));
        }
        turns.onConflict(write);
        Duration delay = RetryDelays.afterConflict(write.conflicts, client.turns() != null);
        if (!delay.isZero() && !write.isDone()) {
            write.isPaused = true;
            steps.after(delay, () -> {
                write.isPaused = false;
                slots.advance(write);
            });
        }
    }

    /** The store no longer remembers the requests since the head that the commit has built on. */
    void onTooOld(Flight flight) {
        for (Member<?> member : flight.members) {
            member.write().tooOldReplies += member.write().isConditional ? 0 : 1;
            turns.onConflict(member.write());
        }
        putBack(flight, null);
    }

    /** Has the writes sent again in smaller commits, because the store does not tell which one is at fault. */
    void halve(Flight flight) {
        flight.members.forEach(member -> member.write().maxCompanions = (flight.members.size() - 1) / 2);
        putBack(flight, null);
    }

    /**
     * Puts the unfinished writes of a commit back that the store will never apply.
     *
     * @param refusal the reason why the store has not evaluated the commit, or {@code null}
     */
    void putBack(Flight flight, @Nullable Throwable refusal) {
        for (Member<?> member : flight.members) {
            member.write().flight = null;
            slots.unplan(member.write());
        }
        for (Member<?> member : flight.members) {
            Write<?> write = member.write();
            write.isRetry = true;
            write.hasUsedStore = refusal == null;
            write.refusedBy = refusal;
            if (!write.markUnsent()) {
                slots.leave(write, Stage.GONE);
                steps.later(write::expire);
            }
        }
    }

    // --- failed -----------------------------------------------------------------------------------------------------

    /** Fails all writes of a commit, and drops the guesses on which they were planned. */
    void fail(Flight flight, Throwable failure) {
        flight.members.forEach(member -> fail(member.write(), failure));
        putBack(flight, null);
    }

    /** Fails the writes that a delayed copy of the commit could still apply. */
    void failMutating(Flight flight, Throwable failure) {
        for (Member<?> member : flight.members) {
            if (!member.plan().mutations.isEmpty()) {
                fail(member.write(), failure);
            }
        }
    }

    private void fail(Write<?> write, Throwable failure) {
        callers.fail(write, failure);
        for (int key = 0; key < write.keys.size(); key++) {
            slots.table.store(write.slot(key), null);
        }
    }
}
