package io.distsync.internal.write;

import io.distsync.internal.concurrent.Carriers;
import io.distsync.internal.concurrent.CombiningLock;
import io.distsync.internal.context.Dispatcher;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes the lock of a pipeline to a thread that may run the function before which a draft has paused (ADR 0071). */
final class FunctionHandOver<T> {

    /*
     * A virtual thread that may find no carrier only receives an invitation, because the callers behind it may occupy all carriers. If it
     * does not accept in time, the batch continues without its remaining virtual callers. Each of them queues again when it wakes up. The
     * carriers may be merely busy, so its next invitation lasts longer.
     *
     * Threads. The combiner calls moveTo(). Any thread may call the other methods.
     */

    private static final Duration FIRST_INVITATION = Duration.ofMillis(5);
    private static final int MAX_DOUBLINGS = 3;

    private final TopicClient<T> client;
    private final CombiningLock<WriteOperation<T, ?>> lock;
    private final BiConsumer<CommitAttempt<T>, @Nullable Operation<T, ?>> combine;
    private final Consumer<Operation<T, ?>> drain;

    /** The operations that have left their batch, and whose callers have not queued them again. */
    private final Queue<FunctionOperation<T, ?>> absent = new ConcurrentLinkedQueue<>();

    /**
     * @param combine continues an attempt on the thread of the host
     * @param drain commits the queued operations on the thread of the host
     */
    FunctionHandOver(
            TopicClient<T> client,
            CombiningLock<WriteOperation<T, ?>> lock,
            BiConsumer<CommitAttempt<T>, @Nullable Operation<T, ?>> combine,
            Consumer<Operation<T, ?>> drain) {
        this.client = client;
        this.lock = lock;
        this.combine = combine;
        this.drain = drain;
    }

    /** Gives up the lock. Exactly one thread continues the attempt. */
    void moveTo(FunctionOperation<T, ?> function, CommitAttempt<T> attempt) {
        lock.transfer(() -> {
            if (!function.isBlocking()) {
                dispatcher().execute(() -> combine.accept(attempt, null));
            } else if (function.mayStarve()) {
                invite(function, attempt);
            } else if (!function.tryRunOnCaller(() -> combine.accept(attempt, function.hostOfTask()))) {
                dispatcher().execute(() -> continueWithoutCaller(attempt));
            }
        });
    }

    /** See {@link Carriers}. */
    private void invite(FunctionOperation<T, ?> function, CommitAttempt<T> attempt) {
        AtomicBoolean isOver = new AtomicBoolean();
        long factor = 1L << Math.min(function.absences(), MAX_DOUBLINGS);
        Runnable onTimeout = () -> {
            if (isOver.compareAndSet(false, true)) {
                dispatcher().execute(() -> continueWithoutCaller(attempt));
            }
        };
        Scheduler.Cancellable timeout =
                client.context().timer().schedule(onTimeout, FIRST_INVITATION.multipliedBy(factor));
        function.suggestToCaller(() -> {
            if (isOver.compareAndSet(false, true)) {
                timeout.cancel();
                combine.accept(attempt, function);
            }
        });
    }

    /** A blocking call is concurrent with all later calls, so it may lose its place. */
    private void continueWithoutCaller(CommitAttempt<T> attempt) {
        absent.removeIf(Operation::isDone);
        for (FunctionOperation<T, ?> function : attempt.removeAbsentCallers()) {
            function.countAbsence();
            absent.add(function);
            function.suggestToCaller(() -> queueAgain(function));
        }
        combine.accept(attempt, null);
    }

    private void queueAgain(FunctionOperation<T, ?> function) {
        boolean isCombiner = lock.requeueAndTryLock(function);
        absent.remove(function);
        if (isCombiner) {
            drain.accept(function);
        } else if (client.isAborted()) {
            function.abort(); // The closing thread may have missed the write.
        }
    }

    private Dispatcher dispatcher() {
        return client.context().dispatcher();
    }

    /** Returns the number of pending writes that are neither in a batch nor in the queue. */
    int absentCount() {
        absent.removeIf(Operation::isDone);
        return absent.size();
    }

    /** Fails these writes. */
    void close() {
        absent.forEach(Operation::abort);
    }
}
