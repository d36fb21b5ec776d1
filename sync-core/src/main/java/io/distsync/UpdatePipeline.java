package io.distsync;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.concurrent.CombiningLock;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.ServiceClosedException;
import io.distsync.log.LogEvent;
import io.distsync.version.Limits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits one node's writes to one topic, in the order of the calls and one batch at a time.
 *
 * @param <T> the type of the topic's values
 */
final class UpdatePipeline<T> {

    /*
     * Combining. The thread that holds the CombiningLock is the combiner. It commits its own operation and then the queued
     * operations, with one CommitAttempt per batch. Threads of one node therefore never conflict with each other (ADR 0006).
     *
     * Outcomes. Update functions run on cached state, so a commit checks the version of each entry that they read. A caller
     * receives its outcome only after the store has confirmed these checks. This also holds for a no-op, an exception and a
     * failed comparison, which may need a commit without mutations.
     *
     * Threads. The lock guards the planner, its cache and the current attempt. While an attempt waits for the store or for a
     * back-off delay, the lock is suspended and occupies no thread. A waiting caller of the batch resumes the attempt, or the
     * dispatcher if no caller waits. Update functions therefore never run on the thread that delivers a reply.
     */

    private static final Logger log = LoggerFactory.getLogger(UpdatePipeline.class);

    private static final int MAX_BATCH_SIZE = Limits.MAX_MUTATIONS;

    /** After this many queued operations, a combiner passes the remaining work to the dispatcher. */
    private static final int MAX_COMBINED = 4_096;

    private static final long IDLE_POLL_NANOS = Duration.ofMillis(1).toNanos();

    private final ServiceContext context;
    private final CommitPlanner<T> planner;
    private final CombiningLock<WriteOperation<T, ?>> lock = new CombiningLock<>();
    private final Outage outage = new Outage();
    private final boolean tracingEnabled;

    /** Whether a commit needs I/O. Only the local backend keeps values without serializing them. */
    private final boolean remote;

    /** Keeps the weakly referenced runtime alive while an operation is pending. See {@link TopicRuntimes}. */
    @SuppressWarnings("UnusedVariable")
    private final TopicRuntime<T> runtime;

    private volatile boolean closing;
    private volatile boolean aborted;

    /** The current attempt, from its first suspension until its end. Other threads count or abort its operations. */
    private volatile @Nullable CommitAttempt<T> publishedAttempt;

    UpdatePipeline(TopicFormat<T> format, ServiceContext context, TopicRuntime<T> runtime) {
        this.context = context;
        this.planner = new CommitPlanner<>(format);
        this.tracingEnabled = context.tracing().isEnabled();
        this.remote = format.limits().serializes();
        this.runtime = runtime;
    }

    // --- submitting -------------------------------------------------------------------------------------------------

    /** Runs or queues the operation. The operation may already be done when this method returns. */
    void submit(WriteOperation<T, ?> operation) {
        requireWritable();
        if (tracingEnabled) {
            operation.startSpan(context.tracing());
        }
        if (operation.isBlocking() ? tryLockForBlockingCall() : lock.tryLock()) {
            runOwn(operation);
        } else {
            enqueue(operation);
        }
    }

    private boolean tryLockForBlockingCall() {
        return remote ? lock.tryLock() : lock.tryLockSpinning();
    }

    /** Returns whether a queued operation is likely to finish sooner than its caller could park and wake. */
    boolean isWorthSpinning() {
        return !remote && !lock.isSuspended();
    }

    /**
     * Wakes the caller of a finished operation. With a remote store, a blocked caller wakes before the next batch is
     * formed, so that its next write can join that batch. A future completes later, because it may run a continuation.
     */
    void scheduleWakeUp(WriteOperation<T, ?> operation) {
        if (remote && operation.isBlocking()) {
            operation.wakeCaller();
        } else {
            lock.wakeLater(operation);
        }
    }

    private void enqueue(WriteOperation<T, ?> operation) {
        operation.prepareToHelp();
        if (lock.enqueueAndTryLock(operation)) {
            drain();
        }
    }

    private void requireWritable() {
        planner.requireOutsideFunction();
        requireOpen();
    }

    // --- the combiner's loop ----------------------------------------------------------------------------------------

    /** Runs the combiner's own operation and then the queue. */
    void runOwn(WriteOperation<T, ?> operation) {
        operation.confine();
        run(new CommitAttempt<>(this, List.of(operation), context.startNanos()));
    }

    /** Runs the attempt and then the queue. */
    void run(CommitAttempt<T> attempt) {
        if (finishOrSuspend(attempt)) {
            drain();
        }
    }

    /** Commits the queued operations. On return, the lock has been released, suspended or transferred. */
    void drain() {
        int combined = 0;
        while (lock.hasQueued() || !lock.tryUnlock()) {
            if (combined >= MAX_COMBINED) {
                lock.transfer(() -> context.dispatcher().execute(this::drain));
                return;
            }
            List<WriteOperation<T, ?>> batch = nextBatch();
            combined += batch.size();
            if (!finishOrSuspend(new CommitAttempt<>(this, batch, context.startNanos()))) {
                return;
            }
        }
    }

