package io.distsync.internal.read;

import io.distsync.Versioned;
import io.distsync.error.SkippedChangesException;
import io.distsync.internal.context.ServiceContext;
import io.distsync.version.Version;
import java.util.Objects;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Publishes the states of a replica to one subscriber, according to its demand. */
final class StatePublisher<T> extends SerialTask implements Flow.Subscription {

    /*
     * Threads. Only step() calls the subscriber. Any thread may call request and cancel, also from onNext; these
     * methods only set fields and wake the task.
     */

    private final Replica<T> replica;
    private final Flow.Subscriber<? super Versioned<T>> subscriber;
    private final ListenerCursor<Object> cursor;
    private final Consumer<SerialTask> onEnd;
    private final AtomicLong demand = new AtomicLong();
    private volatile boolean cancelled;
    private volatile boolean completing;
    private volatile @Nullable Throwable violation;

    // Accessed only by step().
    private boolean subscribed;
    private Version lastDelivered = Version.ABSENT;

    StatePublisher(
            Replica<T> replica,
            ListenerCursor<Object> cursor,
            Flow.Subscriber<? super Versioned<T>> subscriber,
            Consumer<SerialTask> onEnd,
            ServiceContext context) {
        super(context.dispatcher(), context.shutdownGrace());
        this.replica = replica;
        this.subscriber = Objects.requireNonNull(subscriber, "subscriber");
        this.cursor = cursor;
        this.onEnd = onEnd;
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

    /** Ends the stream with onComplete, after delivering the buffered states that the subscriber has requested. */
    void complete() {
        completing = true;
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
            end();
            return false;
        }
        Throwable invalidRequest = violation;
        if (invalidRequest != null) {
            end();
            subscriber.onError(invalidRequest);
            return false;
        }
        Object item = demand.get() > 0 ? cursor.poll(this) : null;
        if (item != null) {
            emit(item instanceof StateHub.Traced<?> traced ? traced.state() : item);
            return true;
        }
        if (completing) {
            end();
            subscriber.onComplete();
        }
        return false;
    }

    @SuppressWarnings("unchecked") // all items of a StateHub<T> have the type argument T
    private void emit(Object item) {
        if (item instanceof ViewValue<?> value) {
            lastDelivered = value.version();
            demand.updateAndGet(n -> n == Long.MAX_VALUE ? n : n - 1);
            subscriber.onNext((Versioned<T>) value.read());
        } else if (item instanceof StateHub.Failure failure) {
            end();
            subscriber.onError(failure.reason());
        } else {
            end();
            subscriber.onError(
                    new SkippedChangesException(lastDelivered, replica.current().version()));
        }
    }

    private void end() {
        close(); // first, because a concurrent registration checks isClosed()
        onEnd.accept(this);
    }
}
