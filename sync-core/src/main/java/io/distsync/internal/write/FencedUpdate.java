package io.distsync.internal.write;

import io.distsync.CommitOutcome;
import io.distsync.SyncTracing;
import io.distsync.Versioned;
import io.distsync.backend.Check;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.Selection;
import io.distsync.error.ConflictException;
import io.distsync.error.StaleTokenException;
import io.distsync.internal.context.CachedEntry;
import io.distsync.internal.context.SpanOutcomes;
import io.distsync.internal.message.Text;
import io.distsync.internal.text.TokenFormat;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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

    private final TopicClient<T> client;
    private final UpdatePipeline<T> pipeline;
    private final List<Check> fences = new ArrayList<>();
    private final UnaryOperator<T> update;
    private final int maxConflicts;
    /** The deadline for the whole call, counted from before the initial read. */
    private final long deadlineNanos;
    /** The span of the whole call. It starts on the caller's thread, because attempts may run on other threads. */
    private final SyncTracing.Span span;

    /** The read or commit that the asynchronous form waits for. */
    private volatile @Nullable CompletableFuture<?> step;

    FencedUpdate(
            TopicClient<T> client, UpdatePipeline<T> pipeline, Map<String, Version> tokens, UnaryOperator<T> update) {
        this.client = client;
        this.pipeline = pipeline;
        this.maxConflicts = client.context().settings().maxConflicts();
        this.deadlineNanos = client.context().deadlineNanos();
        tokens.forEach((name, token) -> fences.add(Check.fence(name, token)));
        this.update = Objects.requireNonNull(update, "update");
        client.requireOpen();
        client.requireNotHeld(fences);
        SyncTracing tracing = client.context().tracing();
        this.span = tracing.isEnabled() ? tracing.call(client.givenName(), "update") : SyncTracing.Span.NONE;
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

    private ReadOperation<T, Page, Page> readOperation() {
        return ReadOperation.of(client, Selection.keys(KEY), page -> page);
    }

    private String topic() {
        return client.format().topic().name();
    }

    private Versioned<T> attempt(Page stored, int conflicts) {
        Attempt next = new Attempt(stored);
        CommitOutcome<T> outcome = pipeline.run(next.commit);
        return outcome.isCommitted()
                ? next.result(outcome)
                : attempt(afterConflict(next.commit, outcome, conflicts), conflicts + 1);
    }

    /** Starts the update. As with other operations, the future fails with the unwrapped exception. */
    CompletableFuture<Versioned<T>> start() {
        CompletableFuture<Versioned<T>> result = new Result();
        var unused = trackStep(readOperation().start(null))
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
        return trackStep(pipeline.start(next.commit, null))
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
            if (failed.check() instanceof Check.Fence fence) {
                Version newest = Objects.requireNonNull(failed.fence());
                throw new StaleTokenException(
                        "topic '" + topic() + "' was not written: fence '" + Text.printable(fence.name())
                                + "' has seen a newer token than " + TokenFormat.format(fence.token()) + ": "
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

        private final Version seen;
        private final T next;
        final CommitOperation<T> commit;

        Attempt(Page page) {
            CachedEntry stored = CachedEntry.of(
                    page.entries().isEmpty() ? null : page.entries().get(0));
            UpdateRun<T> run = UpdateRun.of(
                    client.format(),
                    KEY,
                    stored.payload(),
                    before -> Objects.requireNonNull(
                            update.apply(before), () -> "an update of topic '" + topic() + "' must not return null"));
            seen = stored.version();
            next = run.result();
            List<Check> checks = new ArrayList<>(fences);
            checks.add(Check.versionIs(KEY, seen));
            Payload payload = seen.isAbsent() ? run.payload(client.format(), null) : run.changed();
            List<Mutation> mutations =
                    payload == null ? List.of() : List.of(Mutation.put(KEY, payload, LeaseRule.keep()));
            commit = new CommitOperation<>(client, checks, mutations, Selection.keys(KEY));
            commit.nestIn(deadlineNanos, span);
        }

        Versioned<T> result(CommitOutcome<T> outcome) {
            List<CommitOutcome.Written<T>> written = ((CommitOutcome.Committed<T>) outcome).written();
            return new Versioned<>(
                    next, written.isEmpty() ? seen : written.get(0).versioned().version(), true);
        }
    }
}
