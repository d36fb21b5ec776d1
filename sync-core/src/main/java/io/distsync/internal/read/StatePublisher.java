package io.distsync.internal.read;

import io.distsync.Versioned;
import io.distsync.error.SkippedChangesException;
import io.distsync.version.Version;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Publishes the states of a view to one subscriber, according to its demand. */
final class StatePublisher<T> extends SerialTask implements Flow.Subscription {

    /*
     * Threads. Only step() calls the subscriber. Any thread may call request and cancel, also from onNext; these
     * methods only set fields and wake the task.
     */

    private final ViewHandle<T, SharedView<T>> handle;
    private final Flow.Subscriber<? super Versioned<T>> subscriber;
    private final ViewCursor<T> cursor;
    private final AtomicLong demand = new AtomicLong();
    private volatile boolean cancelled;

    private volatile @Nullable Throwable violation;

    // Accessed only by step().
    private boolean subscribed;
    private boolean hasContents;
    private @Nullable Step<T> next;
    private Version lastDelivered = Version.ABSENT;

    StatePublisher(ViewHandle<T, SharedView<T>> handle, Flow.Subscriber<? super Versioned<T>> subscriber) {
        super(handle.view.context);
        this.handle = handle;
        this.subscriber = Objects.requireNonNull(subscriber, "subscriber");
        this.cursor = new ViewCursor<>(
                handle.view, handle.view.stateRange, StepMode.STATES, RetainedPart.NOTHING, this::wake);
    }

    void start() {
        cursor.open();
        handle.add(this);
        if (isClosed()) {
            handle.remove(this); // The subscriber has already cancelled.
        }
        wake();
    }

    @Override
    public void request(long n) {
        if (n <= 0) {
            violation = new IllegalArgumentException("rule 3.9: request must be positive, but is " + n);
        } else {
            demand.accumulateAndGet(n, (a, b) -> a + b < 0 ? Long.MAX_VALUE : a + b);
        }
        wake();
    }

    @Override
    public void cancel() {
        cancelled = true;
        wake();
    }

    @Override
    boolean step() {
        if (!subscribed) {
            subscribed = true;
            subscriber.onSubscribe(this);
            return true;
        }
        if (cancelled) {
            close();
            return false;
        }
        Throwable invalidRequest = violation;
        if (invalidRequest != null) {
            fail(invalidRequest);
            return false;
        }
        boolean completes = handle.isClosed(); // after the buffered states that the subscriber has requested
        // The first step holds all entries of the view, so it does not wait in the cursor for a request.
        if (next == null && (demand.get() > 0 || !hasContents)) {
            next = cursor.poll();
        }
        Step<T> step = next;
        if (step != null && (demand.get() > 0 || step instanceof Step.State)) {
            next = null;
            emit(step);
            return true;
        }
        if (completes) {
            close();
            subscriber.onComplete();
        }
        return false;
    }

    private void emit(Step<T> step) {
        if (step instanceof Step.Commit<T> commit) {
            commit.changes().forEach(change -> emit(change.cell()));
            commit.failures().forEach(failure -> fail(failure.error()));
        } else if (step instanceof Step.Jump<T> jump) {
            hasContents = true;
            List<Throwable> errors =
                    jump.pages() == null ? List.of() : jump.to().errors(cursor.range);
            if (!errors.isEmpty()) {
                fail(errors.get(0));
            } else if (jump.to().state().present()) {
                emit(jump.to().state());
            }
        } else if (step instanceof Step.Gap<T> gap) {
            fail(new SkippedChangesException(lastDelivered, gap.to()));
        } else if (step instanceof Step.Refused<T> refused) {
            fail(refused.reason());
        }
    }

    private void emit(Cell<T> state) {
        lastDelivered = state.version();
        demand.updateAndGet(n -> n == Long.MAX_VALUE ? n : n - 1);
        subscriber.onNext(state.readIsolated());
    }

    private void fail(Throwable reason) {
        close();
        subscriber.onError(reason);
    }

    @Override
    public void close() {
        super.close(); // first, because a concurrent registration checks isClosed()
        cursor.close();
        handle.remove(this);
    }
}
