package io.distsync.job;

import io.distsync.error.NotAppliedException;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.concurrent.Backoff;
import io.distsync.internal.context.GrantScopes;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.Callbacks;
import io.distsync.internal.recipe.CurrentRun;
import io.distsync.internal.recipe.FailureText;
import io.distsync.internal.recipe.FinishableRun;
import io.distsync.internal.recipe.RunState;
import io.distsync.internal.recipe.lease.LeasedEntry;
import io.distsync.internal.service.RecipeMap;
import io.distsync.job.JobRule.Facts;
import io.distsync.job.JobRule.Transition;
import io.distsync.job.SlotWriter.Context;
import io.distsync.job.SlotWriter.Ending;
import io.distsync.job.StoredJobEntry.Run;
import io.distsync.lease.Fence;
import io.distsync.lease.FencingToken;
import io.distsync.shard.Shard;
import io.distsync.time.Scheduler;
import io.distsync.version.Version;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One attempt on this node: it claims a slot, calls the task on a callback thread, and records the outcome. */
final class JobAttempt implements JobRun, FinishableRun, RunState {

    /*
     * Threads. The driver's mailbox claims, stops and records. The monitor guards the task's thread, so that an interrupt never
     * reaches it after the task has returned. It is not held during a validity check of a lease, which can run a mailbox.
     */

