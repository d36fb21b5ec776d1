package io.distsync;

import io.distsync.backend.Change;
import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The fast path of a blocking update that finds the pipeline free. It sends one commit without allocating an operation, a draft
 * or an attempt, which saves about a quarter of the time in local mode (ADR 0006).
 *
 * <p>The fast path never reads, waits or retries. Unless the store confirms the commit immediately, a {@link CommitAttempt}
 * takes over.
 */
final class UncontendedUpdate {

    private UncontendedUpdate() {}

    /** Updates the entry and returns the result. The caller must hold the pipeline's lock, which this method releases. */
    @SuppressWarnings("NullAway") // "after" is set unless the function failed
    static <T> Versioned<T> run(UpdatePipeline<T> pipeline, String key, UnaryOperator<T> function, LeaseRule lease) {
        CommitPlanner<T> planner = pipeline.planner();
        planner.refreshFromReplica();
        CachedEntry cached = planner.cache().get(key);
        if (cached == null) {
            return runAsOperation(pipeline, key, function, lease);
        }

        long startedNanos = pipeline.context().startNanos();
        T after = null;
        Payload payload = null;
        Throwable failure = null;
        try {
            T before = planner.format().startingValue(key, cached.payload());
            after = planner.callFunction(function, before);
            payload = planner.format().payloadIfChanged(before, after, cached.payload());
        } catch (Throwable e) {
            failure = e;
        }
        if (pipeline.isAborted()) {
            return runAsOperation(pipeline, key, function, lease); // fails as not applied
        }

        Commit commit = planner.commitOf(
                List.of(Check.versionIs(key, cached.version())),
                payload == null ? List.of() : List.of(Mutation.put(key, payload, lease)),
                List.of());
        CompletableFuture<CommitResult> reply = pipeline.send(commit);
        if (reply.isDone() && !reply.isCompletedExceptionally() && reply.join() instanceof Committed committed) {
            CachedEntry stored = finish(pipeline, key, cached, payload, committed, failure, startedNanos);
            return new Versioned<>(after, stored.version(), stored.payload() != null);
        }

        Operations.Update<T> update = new Operations.Update<>(pipeline, key, function, lease);
        return continueAsAttempt(update, update.draftOf(after, payload, failure), commit, reply, startedNanos);
    }

    /** Records the commit and releases the lock. Returns the stored entry, or throws the function's failure. */
    private static CachedEntry finish(
            UpdatePipeline<?> pipeline,
            String key,
            CachedEntry cached,
            @Nullable Payload written,
            Committed committed,
            @Nullable Throwable failure,
            long startedNanos) {
        CachedEntry stored = cached;
        try {
            Change change = written == null ? null : committed.outcome(0);
            if (change != null) {
                stored = new CachedEntry(change.version(), written);
                pipeline.cache().put(key, stored);
            }
            pipeline.planner().acknowledge(committed);
            if (pipeline.context().metrics().isEnabled()) {
                pipeline.context().recordCommit(pipeline.topic(), failure == null ? 1 : 0, startedNanos);
            }
        } catch (Throwable e) {
            pipeline.onInternalError(e);
        } finally {
            pipeline.drain();
        }
        if (failure != null) {
            pipeline.countFailure(failure);
            throw Operation.rethrow(failure);
        }
        return stored;
    }

    private static <T> Versioned<T> runAsOperation(
            UpdatePipeline<T> pipeline, String key, UnaryOperator<T> function, LeaseRule lease) {
        Operations.Update<T> update = new Operations.Update<>(pipeline, key, function, lease);
        update.markBlocking();
        pipeline.runOwn(update);
        return update.await();
    }

    private static <T> Versioned<T> continueAsAttempt(
            Operations.Update<T> update,
            Draft<T> draft,
            Commit commit,
            CompletableFuture<CommitResult> reply,
            long startedNanos) {
        update.markBlocking();
        update.confine();
        CommitAttempt<T> attempt = new CommitAttempt<>(update.pipeline(), List.of(update), startedNanos);
        attempt.adopt(draft, commit, reply);
        update.pipeline().run(attempt);
        return update.await();
    }
}
