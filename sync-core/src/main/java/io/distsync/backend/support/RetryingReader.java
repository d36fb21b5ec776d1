package io.distsync.backend.support;

import io.distsync.internal.concurrent.Backoff;
import io.distsync.internal.message.Text;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Performs the reads of one feed or subscription and retries each read with back-off until it succeeds. At most one read or one
 * back-off is pending: a new one replaces the previous one, whose reply or timer is then ignored.
 */
final class RetryingReader {

    /*
     * Threads. Only steps of the follower call this class. Replies and timers arrive on any thread and return through
     * `steps`, which never runs a step inside another step.
     */

    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(2));
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Observes failed reads. */
    interface FailureListener {
        void onReadFailure(@Nullable Throwable cause, int consecutiveFailures);
    }

    private final Executor steps;
    private final Scheduler scheduler;
    private final FailureListener failureListener;

    /** Identifies the pending read or back-off. */
    private long generation;

    private Scheduler.@Nullable Cancellable timer;
    private @Nullable Runnable afterBackoff;
    private int failures;

    RetryingReader(Executor steps, Scheduler scheduler, FailureListener failureListener) {
        this.steps = steps;
        this.scheduler = scheduler;
        this.failureListener = failureListener;
    }

    /** Sends a request and passes the reply to the handler. The handler rejects a reply by throwing an exception. */
    <T> void read(Supplier<CompletionStage<T>> request, Consumer<T> handler) {
        cancel();
        long attempt = generation;
        Runnable retry = () -> read(request, handler);
        try {
            request.get()
                    .whenComplete((reply, failure) -> runIfPending(attempt, () -> {
                        if (reply == null) {
                            onFailure(failure, retry);
                        } else {
                            onReply(reply, handler, retry);
                        }
                    }));
        } catch (RuntimeException e) {
            onFailure(e, retry);
        }
        // An immediate reply precedes this step, so an in-memory store never needs a timer.
        runIfPending(attempt, () -> startTimer(TIMEOUT, () -> onTimeout(retry)));
    }

    /** Runs the action after the back-off for the given retry, counted from 0. */
    void backOff(int retry, Runnable action) {
        cancel();
        afterBackoff = action;
        startTimer(BACKOFF.delay(retry), this::endBackoff);
    }

    /** Clears the failure count and ends a pending back-off early. */
    void retryNow() {
        failures = 0;
        endBackoff();
    }

    /** Cancels the pending read or back-off. */
    void cancel() {
        generation++;
        afterBackoff = null;
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    private <T> void onReply(T reply, Consumer<T> handler, Runnable retry) {
        cancel();
        try {
            handler.accept(reply);
            failures = 0;
        } catch (RuntimeException e) {
            onFailure(e, retry);
        }
    }

    private void onTimeout(Runnable retry) {
        onFailure(new TimeoutException("no reply from the store within " + Text.of(TIMEOUT)), retry);
    }

    private void onFailure(@Nullable Throwable cause, Runnable retry) {
        failures++;
        failureListener.onReadFailure(cause, failures);
        backOff(failures - 1, retry);
    }

    private void endBackoff() {
        Runnable action = afterBackoff;
        if (action != null) {
            cancel();
            action.run();
        }
    }

    private void startTimer(Duration delay, Runnable action) {
        long expected = generation;
        timer = scheduler.schedule(() -> runIfPending(expected, action), delay);
    }

    private void runIfPending(long expected, Runnable action) {
        steps.execute(() -> {
            if (generation == expected) {
                action.run();
            }
        });
    }
}
