package io.distsync.job;

import io.distsync.CommitBuilder;
import io.distsync.CommitOutcome;
import io.distsync.CommitOutcome.Committed;
import io.distsync.CommitOutcome.Conflict;
import io.distsync.SyncMap;
import io.distsync.internal.concurrent.Mailbox;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.Callbacks;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.internal.recipe.Timers;
import io.distsync.internal.recipe.lease.EntryCommitter;
import io.distsync.internal.recipe.lease.LeasedEntry;
import io.distsync.internal.service.RecipeMap;
import io.distsync.job.JobRule.Facts;
import io.distsync.job.JobRule.Transition;
import io.distsync.job.StoredJobEntry.State;
import io.distsync.version.Version;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the transitions of one slot, each only if the slot is still in the state on which the decision rests. */
final class SlotWriter {

    /*
     * The fence. A transaction finishes an attempt without locking the topic, which all jobs share. It raises the fence of the slot
     * to the token plus one revision. Every other ending of that attempt requires the fence to be at most the token, and raises it
     * to the token plus two. Only one of the two can succeed, and a conflict reveals that the transaction has committed. The claim
     * and the end of an attempt use four revisions, so the next token lies above both values. A frozen node can
     * keep the fence locked, so a commit that checks it stays out of the queue that all jobs share.
     *
     * Threads. The driver's mailbox calls all methods and completes all futures.
     */

    private static final Logger log = LoggerFactory.getLogger(SlotWriter.class);

    /** The collaborators that all jobs of a node share. */
    record Context(
            String node,
            RecipeRuntime runtime,
            JobTopic topic,
            Mailbox mailbox,
            Timers timers,
            JobClock clock,
            JobMetrics metrics) {

        SyncMap<StoredJobEntry> map() {
            return topic.map();
        }

        LeasedEntry.Context<StoredJobEntry> entries(SyncMap<StoredJobEntry> target) {
            return new LeasedEntry.Context<>(target, runtime.keeper(), mailbox::post);
        }
    }

    /**
     * The outcome of an attempt, and its time by the store's clock.
     *
     * @param skipReason the reason of a task that has skipped its run in a transaction
     */
    record Ending(
            JobOutcome outcome,
            String detail,
            long stamp,
            @Nullable String skipReason) {

        Ending(JobOutcome outcome, String detail, long stamp) {
            this(outcome, detail, stamp, null);
        }

        /** Returns the ending of an attempt whose transaction has committed. */
        Ending committed() {
            return skipReason == null
                    ? new Ending(JobOutcome.SUCCEEDED, "", stamp)
                    : new Ending(JobOutcome.SKIPPED, skipReason, stamp);
        }
    }

    private final Context context;
    private final JobRule rule;
    private final Slot slot;

    SlotWriter(Context context, JobRule rule, Slot slot) {
        this.context = context;
        this.rule = rule;
        this.slot = slot;
    }

    /** Returns the value to which a transaction raises the fence when it finishes the attempt with this token. */
    static Version finished(Version token) {
        return new Version(token.epoch(), token.revision() + 1, 0);
    }

    private static Version revoked(Version token) {
        return new Version(token.epoch(), token.revision() + 2, 0);
    }

    /**
     * Writes the transition that {@link JobRule#start} has returned.
     *
     * @param lease the write that grants the lease, if the transition claims the slot
     * @return the new version of the state, or nothing after a conflict
     */
    CompletableFuture<Optional<Version>> start(
            StoredJob stored, Transition transition, List<LeasedEntry.Write<StoredJobEntry>> lease) {
        return commit(
                        context.map(),
                        lease,
                        commit -> write(
                                commit.expect(Slot.DEFINITION + slot.job(), stored.definitionVersion())
                                        .expect(
                                                slot.key(Slot.STATE),
                                                stored.state(slot).version()),
                                transition))
                .thenApply(outcome -> {
                    if (!(outcome instanceof Committed<StoredJobEntry> committed)) {
                        return Optional.empty();
                    }
                    report(transition);
                    return Optional.of(committed.written().get(0).versioned().version());
                });
    }

    /** Ends an attempt whose lease has expired. */
    CompletableFuture<Boolean> recover(StoredJob stored) {
        Ending lost = new Ending(
                JobOutcome.LOST, "the lease has expired", context.clock().stamp());
        return end(stored.facts(slot), stored.state(slot).version(), lost, true, commit -> {
            commit.expectAbsent(slot.key(Slot.LEASE));
        });
    }

