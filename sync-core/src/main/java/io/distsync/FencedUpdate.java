package io.distsync;

import io.distsync.backend.Check;
import io.distsync.backend.Entry;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.error.ConflictException;
import io.distsync.error.StaleTokenException;
import io.distsync.internal.text.TokenFormat;
import io.distsync.log.Text;
import io.distsync.version.Version;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An optimistic update whose commits also check a fencing token. It never shares a batch, because other updates may
 * have other tokens. Each attempt starts from the state that the initial read or the previous conflict returned.
 */
final class FencedUpdate<T> {

    private static final String KEY = "";

    private final TopicRuntime<T> runtime;
    private final UpdatePipeline<T> pipeline;
    private final String fence;
    private final Version token;
    private final UnaryOperator<T> update;
    private final int maxConflicts;
    /** The deadline for the whole call, counted from before the initial read. */
    private final long deadlineNanos;
    /** The span of the whole call. It starts on the caller's thread, because attempts may run on other threads. */
    private final SyncTracing.Span span;

    /** The read or commit that the asynchronous form waits for. */
    private volatile @Nullable CompletableFuture<?> step;

    FencedUpdate(TopicRuntime<T> runtime, String fence, Version token, UnaryOperator<T> update) {
        this.runtime = runtime;
        this.pipeline = runtime.pipeline();
        this.maxConflicts = runtime.context().settings().maxConflicts();
        this.deadlineNanos = runtime.context().deadlineNanos();
        this.fence = Objects.requireNonNull(fence, "fence");
        this.token = Objects.requireNonNull(token, "token");
        this.update = Objects.requireNonNull(update, "update");
        pipeline.requireOpen();
        SyncTracing tracing = runtime.context().tracing();
        this.span = tracing.isEnabled() ? tracing.call(runtime.topic().givenName(), "update") : SyncTracing.Span.NONE;
    }

    Versioned<T> run() {
        try {
            Versioned<T> written = attempt(readOperation().run(), 0);
            end(null);
            return written;
        } catch (Throwable e) {
            end(e);
            throw e;
        }
    }

    private void end(@Nullable Throwable failure) {
        span.end(SpanOutcomes.ofCall(null, failure), failure);
    }

    private Operation<T, Page> readOperation() {
        return new ReadOperation<>(
                pipeline, () -> runtime.context().backend().read(topic(), Selection.keys(KEY)), page -> page);
    }

    private String topic() {
        return runtime.topic().name();
    }

    private Versioned<T> attempt(Page stored, int conflicts) {
        Attempt next = new Attempt(stored);
        CommitOutcome<T> outcome = next.commit.run();
        return outcome.isCommitted()
                ? next.result(outcome)
                : attempt(afterConflict(next.commit, outcome, conflicts), conflicts + 1);
    }

    /** Starts the update. As with other operations, the future fails with the unwrapped exception. */
    CompletableFuture<Versioned<T>> start() {
        CompletableFuture<Versioned<T>> result = new Result();
        var unused = trackStep(readOperation().start())
                .thenCompose(stored -> attemptAsync(stored, 0))
                .whenComplete((written, failure) -> {
                    Throwable reason = failure == null ? null : Operation.unwrap(failure);
                    end(reason);
                    if (reason == null) {
                        result.complete(written);
                    } else {
                        result.completeExceptionally(reason);
                    }
                });
        return result;
    }

    private CompletableFuture<Versioned<T>> attemptAsync(Page stored, int conflicts) {
        Attempt next = new Attempt(stored);
        return trackStep(next.commit.start())
                .thenCompose(outcome -> outcome.isCommitted()
                        ? CompletableFuture.completedFuture(next.result(outcome))
                        : attemptAsync(afterConflict(next.commit, outcome, conflicts), conflicts + 1));
    }

    private <R> CompletableFuture<R> trackStep(CompletableFuture<R> next) {
        step = next;
        return next;
    }

    /** Returns the state for the next attempt. Throws if the token is stale or the conflict budget is exhausted. */
    private Page afterConflict(CommitOperation<T> commit, CommitOutcome<T> outcome, int conflicts) {
        for (CommitOutcome.Failed<T> failed : ((CommitOutcome.Conflict<T>) outcome).failed()) {
            if (failed.check() instanceof Check.Fence) {
                Version newest = Objects.requireNonNull(failed.fence());
                throw new StaleTokenException(
                        "topic '" + topic() + "' was not written: fence '" + Text.printable(fence)
                                + "' has seen a newer token than " + TokenFormat.format(token) + ": "
                                + TokenFormat.format(newest),
                        newest);
            }
        }
        if (conflicts + 1 >= maxConflicts) {
            throw new ConflictException(
                    "topic '" + topic() + "' was not written: other writers won " + (conflicts + 1) + " times",
                    outcome.head());
        }
        return commit.selected();
    }

    /** Delegates cancellation to the current step, which knows whether it was sent. */
    private final class Result extends CompletableFuture<Versioned<T>> {

        @Override
        public boolean cancel(boolean mayInterruptIfRunning) {
            CompletableFuture<?> current = step;
            return current != null && current.cancel(mayInterruptIfRunning);
        }
    }

    /** One run of the update function, with the resulting commit. */
    private final class Attempt {

        private final @Nullable Versioned<T> stored;
        private final T next;
        final CommitOperation<T> commit;

        Attempt(Page page) {
            Entry entry = page.entries().isEmpty() ? null : page.entries().get(0);
            stored = entry == null ? null : pipeline.format().versioned(entry);
            next = Objects.requireNonNull(
                    update.apply(stored == null ? pipeline.format().startingValue(KEY, null) : stored.value()),
                    () -> "an update of topic '" + topic() + "' must not return null");
            CommitBuilder<T> builder = new CommitBuilder<>(pipeline.format());
            builder.fence(fence, token).expect(KEY, stored == null ? Version.ABSENT : stored.version());
            if (!isUnchanged()) {
                builder.update(KEY, next, entry == null ? null : entry.payload());
            }
            commit = new CommitOperation<>(pipeline, builder.select(Selection.keys(KEY)));
            commit.nestIn(deadlineNanos, span);
        }

        private boolean isUnchanged() {
            return stored != null && stored.value().equals(next);
        }

        Versioned<T> result(CommitOutcome<T> outcome) {
            return isUnchanged()
                    ? Objects.requireNonNull(stored)
                    : ((CommitOutcome.Committed<T>) outcome).written().get(0).versioned();
        }
    }
}
