package io.distsync.internal.write;

import io.distsync.internal.concurrent.CombiningLock;
import io.distsync.internal.context.Dispatcher;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes the lock of a pipeline to a thread that may run the function before which a draft has paused (ADR 0071). */
final class FunctionHandOver<T> {

    /*
     * A virtual thread that may find no carrier only receives an Invitation, because the callers behind it may occupy all carriers. If it
     * does not accept in time, the batch continues without its remaining virtual callers. Each of them queues again when it wakes up, and the
     * last one keeps a SpareCarrier.
     *
     * Threads. The combiner calls moveTo() and dismiss(). Any thread may call the other methods.
     */

    private final TopicClient<T> client;
    private final CombiningLock<WriteOperation<T, ?>> lock;
    private final BiConsumer<CommitAttempt<T>, @Nullable Operation<T, ?>> combine;
    private final Consumer<FunctionOperation<T, ?>> requeue;

    /** The operations that have left their batch, and whose callers have not queued them again. */
    private final Queue<FunctionOperation<T, ?>> absent = new ConcurrentLinkedQueue<>();

    /**
     * @param combine continues an attempt on the thread of the host
     * @param requeue puts an operation back into the queue, on the thread of its caller
     */
    FunctionHandOver(
            TopicClient<T> client,
            CombiningLock<WriteOperation<T, ?>> lock,
            BiConsumer<CommitAttempt<T>, @Nullable Operation<T, ?>> combine,
            Consumer<FunctionOperation<T, ?>> requeue) {
        this.client = client;
        this.lock = lock;
        this.combine = combine;
        this.requeue = requeue;
    }

    /** Gives up the lock. Exactly one thread continues the attempt. */
    void moveTo(FunctionOperation<T, ?> function, CommitAttempt<T> attempt) {
        lock.transfer(() -> {
            if (!function.isBlocking()) {
                dispatcher().execute(() -> combine.accept(attempt, null));
            } else if (function.mayStarve()) {
                Invitation invitation = new Invitation(
                        function, () -> combine.accept(attempt, function), () -> continueWithoutCaller(attempt));
                invitation.limit();
                invitation.send();
            } else if (!function.tryRunOnCaller(() -> combine.accept(attempt, function.hostOfTask()))) {
                dispatcher().execute(() -> continueWithoutCaller(attempt));
            }
        });
    }

    private void continueWithoutCaller(CommitAttempt<T> attempt) {
        attempt.dismissAwaitedCaller();
        combine.accept(attempt, null);
    }

    /** A blocking call is concurrent with all later calls, so it may lose its position. */
    void dismiss(List<FunctionOperation<T, ?>> functions) {
        absent.removeIf(Operation::isDone);
        AtomicInteger asleep = new AtomicInteger(functions.size());
        for (FunctionOperation<T, ?> function : functions) {
            function.onDismissed();
            absent.add(function);
            function.suggestToCaller(() -> {
                requeue.accept(function);
                absent.remove(function);
                if (asleep.decrementAndGet() == 0) {
                    client.spareCarrier().keep(function::needsCaller, client.throttle());
                }
            });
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
