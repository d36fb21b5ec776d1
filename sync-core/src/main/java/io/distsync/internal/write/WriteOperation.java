package io.distsync.internal.write;

import io.distsync.SyncTracing;
import io.distsync.backend.Check;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.error.ConflictException;
import io.distsync.internal.concurrent.CombiningLock;
import io.distsync.internal.context.PropagatedHeaders;
import io.distsync.internal.context.SpanOutcomes;
import io.distsync.version.Version;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An operation that the {@link UpdatePipeline} commits. It has a tracing span and a budget of conflicts. */
abstract class WriteOperation<T, R> extends Operation<T, R> {

    /*
     * Threads. The caller sets the lock, the span and the headers before it publishes the operation. Only the combiner counts
     * conflicts.
     */

    private @Nullable CombiningLock<WriteOperation<T, ?>> lock;
    private SyncTracing.Span span = SyncTracing.Span.NONE;
    private Map<String, String> headers = Map.of();
    private boolean nested;
    private int conflicts;

    WriteOperation(TopicClient<T> client) {
        super(client);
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

    /** Returns the checks that the caller has chosen. */
    List<Check> checks() {
        return List.of();
    }

    /** Sets the lock under which the combiner will complete the operation. */
    final void serveUnder(CombiningLock<WriteOperation<T, ?>> combiningLock) {
        lock = combiningLock;
    }

    /**
     * With a remote store, a blocked caller wakes before the next batch is formed, so that its next write can join that
     * batch. A future completes later, because it may run a continuation.
     */
    @Override
    final void scheduleWakeUp() {
        if (client().isRemote() && isBlocking()) {
            wakeCaller();
        } else {
            Objects.requireNonNull(lock).wakeLater(this);
        }
    }

    /** Counts a conflict, and fails the operation if its budget is exhausted. */
    final void countConflict(Version head) {
        int budget = client().context().settings().maxConflicts();
        if (++conflicts >= budget) {
            fail(new ConflictException(
                    "the write to topic '" + client().givenName() + "' conflicted with other writers " + budget
                            + " times; the topic is now at " + head,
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
            setSpan(tracing.call(client().givenName(), spanName()));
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
