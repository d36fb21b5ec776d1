package io.distsync.internal.call;

import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.context.Budget;
import io.distsync.internal.context.Dispatcher;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.Collection;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One call to the store, with its outcome and its deadline. After the operation has been submitted, the caller either blocks or takes a
 * {@link #future}.
 *
 * @param <R> the type of the result
 */
public abstract class Operation<R> {

    /*
     * Threads. One thread completes the operation, while the caller may give it up. The state goes UNSENT <-> SENT and from either to an
     * outcome, by compare-and-set, so the first outcome wins. Giving up in UNSENT yields "not applied", and in SENT "outcome unknown".
     *
     * The caller writes `future` and then reads the state. The completing thread writes the state and then reads `future`. At least one of
     * them sees the other's write, so no wake-up is lost.
     */

    private static final Object UNSENT = new Object();
    private static final Object SENT = new Object();
    private static final Object TAKEN = new Object();

    /** Smaller arguments, such as those of releases and elections, take less than the thread of a blocking call. */
    private static final int MIN_COUNTED_BYTES = 1 << 10;

    private record Failure(Throwable cause) {}

    private final TopicClient<?> client;

    /** UNSENT, SENT, a Failure, the Supplier of the result, or TAKEN. */
    private final AtomicReference<Object> state = new AtomicReference<>(UNSENT);

    private volatile @Nullable OutcomeFuture<R> future;

    /** Whether the deadline has passed, and the operation waits only for the reply to its commit. */
    private volatile boolean overdue;

    // The caller writes these fields before another thread can see the operation.
    private @Nullable Thread blockedThread;
    private @Nullable Executor executor;
    private long countedBytes;

    private volatile boolean hasDeadline;
    private long deadlineNanos;

    protected Operation(TopicClient<?> client) {
        this.client = client;
    }

    /** Follows a timeout, an interrupt, a cancellation or the closing of the service. */
    protected void onGivenUp() {}

    /** Precedes the return of the call, or the completion of its future. */
    protected void onEnd(@Nullable R result, @Nullable Throwable failure) {
        if (failure instanceof OutcomeUnknownException) {
            client.context().metrics().unknown(client.givenName(), 1);
        } else if (failure instanceof NotAppliedException) {
            client.context().metrics().notApplied(client.givenName(), 1);
        }
    }

    /** Returns the failure of the store that delays the operation, or {@code null}. */
    protected @Nullable Throwable lastFailure() {
        return client.lastFailure();
    }

    protected boolean isDelayedByContention() {
        return false;
    }

    /** Returns whether the operation waits for the function of another call on this node. */
    protected boolean isDelayedByFunction() {
        return false;
    }

    /** Returns whether the calls of others have used up the time of the operation. */
    protected boolean isDelayedByOverload() {
        return false;
    }

    public final TopicClient<?> client() {
        return client;
    }

    // --- calling ----------------------------------------------------------------------------------------------------

    /** Declares that the current thread will submit the operation and then wait for it. */
    public final void markBlocking() {
        blockedThread = Thread.currentThread();
    }

    /** Returns the thread of a blocking call, or {@code null}. */
    public final @Nullable Thread blockedThread() {
        return blockedThread;
    }

    public final boolean isBlocking() {
        return blockedThread != null;
    }

    /** Sets the executor that completes the future, or {@code null} for the dispatcher. */
    public final void continueOn(@Nullable Executor callersExecutor) {
        executor = callersExecutor;
    }

    /**
     * Counts the call against the {@link Budget} until it ends. Fails it, and returns {@code false}, if too many calls wait. A burst of
     * asynchronous calls leaves room for blocking calls and those of recipes, whose small calls are exempt (S43).
     */
    public final boolean admit(Collection<String> keys, long valueBytes) {
        boolean isSmall = valueBytes < MIN_COUNTED_BYTES;
        if (isSmall && isBlocking()) {
            return true;
        }
        Budget budget = client.context().budget();
        if (!budget.admitsCalls(isPreferred()) && !(isSmall && isPreferred())) {
            shed(budget.describeRefusal(client.givenName()));
            return false;
        }
        countedBytes = Budget.CALL_BYTES + valueBytes + Math.max(0, valueBytes - 2048) / 3; // Large arrays waste heap.
        for (String key : keys) {
            countedBytes += Budget.KEY_BYTES + key.length();
        }
        budget.addCall(countedBytes, isPreferred());
        return true;
    }

    private boolean isPreferred() {
        return isBlocking() || executor != null || client.coordinates;
    }

    /** Returns the future of a submitted operation. It is already complete if the outcome is known. */
    public final CompletableFuture<R> future() {
        OutcomeFuture<R> created = new OutcomeFuture<>(this);
        if (!isDone()) {
            created.expireAfter(remainingNanos());
            future = created;
        }
        if (isDone()) {
            created.takeOutcome();
        }
        return created;
    }

    /** Waits for the outcome of a blocking call, and returns its result or throws its failure. */
    public final R await() {
        while (!isDone()) {
            park(Long.MAX_VALUE);
        }
        return take();
    }

    /** Parks the caller for at most the given time, unless it {@linkplain #giveUpIfDue gives up}. */
    public final void park(long maxNanos) {
        if (!giveUpIfDue()) {
            LockSupport.parkNanos(this, Math.min(maxNanos, remainingNanos()));
        }
    }

    /** Ends a blocking call after an interrupt or its deadline, and returns whether it has an outcome. */
    public final boolean giveUpIfDue() {
        if (Thread.currentThread().isInterrupted()) {
            giveUp(
                    new NotAppliedException("interrupted while waiting; it was not sent", new InterruptedException()),
                    "interrupted while waiting; it was sent, and may be applied");
        } else if (remainingNanos() <= 0) {
            deadlineNanos += onDeadline();
        }
        return isDone();
    }

    /** Expires the operation, or returns the nanoseconds for which a sent one outlasts its deadline, to learn that it was not applied. */
    private long onDeadline() {
        boolean isFirst = !overdue;
        overdue = true; // before the read of the state, so that markUnsent() cannot miss it
        long overtime =
                isFirst && state.get() == SENT ? client.overtime(lastFailure()).toNanos() : 0;
        if (overtime == 0) {
            expire();
        }
        return overtime;
    }

    public final void setDeadline(long nanos) {
        deadlineNanos = nanos;
        hasDeadline = true;
    }

    /** Starts the timeout on first use, so an operation that never waits does not read the clock. */
    private long remainingNanos() {
        if (!hasDeadline) {
            setDeadline(client.context().deadlineNanos());
        }
        return deadlineNanos - client.context().time().nanos();
    }

    /** Returns whether the operation has waited, and has less than the given time left. */
    public final boolean hasLessThan(long nanos) {
        return hasDeadline && remainingNanos() < nanos;
    }

    /** Returns whether the operation has waited, and has too little time left for this number of requests. */
    public final boolean isLate(int requests, boolean mayEndBurst) {
        Throttle throttle = client.throttle();
        return throttle != null && hasDeadline && throttle.isLate(deadlineNanos, requests, mayEndBurst);
    }

    public final void wakeCaller() {
        Thread thread = blockedThread;
        OutcomeFuture<R> waiting = future;
        if (thread != null && thread != Thread.currentThread()) {
            LockSupport.unpark(thread);
        } else if (waiting != null && executor != null) {
            executor.execute(waiting::takeOutcome);
        } else if (waiting != null) {
            client.context().dispatcher().complete(waiting::takeOutcome);
        }
    }

    // --- state ------------------------------------------------------------------------------------------------------

    /** Records that the operation is about to be sent. Returns {@code false} if it has an outcome. */
    public final boolean markSent() {
        return transition(UNSENT, SENT);
    }

    /** Records that the sent commit can never be applied. Returns {@code false} if the operation must not be sent again. */
    public final boolean markUnsent() {
        return transition(SENT, UNSENT) && !overdue;
    }

    /**
     * Sets the outcome, unless there is one. It does not wake the caller.
     *
     * @param result returns the result or throws the failure. The caller runs it, or the thread that completes the future
     */
    public final boolean settle(Supplier<R> result) {
        return transition(SENT, result) || transition(UNSENT, result);
    }

    /** Works like {@link #settle}, for a call that the store may have applied without showing it to this node. */
    public final boolean settleFailure(Throwable cause) {
        Failure failure = new Failure(cause);
        return transition(SENT, failure) || transition(UNSENT, failure);
    }

    protected final void succeed(R result) {
        if (settle(() -> result)) {
            wakeCaller();
        }
    }

    public final void fail(Throwable cause) {
        if (settleFailure(cause)) {
            wakeCaller();
        }
    }

    /** Fails an unsent operation as not applied, and a sent operation as outcome unknown. An existing outcome stays. */
    private void giveUp(NotAppliedException ifUnsent, String messageIfSent) {
        while (!isDone()) {
            if (transition(UNSENT, new Failure(ifUnsent))
                    || transition(SENT, new Failure(new OutcomeUnknownException(messageIfSent)))) {
                onGivenUp();
                wakeCaller();
            }
        }
    }

    /** Gives the operation up because the service is closing. */
    public final void abort() {
        if (!isDone()) {
            giveUp(
                    new ServiceClosedException("the service was closed before the operation was sent"),
                    "the service was closed after the operation was sent; it may be applied");
        }
    }

    /** Gives the operation up because of overload, unless it is sent or done. */
    public final void shed() {
        shed(client.describeTimeout(false, isDelayedByContention(), true, lastFailure()));
    }

    private void shed(String reason) {
        if (transition(UNSENT, new Failure(client.notSent(reason, null, isBlocking())))) {
            Throttle throttle = client.throttle();
            if (throttle != null) {
                throttle.recordShed(client.givenName());
            }
            onGivenUp();
            wakeCaller();
        }
    }

    /** Gives the operation up because its deadline has passed. */
    public final void expire() {
        if (!isDone() && isDelayedByOverload()) {
            shed();
        }
        if (!isDone()) {
            String unsent = client.describeTimeout(false, isDelayedByContention(), false, lastFailure())
                    + (isDelayedByFunction()
                            ? "; it has waited for an earlier update on this node, or for the heap that functions on large values hold; look for a slow update function"
                            : "");
            giveUp(
                    client.notSent(unsent, lastFailure(), isBlocking()),
                    client.describeTimeout(true, isDelayedByContention(), false, lastFailure())
                            + "; it was sent, and may be applied");
        }
    }

    private boolean transition(Object expected, Object next) {
        if (next instanceof Failure && expected == SENT) {
            client.context().holders().onUnshownWrite(); // first, because the caller may release its lock at once
        }
        return state.compareAndSet(expected, next);
    }

    public final boolean isDone() {
        Object current = state.get();
        return current != UNSENT && current != SENT;
    }

    /** Returns the result of a finished operation, or throws its failure. Exactly one thread calls this method. */
    @SuppressWarnings("unchecked") // An outcome is either a Failure or a Supplier<R>.
    private R take() {
        Object outcome = Objects.requireNonNull(state.getAndSet(TAKEN));
        if (countedBytes > 0) {
            client.context().budget().addCall(-countedBytes, isPreferred());
        }
        R result;
        try {
            if (outcome instanceof Failure failure) {
                throw failure.cause();
            }
            result = ((Supplier<R>) outcome).get();
        } catch (Throwable e) {
            Dispatcher.guard(() -> onEnd(null, e));
            throw rethrow(e);
        }
        Dispatcher.guard(() -> onEnd(result, null));
        return result;
    }

    /** Throws the failure unchanged, even a checked exception that an update function did not declare. */
    @SuppressWarnings("unchecked")
    public static <E extends Throwable> RuntimeException rethrow(Throwable failure) throws E {
        throw (E) failure;
    }

    /** The future of an asynchronous call. Cancelling succeeds only while the operation is unsent. */
    private static final class OutcomeFuture<R> extends CompletableFuture<R> {

        /** Is {@code null} once the outcome is taken, so that a future keeps no argument in the heap. */
        private volatile @Nullable Operation<R> operation;

        private volatile Scheduler.@Nullable Cancellable timeout;
        private @Nullable Runnable completion;

        OutcomeFuture(Operation<R> operation) {
            this.operation = operation;
        }

        void expireAfter(long nanos) {
            Operation<R> waiting = operation;
            if (waiting != null) {
                timeout = waiting.client
                        .context()
                        .timer()
                        .schedule(this::onTimeout, Duration.ofNanos(Math.max(0, nanos)));
            }
        }

        private void onTimeout() {
            Operation<R> waiting = operation;
            long overtime = waiting == null ? 0 : waiting.onDeadline();
            if (overtime > 0) {
                expireAfter(overtime);
            }
        }

        /** Completes this future with the outcome of the finished operation. Several threads may race to do so. */
        void takeOutcome() {
            Runnable complete = completion();
            if (complete != null) {
                complete.run();
            }
        }

        private synchronized @Nullable Runnable completion() {
            Operation<R> finished = operation;
            if (finished != null) {
                Scheduler.Cancellable pending = timeout;
                if (pending != null) {
                    pending.cancel();
                    timeout = null;
                }
                try {
                    R result = finished.take();
                    completion = () -> complete(result);
                } catch (Throwable e) {
                    completion = e instanceof Cancelled ? () -> super.cancel(false) : () -> completeExceptionally(e);
                }
                operation = null;
            }
            return completion;
        }

        @Override
        public boolean cancel(boolean mayInterruptIfRunning) {
            Operation<R> waiting = operation;
            if (waiting != null) {
                waiting.giveUp(new Cancelled(), "the operation was cancelled after it was sent; it may be applied");
            }
            takeOutcome();
            return isCancelled();
        }
    }

    private static final class Cancelled extends NotAppliedException {

        private static final long serialVersionUID = 1L;

        Cancelled() {
            super("the operation was cancelled before it was sent");
        }
    }
}
