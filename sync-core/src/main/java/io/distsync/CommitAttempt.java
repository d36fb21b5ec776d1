package io.distsync;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.CommitResult.Conflict;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.concurrent.Backoff;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Commits one batch of operations: reads missing entries, sends the commit, retries, and completes the operations. {@link
 * CommitState} decides what each reply and each failure means.
 *
 * @param <T> the type of the topic's values
 */
final class CommitAttempt<T> {

    /*
     * Threads. The combiner owns all fields. Other threads may call size() and abort() once the pipeline has published the
     * attempt. They may see an older batch, which is harmless because a batch only shrinks and its list is never modified.
     *
     * Loops on the path of a successful commit use an index, to avoid allocating an iterator.
     */

    private static final Backoff OUTAGE_BACKOFF = new Backoff(Duration.ofMillis(1), Duration.ofMillis(250));

    /** The delays are short, because a delay only has to give a few competing nodes time for one commit each. */
    private static final Backoff CONFLICT_BACKOFF = new Backoff(Duration.ofNanos(125_000), Duration.ofMillis(16));

    private static final int IMMEDIATE_CONFLICT_RETRIES = 3;

    private final UpdatePipeline<T> pipeline;
    private final long startedNanos;

    private List<WriteOperation<T, ?>> batch;
    private CommitState state = CommitState.UNSENT;
    private int retries;

    /** The commit that may take effect, if any. */
    private @Nullable Commit commit;

    /** The source of the commit, or {@code null} for a {@link CommitOperation}. */
    private @Nullable Draft<T> draft;

    /** The read, commit or back-off delay that the attempt waits for. */
    private @Nullable CompletableFuture<?> step;

    private record ReadReply(Set<String> keys, Page page) {}

    /**
     * Creates an attempt that has sent nothing yet.
     *
     * @param batch either one {@link CommitOperation} or any number of {@link BatchableOperation}s
     * @param startedNanos see {@link ServiceContext#startNanos}
     */
    CommitAttempt(UpdatePipeline<T> pipeline, List<WriteOperation<T, ?>> batch, long startedNanos) {
        this.pipeline = pipeline;
        this.batch = batch;
        this.startedNanos = startedNanos;
    }

    /** Proceeds as far as possible without waiting. Returns the step to wait for, or {@code null} if the attempt has ended. */
    @Nullable
    CompletableFuture<?> advance() {
        try {
            while (!state.isFinal()) {
                CompletableFuture<?> current = step;
                if (current == null) {
                    startStep();
                } else if (current.isDone()) {
                    step = null;
                    finishStep(current);
                } else {
                    return current;
                }
            }
        } catch (Throwable e) {
            onInternalError(e);
        }
        return null;
    }

    // --- starting a step --------------------------------------------------------------------------------------------

    private void startStep() {
        if (pipeline.isAborted()) {
            abort();
            state = CommitState.ABANDONED;
        } else if (retries > 0 && allDone()) {
            pipeline.cache().invalidateAll();
            state = CommitState.ABANDONED;
        } else if (commit != null) {
            step = pipeline.send(commit, batch);
        } else {
            Set<String> missing = pipeline.planner().missingKeys(batch);
            if (missing.isEmpty()) {
                planAndSend();
            } else {
                step = read(missing);
            }
        }
    }

