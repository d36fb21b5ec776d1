package io.distsync.boot.internal.restore;

import static java.util.Objects.requireNonNull;

import io.distsync.backup.RestoreState;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.internal.log.LogEvent;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Establishes that a store has no unfinished restore. The first caller starts a read of the restore's state, and the read is repeated
 * until the check has passed. It then never runs again, because a restore needs a store that no node uses.
 */
final class RestoreCheck implements AutoCloseable {

    /*
     * Threads. The monitor guards the queues and `reading`, and no turn completes while it is held. The thread that receives the
     * reply completes the turns in their order. `passed` is set only when the queue is empty, so no request overtakes a waiting one.
     */

    private static final Logger log = LoggerFactory.getLogger(RestoreCheck.class);

    private static final Duration RETRY_DELAY = Duration.ofMillis(250);

    private final Supplier<CompletionStage<RestoreState>> read;
    private final Scheduler scheduler;
    private final List<CompletableFuture<Boolean>> turns = new ArrayList<>();
    private final List<Runnable> retries = new ArrayList<>();
    private boolean reading;
    private boolean retryScheduled;
    private volatile boolean passed;
    private volatile @Nullable Instant refusedSince;

    /** @param read makes one attempt to read the state */
    RestoreCheck(Supplier<CompletionStage<RestoreState>> read, Scheduler scheduler) {
        this.read = read;
        this.scheduler = scheduler;
    }

    boolean hasPassed() {
        return passed;
    }

    /** Returns since when the store is known to have an unfinished restore, if it has one. */
    @Nullable
    Instant refusedSince() {
        return refusedSince;
    }

    /** Completes the turn if the current or the next read passes the check. Otherwise, fails it as not applied. */
    void enqueue(CompletableFuture<Boolean> turn) {
        boolean isQueued;
        boolean isFirst;
        synchronized (this) {
            isQueued = !passed && turns.add(turn);
            isFirst = isQueued && !reading;
            reading |= isFirst;
        }
        if (!isQueued) {
            turn.complete(true);
        } else if (isFirst) {
            var unused = CompletableFuture.completedFuture(true)
                    .thenCompose(start -> read.get())
                    .whenComplete(this::onReply);
        }
    }

    /** Runs the task after a delay, together with the next repetition of the read. */
    synchronized void enqueueForRetry(Runnable task) {
        retries.add(task);
        scheduleRetry();
    }

    private void onReply(@Nullable RestoreState state, @Nullable Throwable failure) {
        if (failure != null) {
            fail(notApplied(failure instanceof CompletionException ? failure.getCause() : failure));
        } else if (state == RestoreState.UNFINISHED) {
            refuse();
        } else {
            pass();
        }
    }

    /** The waiting requests were not sent, whatever became of the read. */
    private static Throwable notApplied(@Nullable Throwable failure) {
        return requireNonNull(failure) instanceof OutcomeUnknownException
                ? new BackendUnavailableException(String.valueOf(failure.getMessage()), failure)
                : failure;
    }

    private void refuse() {
        RejectedException refusal = RestoreFailures.unfinished();
        if (refusedSince == null) {
            refusedSince = TimeSource.system().instant();
            LogEvent.RESTORE_UNFINISHED.on(log).log("This node refuses all calls. {}", refusal.getMessage());
        }
        fail(refusal);
    }

    private void fail(Throwable failure) {
        List<CompletableFuture<Boolean>> failed;
        synchronized (this) {
            failed = take(turns);
            reading = false;
            scheduleRetry();
        }
        failed.forEach(turn -> turn.completeExceptionally(failure));
    }

    private void pass() {
        refusedSince = null;
        while (!passed) {
            List<CompletableFuture<Boolean>> next;
            synchronized (this) {
                next = take(turns);
                passed = next.isEmpty();
            }
            next.forEach(turn -> turn.complete(true));
        }
    }

    private void scheduleRetry() {
        if (!retryScheduled) {
            retryScheduled = true;
            scheduler.schedule(this::retry, RETRY_DELAY);
        }
    }

    private void retry() {
        List<Runnable> tasks;
        synchronized (this) {
            retryScheduled = false;
            tasks = take(retries);
        }
        enqueue(new CompletableFuture<>());
        tasks.forEach(Runnable::run);
    }

    private static <T> List<T> take(List<T> queue) {
        List<T> all = List.copyOf(queue);
        queue.clear();
        return all;
    }

    @Override
    public void close() {
        scheduler.close();
    }
}
