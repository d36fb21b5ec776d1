package io.distsync.internal.queue;

import io.distsync.MapEntry;
import io.distsync.MapPage;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.error.NotAppliedException;
import io.distsync.error.SyncException;
import io.distsync.internal.message.Text;
import io.distsync.internal.queue.QueueRule.Position;
import io.distsync.internal.queue.QueueRule.Step;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs the steps of {@link QueueRule} for one queue entry, until the request acquires or leaves. A subclass chooses the
 * rule, the entries to read and the changes to watch. A request that loses its entry continues with a new waiter.
 */
public abstract class Waiter {

    /*
     * Threads. The mailbox of the request guards all state. Other threads enter through post(), which drops replies and
     * notifications that arrive after the waiter has stopped.
     */

    private static final Logger log = LoggerFactory.getLogger(Waiter.class);
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private final LockRequest request;
    private @Nullable Subscription watch;
    private boolean timerPending;
    private boolean stopped;
    private int lastReadSent;
    private int lastReadReplied;

    /** Whether any reply has shown that other entries block this waiter. */
    private boolean knownBlocked;

    /** The last read failure. A successful read clears it. */
    private @Nullable Throwable readFailure;

    protected Waiter(LockRequest request) {
        this.request = request;
    }

    /** Returns the entries at the end of the queue that the join commit must read. */
    protected abstract Selection.Range selectionOfJoin();

    /** Returns the entries to read for a {@link Step.Read}. */
    protected abstract Selection selectionBefore(String key);

    /** Applies the rule to the reply of the join. The page is larger than selected if several requests shared the commit. */
    protected abstract void onJoined(MapPage<Contender> tail);

    /** Applies the rule to the reply of a {@link Step.Read}. */
    protected abstract void onRead(String before, MapPage<Contender> page);

    /** Opens a subscription that calls {@link #wake()} when the waiter may be able to acquire. */
    protected abstract Subscription watch(List<MapEntry<Contender>> blockers);

    /** Returns whether a watch stays useful whatever the next read returns. If not, each read closes the watch. */
    protected abstract boolean watchesWholeQueue();

    /** Reads the queue again. Any thread may call this method. */
    public final void wake() {
        post(() -> read(request.entry().leased().key()));
    }

    private void perform(Step step) {
        if (step instanceof Step.Acquire) {
            request.acquire();
        } else if (step instanceof Step.Wait wait) {
            waitFor(wait.blockers());
        } else if (step instanceof Step.Read read) {
            read(read.before());
        } else if (step instanceof Step.AwaitReply) {
            startTimer();
        } else {
            leave();
        }
    }

    /** Performs a step that the rule derived from a reply, and records whether the reply showed a blocker. */
    protected final void proceed(Step step) {
        knownBlocked |= !(step instanceof Step.Acquire || step instanceof Step.Read);
        perform(step);
    }

    protected final Position position() {
        long now = queue().now();
        var entry = request.entry().leased();
        boolean mayWait = request.deadlines().waitNanosLeft(now) > 0;
        boolean expectsReply =
                lastReadReplied < lastReadSent && request.deadlines().replyNanosLeft(now) > 0;
        return new Position(entry.key(), entry.version(), request.contender(), mayWait, expectsReply);
    }

    protected final LocalQueue queue() {
        return request.queue();
    }

    /** Acquires because the blocker was handed off, and runs the callback on success. Any thread may call this method. */
    protected final void acceptHandOff(Runnable accepted) {
        post(() -> {
            request.acquire();
            if (request.hold() != null) {
                accepted.run();
            }
        });
    }

    /** Runs the task in the mailbox of the request, unless the waiter has stopped by then. */
    private void post(Runnable task) {
        request.post(() -> {
            if (!stopped) {
                task.run();
            }
        });
    }

    /** Passes the reply of a read to the handler. If the read fails, the waiter reads the queue again after a delay. */
    protected final <V> void whenReplied(CompletableFuture<V> read, Consumer<V> handler) {
        int number = ++lastReadSent;
        startTimer();
        var unused = read.whenComplete((reply, failure) -> post(() -> {
            readFailure = failure;
            if (failure == null) {
                lastReadReplied = Math.max(lastReadReplied, number);
                handler.accept(reply);
            } else {
                log.debug("Failed to read the queue of {}; retrying", request, failure);
                request.schedule(RETRY_DELAY, this::wake);
            }
        }));
    }

    final void stop() {
        stopped = true;
        closeWatch();
    }

    private void waitFor(List<MapEntry<Contender>> blockers) {
        startTimer();
        if (watch == null) {
            watch = watch(blockers);
        }
    }

    /** Reads and renews in parallel. The page counts only if the renewal proves that the waiter's entry still exists. */
    private void read(String before) {
        if (!watchesWholeQueue()) {
            closeWatch();
        }
        Executor caller = request.caller();
        var renewal = request.entry().leased().renewNow(caller);
        var read = queue().map().readOn(caller, selectionBefore(before));
        whenReplied(
                renewal.thenCombine(
                        read, (valid, page) -> valid ? Optional.of(page) : Optional.<MapPage<Contender>>empty()),
                reply -> reply.ifPresent(page -> onRead(before, page)));
    }

    private void leave() {
        if (knownBlocked && readFailure == null) {
            request.endAsBusy();
            return;
        }
        String message = "the store did not report within "
                + Text.of(request.deadlines().replyTimeout()) + " whether " + request + " is free; it was not acquired";
        Throwable cause = readFailure != null ? readFailure : new TimeoutException("no reply from the store yet");
        request.fail(
                readFailure == null || SyncException.isRetryable(cause)
                        ? NotAppliedException.transientFailure(message, cause)
                        : new NotAppliedException(message, cause));
    }

    /** Starts the timer for the deadlines and for fallback polling, which reads the queue once per lease. */
    private void startTimer() {
        if (timerPending) {
            return;
        }
        timerPending = true;
        request.schedule(request.deadlines().nextTimer(queue().now(), request.lease()), () -> {
            timerPending = false;
            perform(QueueRule.onTimer(position()));
        });
    }

    private void closeWatch() {
        Subscription open = watch;
        watch = null;
        if (open != null) {
            open.close();
        }
    }
}