    /**
     * Ends an attempt of this node.
     *
     * @param revoke whether a transaction may have finished the attempt, or may still try to
     * @return whether the attempt had the current token
     */
    CompletableFuture<Boolean> end(Facts facts, Version token, Ending ending, boolean revoke) {
        return end(facts, token, ending, revoke, commit -> commit.delete(slot.key(Slot.LEASE)));
    }

    private CompletableFuture<Boolean> end(
            Facts facts, Version token, Ending ending, boolean revoke, Consumer<CommitBuilder<StoredJobEntry>> lease) {
        Transition transition = rule.end(facts, ending.outcome(), ending.detail(), ending.stamp());
        String key = slot.key(Slot.STATE);
        SyncMap<StoredJobEntry> map = revoke ? RecipeMap.of(context.map()).withOwnQueue() : context.map();
        return commit(map, List.of(), commit -> {
                    write(commit.expect(key, token), transition);
                    lease.accept(commit);
                    if (revoke) {
                        commit.fence(key, token).fence(key, revoked(token));
                    }
                })
                .thenCompose(outcome -> {
                    if (!(outcome instanceof Conflict<StoredJobEntry> conflict)) {
                        report(transition);
                        return CompletableFuture.completedFuture(true);
                    }
                    if (!conflict.failed().stream().allMatch(failed -> failed.fence() != null)) {
                        return CompletableFuture.completedFuture(false);
                    }
                    Version fence =
                            Objects.requireNonNull(conflict.failed().get(0).fence());
                    boolean committed = fence.compareTo(finished(token)) == 0;
                    return end(facts, token, committed ? ending.committed() : ending, false, lease);
                });
    }

    /** Gives up a claim whose task has not started, so that it counts as no attempt. */
    CompletableFuture<Boolean> restore(Version token, State before) {
        String key = slot.key(Slot.STATE);
        return commit(
                        context.map(),
                        List.of(),
                        commit -> commit.expect(key, token)
                                .put(key, StoredJobEntry.of(before))
                                .delete(slot.key(Slot.LEASE)))
                .thenApply(CommitOutcome::isCommitted);
    }

    private void write(CommitBuilder<StoredJobEntry> commit, Transition transition) {
        commit.put(slot.key(Slot.STATE), StoredJobEntry.of(transition.state()));
        if (transition.record() != null) {
            commit.put(slot.historyKey(transition.state().records()), StoredJobEntry.of(transition.record()));
        }
    }

    private CompletableFuture<CommitOutcome<StoredJobEntry>> commit(
            SyncMap<StoredJobEntry> map,
            List<LeasedEntry.Write<StoredJobEntry>> writes,
            Consumer<CommitBuilder<StoredJobEntry>> prepare) {
        CompletableFuture<CommitOutcome<StoredJobEntry>> reply = new CompletableFuture<>();
        new EntryCommitter<>(context.entries(map))
                .commit(prepare, writes, reply::complete, reply::completeExceptionally);
        return reply;
    }

    /** Logs some of the consecutive failures to write an entry of the job. */
    static void logFailure(String job, int count, Throwable failure) {
        if (LogEvent.shouldLogOccurrence(count)) {
            LogEvent.JOBS_WRITE_FAILED
                    .on(log)
                    .log(
                            "Job '{}' waits, because this node cannot write its state: {}",
                            Text.printable(job),
                            Text.printable(String.valueOf(Objects.requireNonNullElse(failure.getCause(), failure))));
        }
    }

    private void report(Transition transition) {
        if (transition.record() == null) {
            return;
        }
        JobRecord record = transition.record().toRecord(slot);
        if (record.outcome() == JobOutcome.MISSED) {
            // A run that outlasts a short period misses due times all day, so only a gap deserves a warning.
            if (transition.record().started() - transition.record().due() > JobRule.ON_TIME_MILLIS) {
                LogEvent.JOBS_MISSED
                        .on(log)
                        .log("The due times of {} from {} {} did not run", slot, record.due(), record.detail());
            }
        } else if (record.outcome() != JobOutcome.SUCCEEDED && record.outcome() != JobOutcome.SKIPPED) {
            LogEvent.JOBS_ATTEMPT_ENDED
                    .on(log)
                    .log(
                            "Attempt {} of {} for {} on node '{}' has ended as {}: {}; {}",
                            record.attempt(),
                            slot,
                            record.due(),
                            Text.printable(record.node()),
                            record.outcome(),
                            Text.printable(record.detail()),
                            record.finished() ? "this due time will not run again" : "another attempt follows");
        }
        try {
            context.metrics().recorded(record);
        } catch (RuntimeException e) {
            Callbacks.logFailure(e);
        }
    }
}