    private static final Logger log = LoggerFactory.getLogger(JobAttempt.class);

    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(5));
    private static final Duration TIME_TO_RETURN = Duration.ofSeconds(1);

    private final Context context;
    private final LocalJob job;
    private final Slot slot;
    private final Optional<Shard> shard;
    private final Facts before;
    private final Transition claim;
    private final Run run;
    private final SlotWriter writer;
    private final LeasedEntry<StoredJobEntry> lease;
    private final CompletableFuture<Void> returned = new CompletableFuture<>();
    private final CompletableFuture<Void> recorded = new CompletableFuture<>();
    private volatile Version token = Version.ABSENT;
    private Scheduler.Cancellable limitTimer = () -> {};
    private boolean recording;
    private long startNanos;

    private volatile @Nullable Ending stop;
    private volatile boolean draining;
    private volatile boolean joined;
    private volatile boolean failureHandled;
    private volatile @Nullable String skipReason;
    private volatile long deadlineNanos;
    private volatile long stopNanos;
    private volatile boolean working;
    private @Nullable Thread thread;

    JobAttempt(Context context, LocalJob job, Slot slot, Facts before, Transition claim) {
        this.context = context;
        this.job = job;
        this.slot = slot;
        this.shard = job.shard(slot);
        this.before = before;
        this.claim = claim;
        this.run = Objects.requireNonNull(claim.state().run());
        this.writer = new SlotWriter(context, job.rule(), slot);
        this.lease = context.entries(context.map())
                .entry(slot.key(Slot.LEASE), options().lease(), reason -> stop(JobOutcome.LOST, "the lease is lost"));
    }

    /** Returns whether the current thread runs a task of these jobs. */
    static boolean isInTask(Context context) {
        return CurrentRun.get() instanceof JobAttempt current && current.context.equals(context);
    }

    /** Returns a future that completes when the task has returned and its outcome is recorded, or the claim has failed. */
    CompletableFuture<Void> start(StoredJob stored) {
        return writer.start(stored, claim, List.of(lease.put(StoredJobEntry.ofHolder(context.node()))))
                .thenCompose(claimed -> {
                    if (claimed.isEmpty()) {
                        return CompletableFuture.completedFuture(null);
                    }
                    token = claimed.get();
                    startNanos = context.runtime().time().nanos();
                    long earliest = run.attempt() == 1
                            ? run.due()
                            : Objects.requireNonNull(before.state().run()).time();
                    job.onStart(slot, due(), run.time() - earliest);
                    options().timeLimit().ifPresent(this::limitTime);
                    context.runtime().callbacks().execute(this::work);
                    return CompletableFuture.allOf(returned, recorded);
                });
    }

    private void limitTime(Duration limit) {
        deadlineNanos = context.runtime().time().nanos() + limit.toNanos();
        limitTimer = context.timers().schedule(limit, () -> {
            timeOut();
            limitTimer = context.timers().schedule(options().lease(), this::abandon);
        });
    }

    private void abandon() {
        Ending reason = Objects.requireNonNull(stop);
        record(new Ending(
                reason.outcome(),
                reason.detail() + ", and the task has not returned",
                reason.stamp(),
                reason.skipReason()));
    }

    /** Returns whether the task has started and has not returned, even if its attempt has ended. */
    boolean isWorking() {
        return working;
    }

    /** Describes a task that hangs, or returns {@code null}. */
    @Nullable
    String problem() {
        if (!working) {
            return null;
        }
        Ending reason = stop;
        Duration elapsed =
                Duration.ofNanos(context.runtime().time().nanos() - (reason == null ? startNanos : stopNanos));
        String time = Text.of(elapsed.truncatedTo(ChronoUnit.SECONDS));
        if (reason != null) {
            return elapsed.compareTo(TIME_TO_RETURN) < 0
                    ? null
                    : "its task for " + due() + " still runs " + time + " after " + reason.detail();
        }
        return elapsed.toMillis() < job.rule().stalledAfterMillis(claim.state())
                ? null
                : "its task for " + due() + " has been running for " + time
                        + "; if that is normal, give the job a longer time limit";
    }

    /** The ending is decided while the shard is held, because a waiting hand-over invalidates the shard at once. */
    private void work() {
        AtomicReference<@Nullable Ending> ending = new AtomicReference<>();
        try {
            job.holdShard(this, () -> ending.set(callTask()));
        } finally {
            context.mailbox().post(() -> {
                record(ending.get());
                returned.complete(null);
            });
        }
    }

    @Override
    public GrantScopes.Section orderReads() {
        return context.runtime().newGrant().enter(lease.ttl(), this::isValid);
    }

    /** Returns the ending, or nothing if the task has not started. */
    private @Nullable Ending callTask() {
        boolean started = enter();
        Throwable failure = null;
        CurrentRun.set(this);
        GrantScopes.Section reads = orderReads();
        try {
            if (started) {
                job.task().run(this);
            }
        } catch (Throwable e) {
            failure = e;
        } finally {
            reads.close();
            CurrentRun.clear();
        }
        Ending ending = exit(failure);
        if (failure != null && (ending.outcome() == JobOutcome.FAILED || !(failure instanceof InterruptedException))) {
            LogEvent.JOBS_TASK_FAILED
                    .on(log)
                    .setCause(failureHandled ? null : failure)
                    .log("The task of {} for {} has thrown an exception", slot, due());
            report(failure);
        }
        return started ? ending : null;
    }

    private void report(Throwable failure) {
        try {
            context.metrics().taskFailed(this, failure);
        } catch (RuntimeException e) {
            Callbacks.logFailure(e);
        }
    }

    private boolean enter() {
        working = true;
        setThread(Thread.currentThread());
        return !draining && isValid();
    }

    private synchronized void setThread(@Nullable Thread value) {
        thread = value;
    }

    /** A task that has lost its validity may have returned because of that, so only a valid attempt succeeds. */
    private Ending exit(@Nullable Throwable failure) {
        setThread(null);
        Thread.interrupted();
        stopIfInvalid();
        working = false;
        if (stop != null) {
            return ending(stop.outcome(), stop.detail());
        }
        if (failure != null) {
            return ending(
                    draining ? JobOutcome.INTERRUPTED : JobOutcome.FAILED,
                    FailureText.of(failure, JobRule.MAX_DETAIL_LENGTH));
        }
        if (joined) { // The fence corrects this outcome if the transaction has committed.
            return ending(JobOutcome.FAILED, "the transaction that was to finish the run has rolled back");
        }
        return skipReason == null ? ending(JobOutcome.SUCCEEDED, "") : ending(JobOutcome.SKIPPED, skipReason);
    }

    /** Begins a shutdown. The task continues, but an exception no longer counts as its failure. */
    void drain() {
        draining = true;
    }

    /** Stops the attempt if it has lost its lease or its shard, or has reached its time limit. */
    void stopIfInvalid() {
        if (token.isAbsent()) {
            return;
        }
        if (isPastDeadline()) {
            timeOut();
        } else if (!lease.isValid()) {
            stop(JobOutcome.LOST, "the lease is lost");
        } else if (!hasShard()) {
            stop(JobOutcome.INTERRUPTED, "the shard is lost");
        }
    }

    private void timeOut() {
        Duration limit = options().timeLimit().orElseThrow();
        stop(JobOutcome.TIMED_OUT, "the time limit of " + Text.of(limit) + " has elapsed");
    }

    /** Ends the validity and interrupts the task. The first reason becomes the outcome. */
    synchronized void stop(JobOutcome outcome, String detail) {
        if (stop == null) {
            stopNanos = context.runtime().time().nanos();
            stop = ending(outcome, detail);
            if (thread != null) {
                thread.interrupt();
            }
        }
    }

    /** Writes the ending, or gives up the claim if there is none. */
    private void record(@Nullable Ending ending) {
        if (!recording) {
            recording = true;
            limitTimer.cancel();
            record(ending, 0);
        }
    }

    /** Retries until the store replies, because a finished run would otherwise be repeated. */
    private void record(@Nullable Ending ending, int retry) {
        var unused = CompletableFuture.completedFuture(token)
                .thenCompose(version -> ending == null
                        ? writer.restore(version, before.state())
                        : writer.end(claimed(), version, ending, needsFence(ending)))
                .whenComplete((current, failure) -> {
                    if (failure != null && !isClosed(failure)) {
                        SlotWriter.logFailure(slot.job(), retry + 1, failure);
                        context.timers().schedule(BACKOFF.delay(retry), () -> record(ending, retry + 1));
                        return;
                    }
                    if (failure == null && !current && retry == 0 && ending != null) {
                        LogEvent.JOBS_OUTCOME_DISCARDED
                                .on(log)
                                .log(
                                        "Attempt {} of {} for {} has ended as {}, but no longer has the current token",
                                        attempt(),
                                        slot,
                                        due(),
                                        ending.outcome());
                    }
                    lease.release();
                    recorded.complete(null);
                });
    }

    private boolean isClosed(Throwable failure) {
        return context.runtime().service().isClosed()
                || Objects.requireNonNullElse(failure.getCause(), failure) instanceof ServiceClosedException;
    }

    private static boolean needsFence(Ending ending) {
        return ending.outcome() != JobOutcome.SUCCEEDED && ending.outcome() != JobOutcome.SKIPPED;
    }

    private Facts claimed() {
        return new Facts(before.definition(), claim.state(), claim.state().progress(), true);
    }

    private Ending ending(JobOutcome outcome, String detail) {
        return new Ending(outcome, detail, context.clock().stamp(), skipReason);
    }

    private JobOptions options() {
        return job.rule().options();
    }

    private boolean isPastDeadline() {
        return options().timeLimit().isPresent() && context.runtime().time().nanos() - deadlineNanos >= 0;
    }

    private boolean hasShard() {
        return shard.isEmpty() || shard.get().isValid();
    }

    @Override
    public boolean isValid() {
        return working && stop == null && !isPastDeadline() && hasShard() && lease.isValid();
    }

    @Override
    public boolean isJoined() {
        return joined;
    }

    @Override
    public Finish prepareFinish() {
        Version unfinished = joined ? token : null;
        joined = true; // Before the check, so that a task that returns on another thread sees it or fails the check.
        if (!isValid()) {
            throw new NotAppliedException(
                    "attempt " + attempt() + " of " + slot + " is no longer valid, so its transaction must roll back");
        }
        return new Finish(slot.key(Slot.STATE), SlotWriter.finished(token), unfinished);
    }

    @Override
    public boolean isSkipped() {
        return skipReason != null;
    }

    @Override
    public void markFailureHandled() {
        failureHandled = true;
    }

    @Override
    public boolean isDraining() {
        return draining;
    }

    @Override
    public RecipeMap<?> map() {
        return RecipeMap.of(context.map());
    }

    @Override
    public String job() {
        return slot.job();
    }

    @Override
    public Instant due() {
        return Instant.ofEpochMilli(run.due());
    }

    @Override
    public int attempt() {
        return run.attempt();
    }

    @Override
    public boolean isManual() {
        return run.manual();
    }

    @Override
    public Optional<Shard> shard() {
        return shard;
    }

    @Override
    public FencingToken token() {
        return FencingToken.of(token);
    }

    @Override
    public Fence fence() {
        Fence own = Fence.of(slot.key(context.map().topic().name() + "#"), token());
        return shard.map(owned -> own.and(owned.fence())).orElse(own);
    }

    @Override
    public void skip(String reason) {
        skipReason = Objects.requireNonNull(reason, "reason");
    }

    @Override
    public String toString() {
        return "JobRun[" + slot + ", due=" + due() + ", attempt=" + attempt() + ", token=" + token() + "]";
    }
}