    private CompletableFuture<ReadReply> read(Set<String> keys) {
        try {
            return pipeline.context()
                    .backend()
                    .read(pipeline.topic().name(), Selection.keys(List.copyOf(keys)))
                    .thenApply(page -> new ReadReply(keys, page))
                    .toCompletableFuture();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Sends nothing if an operation is cancelled during planning. The next step then plans without that operation. */
    private void planAndSend() {
        removeDone();
        if (batch.isEmpty()) {
            state = CommitState.ABANDONED;
            return;
        }
        Commit planned = plan();
        if (!pipeline.isAborted() && markAllSent()) {
            state = CommitState.IN_FLIGHT;
            commit = planned;
            step = pipeline.send(planned, batch);
        }
    }

    private Commit plan() {
        CommitPlanner<T> planner = pipeline.planner();
        CommitOperation<T> explicit = explicitCommit();
        if (explicit != null) {
            return planner.commitOf(explicit);
        }
        Draft<T> planned = planner.draft(batch);
        int fitting = planned.operationCount();
        if (fitting < batch.size()) {
            pipeline.lock().requeue(batch.subList(fitting, batch.size()));
            batch = List.copyOf(batch.subList(0, fitting));
        }
        draft = planned;
        return planner.commitOf(planned.checks(), planned.mutations(), planned.headers());
    }

    // --- finishing a step -------------------------------------------------------------------------------------------

    private void finishStep(CompletableFuture<?> finished) {
        Object result;
        try {
            result = finished.join();
        } catch (RuntimeException e) {
            onFailure(Operation.unwrap(e));
            return;
        }
        if (result instanceof CommitResult reply) {
            onReply(reply);
        } else if (result instanceof ReadReply read) {
            pipeline.cache().recordRead(read.keys(), read.page());
        }
    }

    private void onReply(CommitResult reply) {
        pipeline.outage().end();
        state = state.afterReply(reply);
        if (reply instanceof Committed committed) {
            onCommitted(committed);
        } else if (reply instanceof Conflict conflict) {
            onConflict(conflict);
        } else {
            onTooOld(reply.head());
        }
    }

    private void onCommitted(Committed committed) {
        if (draft == null) {
            pipeline.cache().invalidateChanged(committed);
        } else {
            draft.updateCache(committed);
        }
        pipeline.planner().acknowledge(committed);
        for (int i = 0; i < batch.size(); i++) {
            batch.get(i).complete(committed);
        }
        if (pipeline.context().metrics().isEnabled()) {
            long succeeded = batch.stream()
                    .filter(operation -> operation.failure() == null)
                    .count();
            pipeline.context().recordCommit(pipeline.topic(), (int) succeeded, startedNanos);
        }
    }

    private void onConflict(Conflict conflict) {
        pipeline.cache().recordHead(conflict.head());
        CommitOperation<T> explicit = explicitCommit();
        if (state == CommitState.ABANDONED) {
            failAll(new OutcomeUnknownException("an earlier attempt to commit to topic '" + topicName()
                    + "' got no reply; it may still arrive and pass its checks"));
        } else if (explicit != null) {
            state = CommitState.REJECTED;
            explicit.complete(conflict);
        } else {
            pipeline.cache().recordConflict(conflict);
            pipeline.context().metrics().conflict(topicName());
            prepareRetry();
            batch.forEach(operation -> operation.countConflict(conflict.head()));
            backOff(conflictDelay(retries));
        }
    }

    /**
     * Returns the delay before a retry, counted from 1, that follows a conflict. Only every second retry is delayed: the cache is
     * probably stale after a delay, so that retry mainly fetches the current state for the next retry.
     */
    static Duration conflictDelay(int retry) {
        int excess = retry - IMMEDIATE_CONFLICT_RETRIES;
        return excess > 0 && excess % 2 == 1 ? CONFLICT_BACKOFF.delay(excess) : Duration.ZERO;
    }

    /** The store has trimmed the request ids that would show whether it has seen the commit. */
    private void onTooOld(Version head) {
        pipeline.cache().invalidateAll();
        pipeline.cache().recordHead(head);
        if (state == CommitState.ABANDONED) {
            failAll(new OutcomeUnknownException("topic '" + topicName() + "' has advanced to " + head
                    + ", and the store no longer knows whether it applied the commit"));
        } else {
            prepareRetry();
        }
    }

    private void onFailure(Throwable failure) {
        CommitState before = state;
        state = before.afterFailure(failure);
        if (!state.isFinal()) {
            pipeline.outage().recordFailure(failure);
            prepareRetry();
            backOff(OUTAGE_BACKOFF.delay(retries));
        } else if (state == CommitState.REJECTED) {
            failAll(failure);
        } else if (before == CommitState.UNCERTAIN) {
            failAll(new OutcomeUnknownException(
                    "an earlier attempt may have been applied, and the store rejected the retry", failure));
        } else {
            failAll(new OutcomeUnknownException("the backend failed with an undeclared exception", failure));
        }
    }

    private void onInternalError(Throwable error) {
        state = CommitState.ABANDONED;
        pipeline.onInternalError(error);
        failAll(
                commit == null
                        ? error
                        : new OutcomeUnknownException(
                                "unexpected error while a commit to topic '" + topicName() + "' was in flight", error));
    }

    private void prepareRetry() {
        retries++;
        if (state == CommitState.UNSENT) {
            commit = null;
            batch.forEach(Operation::markUnsent);
        }
    }

    private void backOff(Duration delay) {
        if (!delay.isZero() && !allDone() && !pipeline.isAborted()) {
            CompletableFuture<Void> elapsed = new CompletableFuture<>();
            pipeline.context().timer().schedule(() -> elapsed.complete(null), delay);
            step = elapsed;
        }
    }

    // --- the batch --------------------------------------------------------------------------------------------------

    int size() {
        return batch.size();
    }

    void abort() {
        batch.forEach(Operation::abort);
    }

    void endConfinement() {
        batch.forEach(Operation::endConfinement);
    }

    /** Runs the continuation on a waiting caller of the batch, or on the dispatcher if no caller waits. */
    void handOff(Runnable continuation) {
        List<WriteOperation<T, ?>> operations = batch;
        for (int i = 0; i < operations.size(); i++) {
            if (operations.get(i).tryRunOnCaller(continuation)) {
                return;
            }
        }
        pipeline.context().dispatcher().execute(continuation);
    }

    @SuppressWarnings("unchecked") // all operations of a pipeline have the value type of its topic
    private @Nullable CommitOperation<T> explicitCommit() {
        WriteOperation<T, ?> first = batch.get(0);
        return first instanceof CommitOperation ? (CommitOperation<T>) first : null;
    }

    private boolean allDone() {
        return batch.stream().allMatch(Operation::isDone);
    }

    private void removeDone() {
        for (int i = 0; i < batch.size(); i++) {
            if (batch.get(i).isDone()) {
                batch = batch.stream().filter(operation -> !operation.isDone()).toList();
                return;
            }
        }
    }

    /** Marks all operations as sent. Marks none and returns {@code false} if an operation was cancelled. */
    private boolean markAllSent() {
        for (int i = 0; i < batch.size(); i++) {
            if (!batch.get(i).markSent()) {
                batch.subList(0, i).forEach(Operation::markUnsent);
                return false;
            }
        }
        return true;
    }

    /** Fails the operations that have no outcome yet, and drops the cached state on which they were planned. */
    private void failAll(Throwable failure) {
        pipeline.cache().invalidateAll();
        batch.stream().filter(operation -> !operation.isDone()).forEach(operation -> operation.fail(failure));
    }

    private String topicName() {
        return pipeline.topic().givenName();
    }
}
