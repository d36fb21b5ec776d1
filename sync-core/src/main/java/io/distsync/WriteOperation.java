package io.distsync;

import io.distsync.backend.CommitResult.Committed;
import io.distsync.error.ConflictException;
import io.distsync.version.Version;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An operation that the {@link UpdatePipeline} commits. It has a tracing span and a budget of conflicts. */
abstract sealed class WriteOperation<T, R> extends Operation<T, R> permits BatchableOperation, CommitOperation {

    /*
     * Threads. The caller sets the span and the headers before it publishes the operation. Only the combiner counts conflicts.
     */

    private SyncTracing.Span span = SyncTracing.Span.NONE;
    private Map<String, String> headers = Map.of();
    private boolean nested;
    private int conflicts;

    WriteOperation(UpdatePipeline<T> pipeline) {
        super(pipeline);
    }

    /** Returns the operation's name for {@link SyncTracing#call}. */
    abstract String spanName();

    /** Sets the outcome after the store has applied the commit. */
    abstract void complete(Committed committed);

    /** Returns the key that must be cached before the operation can be planned, if any. */
    @Nullable
    String requiredKey() {
        return null;
    }

    @Override
    final void submit() {
        pipeline().submit(this);
    }

    @Override
    final void scheduleWakeUp() {
        pipeline().scheduleWakeUp(this);
    }

    /** Counts a conflict, and fails the operation if its budget is exhausted. */
    final void countConflict(Version head) {
        int budget = pipeline().context().settings().maxConflicts();
        if (++conflicts >= budget) {
            fail(new ConflictException(
                    "the write to topic '" + pipeline().topic().givenName() + "' conflicted with other writers "
                            + budget + " times; the topic is now at " + head,
                    head));
        }
    }

    /** Makes the operation one step of an enclosing call, whose deadline and span it shares. That call ends the span. */
    final void nestIn(long deadlineNanos, SyncTracing.Span enclosing) {
        nested = true;
        setDeadline(deadlineNanos);
        setSpan(enclosing);
    }

    final void startSpan(SyncTracing tracing) {
        if (!nested) {
            setSpan(tracing.call(pipeline().topic().givenName(), spanName()));
        }
    }

    private void setSpan(SyncTracing.Span started) {
        span = started;
        headers = PropagatedHeaders.of(started.headers());
    }

    final SyncTracing.Span span() {
        return span;
    }

    /** Returns the headers to attach to the operation's changes. */
    final Map<String, String> headers() {
        return headers;
    }

    @Override
    final void onDone() {
        super.onDone();
        if (span != SyncTracing.Span.NONE && !nested) {
            Throwable failure = failure();
            span.end(SpanOutcomes.ofCall(failure == null ? result() : null, failure), failure);
        }
    }
}