    /** Removes the next batch from the queue. The batch is empty if another thread has emptied the queue first. */
    private List<WriteOperation<T, ?>> nextBatch() {
        WriteOperation<T, ?> next = lock.poll();
        if (next != null && !(next instanceof BatchableOperation && lock.hasQueued())) {
            return List.of(next);
        }
        List<WriteOperation<T, ?>> batch = new ArrayList<>();
        while (next != null) {
            batch.add(next);
            next = batch.size() < MAX_BATCH_SIZE && lock.peek() instanceof BatchableOperation ? lock.poll() : null;
        }
        return batch;
    }

    /** Returns {@code true} if the attempt has ended and the current thread still holds the lock. */
    private boolean finishOrSuspend(CommitAttempt<T> attempt) {
        CompletableFuture<?> step = attempt.advance();
        if (step != null) {
            suspend(attempt, step);
            return false;
        }
        if (publishedAttempt != null) { // saves a volatile write in local mode
            publishedAttempt = null;
        }
        cache().trim();
        return true;
    }

    private void suspend(CommitAttempt<T> attempt, CompletableFuture<?> step) {
        attempt.endConfinement();
        publishedAttempt = attempt;
        if (aborted) {
            attempt.abort(); // close() may have missed the attempt
        }
        lock.suspend(() -> {
            var unused = step.whenComplete((result, failure) -> attempt.handOff(() -> resume(attempt)));
        });
    }

    private void resume(CommitAttempt<T> attempt) {
        lock.resume();
        run(attempt);
    }

    // --- sending and reporting --------------------------------------------------------------------------------------

    /** Sends the commit once. Any failure is reported through the future. */
    CompletableFuture<CommitResult> send(Commit commit) {
        lock.recordProgress();
        try {
            return context.backend().commit(commit).toCompletableFuture();
        } catch (Throwable e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Sends the commit once, within a span if tracing is on. */
    CompletableFuture<CommitResult> send(Commit commit, List<WriteOperation<T, ?>> batch) {
        if (!tracingEnabled) {
            return send(commit);
        }
        SyncTracing.Span span =
                context.tracing().commit(topic().givenName(), batch.get(0).span(), batch.size());
        CompletableFuture<CommitResult> reply = send(commit);
        var unused = reply.whenComplete((result, failure) -> span.end(SpanOutcomes.ofCommit(result), failure));
        return reply;
    }

    /** Handles an unexpected exception, for example from a codec or a meter. The cache may be half updated and is dropped. */
    void onInternalError(Throwable error) {
        cache().invalidateAll();
        LogEvent.PIPELINE_FAILED
                .on(log)
                .setCause(error)
                .log("Unexpected error during an update of topic '{}'; the topic remains usable", topic().givenName());
    }

    void countFailure(Throwable failure) {
        if (failure instanceof OutcomeUnknownException) {
            context.metrics().unknown(topic().givenName(), 1);
        } else if (failure instanceof NotAppliedException) {
            context.metrics().notApplied(topic().givenName(), 1);
        }
    }

    /** Returns an estimate of the number of writes that wait for their outcome. */
    int pendingCount() {
        CommitAttempt<T> attempt = publishedAttempt;
        int inAttempt = attempt == null ? 0 : attempt.size();
        return lock.queueLength() + Math.max(inAttempt, lock.isLocked() ? 1 : 0);
    }

    // --- closing ----------------------------------------------------------------------------------------------------

    void requireOpen() {
        if (closing) {
            throw new ServiceClosedException(
                    "the service is closed; topic '" + topic().givenName() + "' was not touched");
        }
    }

    void rejectNewOperations() {
        closing = true;
    }

    /** Waits until no write is pending, the deadline passes or the thread is interrupted. */
    void awaitIdle(long deadlineNanos) {
        while (lock.isLocked() || lock.hasQueued()) {
            long remainingNanos = deadlineNanos - context.time().nanos();
            if (remainingNanos <= 0 || Thread.currentThread().isInterrupted()) {
                return;
            }
            LockSupport.parkNanos(this, Math.min(remainingNanos, IDLE_POLL_NANOS));
        }
    }

    /** Fails the pending writes: unsent writes as not applied, sent writes as outcome unknown. */
    void close() {
        closing = true;
        aborted = true;
        CommitAttempt<T> attempt = publishedAttempt;
        if (attempt != null) {
            attempt.abort();
        }
        for (Operation<T, ?> queued = lock.poll(); queued != null; queued = lock.poll()) {
            queued.abort();
        }
    }

    boolean isAborted() {
        return aborted;
    }

    // --- collaborators ----------------------------------------------------------------------------------------------

    Topic<T> topic() {
        return format().topic();
    }

    TopicFormat<T> format() {
        return planner.format();
    }

    ServiceContext context() {
        return context;
    }

    CommitPlanner<T> planner() {
        return planner;
    }

    EntryCache cache() {
        return planner.cache();
    }

    CombiningLock<WriteOperation<T, ?>> lock() {
        return lock;
    }

    Outage outage() {
        return outage;
    }
}
