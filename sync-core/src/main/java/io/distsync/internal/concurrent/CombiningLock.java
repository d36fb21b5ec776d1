package io.distsync.internal.concurrent;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A lock whose holder, the combiner, also serves the requests of the threads that found the lock busy. See Hendler, Incze,
 * Shavit and Tzafrir, "Flat Combining and the Synchronization-Parallelism Tradeoff", SPAA 2010.
 *
 * <p>The lock never parks a thread, is not reentrant and is not tied to a thread. A combiner can {@link #transfer} it to
 * another thread, or {@link #suspend} it during I/O.
 *
 * @param <R> the type of the requests
 */
public final class CombiningLock<R extends CombiningLock.Request> {

    /*
     * Threads. The state goes FREE <-> HELD <-> SUSPENDED. Only the step from FREE is contended and needs compare-and-set.
     * Each combiner sees the writes of the combiners before it.
     *
     * No request is stranded. A caller adds its request and then reads the state. The combiner frees the state and then reads
     * the queue. All four accesses are volatile, so at least one of the two threads sees the other's write.
     *
     * The queues are allocated on first use, because a process may have many locks that are never contended.
     */

    /** Work that a caller queues for the combiner. */
    public interface Request {

        /** Notifies the caller that the request has been served. Must not block. */
        void wakeCaller();
    }

    private static final int FREE = 0;
    private static final int HELD = 1;
    private static final int SUSPENDED = 2;

    private static final int MAX_PROBES = 64;

    /** One or two microseconds, which is enough for the combiner to serve several requests. */
    private static final int SPINS_PER_PROBE = Runtime.getRuntime().availableProcessors() > 1 ? 64 : 0;

    private static final VarHandle STATE;
    private static final VarHandle QUEUE;
    private static final VarHandle REQUEUED;

    static {
        try {
            STATE = MethodHandles.lookup().findVarHandle(CombiningLock.class, "state", int.class);
            QUEUE = MethodHandles.lookup().findVarHandle(CombiningLock.class, "queue", ConcurrentLinkedQueue.class);
            REQUEUED = MethodHandles.lookup().findVarHandle(CombiningLock.class, "requeued", Deque.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private volatile int state;
    private volatile @Nullable ConcurrentLinkedQueue<R> queue;

    /** Requests that have been put back. They precede the queue. */
    private volatile @Nullable Deque<R> requeued;

    private volatile boolean signalled;

    /** Only a hint for spinning threads, so they read it without synchronization. */
    private int progress;

    private @Nullable List<R> wakeUps;

    // --- any thread -------------------------------------------------------------------------------------------------

    /** Acquires the lock if it is free and no request is queued. */
    public boolean tryLock() {
        return !hasQueued() && acquire();
    }

    /**
     * Acquires the lock as {@link #tryLock} does, but spins for about 100 microseconds while another thread uses it.
     *
     * <p>The guarded data is in the cache of the combiner's processor and would have to move with the lock. This method
     * therefore leaves the lock to a thread that keeps making progress, even if the lock is briefly free.
     */
    public boolean tryLockSpinning() {
        return tryLock() || spinUntilIdle();
    }

    @SuppressWarnings("ThreadPriorityCheck") // without the hint, the caller only queues a little sooner
    private boolean spinUntilIdle() {
        int lastProgress = progress;
        for (int probe = 1; probe < MAX_PROBES && !hasQueued() && !isSuspended(); probe++) {
            for (int i = 0; i < SPINS_PER_PROBE; i++) {
                Thread.onSpinWait();
            }
            int currentProgress = progress;
            if (currentProgress == lastProgress && !hasQueued() && !isSuspended()) {
                if (acquire()) {
                    return true;
                }
                Thread.yield(); // the combiner may have lost its processor
            }
            lastProgress = currentProgress;
        }
        return false;
    }

    /** Queues the request. Returns {@code true} if the caller has become the combiner and must serve the queue. */
    public boolean enqueueAndTryLock(R request) {
        if (queue == null) {
            QUEUE.compareAndSet(this, null, new ConcurrentLinkedQueue<R>());
        }
        Objects.requireNonNull(queue).add(request);
        return acquire();
    }

    /** Works like {@link #enqueueAndTryLock}, but only the requests that were put back earlier precede this one. */
    public boolean requeueAndTryLock(R request) {
        front().addLast(request);
        return acquire();
    }

    /** Works like {@link #enqueueAndTryLock}, for work outside the queue. A combiner receives it from {@link #takeSignal}. */
    public boolean signalAndTryLock() {
        signalled = true;
        return acquire();
    }

    /** Returns whether a request or a signal awaits the combiner. */
    public boolean hasWork() {
        return signalled || hasQueued();
    }

    private Deque<R> front() {
        if (requeued == null) {
            REQUEUED.compareAndSet(this, null, new ConcurrentLinkedDeque<R>());
        }
        return Objects.requireNonNull(requeued);
    }

    private boolean acquire() {
        return state == FREE && STATE.compareAndSet(this, FREE, HELD);
    }

    /** Returns whether the lock is held or suspended. */
    public boolean isLocked() {
        return state != FREE;
    }

    public boolean isSuspended() {
        return state == SUSPENDED;
    }

    public boolean hasQueued() {
        return peek() != null;
    }

    /** Returns an estimate of the number of queued requests, in linear time. */
    public int queueLength() {
        return size(requeued) + size(queue);
    }

    private static int size(@Nullable Queue<?> requests) {
        return requests == null ? 0 : requests.size();
    }

    /** Returns the oldest request, or {@code null} if no request is queued. */
    public @Nullable R peek() {
        R first = requeued == null ? null : requeued.peek();
        return first != null || queue == null ? first : queue.peek();
    }

    /** Removes and returns the oldest request, or returns {@code null} if no request is queued. */
    public @Nullable R poll() {
        R first = requeued == null ? null : requeued.poll();
        return first != null || queue == null ? first : queue.poll();
    }

    /** Removes the oldest requests while they match, apart from those that were put back. The combiner may still receive one of them. */
    public void dropWhile(Predicate<R> isObsolete) {
        if (queue != null) {
            for (Iterator<R> requests = queue.iterator(); requests.hasNext() && isObsolete.test(requests.next()); ) {
                requests.remove();
            }
        }
    }

    // --- combiner only ----------------------------------------------------------------------------------------------

    /** Puts requests back at the front of the queue, in the given order. */
    public void requeue(List<R> requests) {
        Deque<R> front = front();
        for (int i = requests.size() - 1; i >= 0; i--) {
            front.addFirst(requests.get(i));
        }
    }

    /** Moves the first requests that were put back to the list, while they match. */
    public void pollRequeuedWhile(Predicate<R> matches, List<R> polled) {
        Deque<R> front = front();
        for (R first = front.peek(); first != null && matches.test(first); first = front.peek()) {
            if (front.remove(first)) {
                polled.add(first);
            }
        }
    }

    /** Returns and clears the signal. */
    public boolean takeSignal() {
        if (!signalled) {
            return false;
        }
        signalled = false;
        return true;
    }

    /** Signals to spinning threads that the combiner is active. */
    public void recordProgress() {
        progress++;
    }

    /**
     * Wakes the request's caller after the next release, transfer or suspension. A caller that woke earlier would often preempt
     * the combiner, find the lock busy and park again.
     */
    public void wakeLater(R request) {
        if (wakeUps == null) {
            wakeUps = new ArrayList<>();
        }
        wakeUps.add(request);
    }

    /** Releases the lock. Returns {@code false} if the caller holds it again and must serve newly queued requests. */
    public boolean tryUnlock() {
        List<R> served = takeWakeUps();
        state = FREE;
        wake(served);
        return !hasWork() || !acquire();
    }

    /**
     * Passes the lock to another thread without releasing it.
     *
     * @param handOff starts the next combiner, for example by submitting a task to an executor
     */
    public void transfer(Runnable handOff) {
        List<R> served = takeWakeUps();
        handOff.run();
        wake(served);
    }

    /** Wakes the callers that have been served, before the combiner does something slow. */
    public void wakeServed() {
        wake(takeWakeUps());
    }

    /**
     * Keeps the lock held without a thread. New callers queue immediately instead of spinning.
     *
     * @param handOff arranges for exactly one later call of {@link #resume}
     */
    public void suspend(Runnable handOff) {
        state = SUSPENDED;
        transfer(handOff);
    }

    /** Makes the current thread the combiner of a suspended lock. */
    public void resume() {
        state = HELD;
    }

    private @Nullable List<R> takeWakeUps() {
        List<R> served = wakeUps;
        if (served != null) {
            wakeUps = null;
        }
        return served;
    }

    private void wake(@Nullable List<R> served) {
        if (served != null) {
            served.forEach(Request::wakeCaller);
        }
    }
}
