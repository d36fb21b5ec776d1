package io.distsync.internal.concurrent;

import io.distsync.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * One time limit for all waits of a shutdown. A container closes its components one after the other on one thread, so the deadline
 * belongs to that thread and to those that it {@linkplain #fork forks}. On any other thread, a wait has only its own limit.
 *
 * <ul>
 *   <li>Waits for the application's work end when the time for work has passed.
 *   <li>Waits for the store end once it has answered no probe for three seconds. After the time for work, they share three more
 *       seconds, so blocked work does not prevent the last writes.
 *   <li>The backend then has at least a second to {@linkplain #release release} its resources.
 * </ul>
 *
 * <p>The deadline only shortens waits. It releases nothing, so work that outlasts it keeps its lease. Thread-safe.
 */
public final class ShutdownDeadline implements AutoCloseable {

    private static final Duration STORE_TIME = Duration.ofSeconds(3);
    private static final Duration RELEASE_TIME = Duration.ofSeconds(1);

    /** The time that can follow the time for work. */
    public static final Duration RESERVE = STORE_TIME.plus(RELEASE_TIME);

    /** No component waits longer by default, so the application has asked for a longer wait, and gets it. */
    private static final long LONGEST_DEFAULT_NANOS = Duration.ofSeconds(25).toNanos();

    private static final long SLICE_NANOS = Duration.ofMillis(20).toNanos();
    private static final long PROBE_INTERVAL_NANOS = Duration.ofMillis(250).toNanos();
    private static final long UNLIMITED = Long.MAX_VALUE;
    private static final ThreadLocal<ShutdownDeadline> CURRENT = new ThreadLocal<>();

    private final TimeSource time;
    private final long startNanos;
    private final long workNanos;
    private final Supplier<? extends CompletionStage<?>> probe;
    private final Set<String> abandoned = ConcurrentHashMap.newKeySet();
    private long overtimeNanos = STORE_TIME.toNanos();
    private CompletableFuture<?> reply = CompletableFuture.completedFuture(null);
    private long nextProbeAt;
    private long unansweredSince;

    private ShutdownDeadline(Duration forWork, Supplier<? extends CompletionStage<?>> probe, TimeSource time) {
        this.time = time;
        this.startNanos = time.nanos();
        this.workNanos = forWork.toNanos();
        this.probe = probe;
    }

    /** A wait that can be repeated. */
    public interface TimedWait<E extends Exception> {
        /** Waits at most the given time, and returns whether the wait is over. */
        boolean await(long nanos) throws E;
    }

    /**
     * Limits the waits of this thread until it closes the result. A shutdown within another one keeps the outer deadline.
     *
     * @param probe calls the store without blocking. A shutdown that does not have to wait never uses it
     */
    public static ShutdownDeadline begin(
            Duration forWork, Supplier<? extends CompletionStage<?>> probe, TimeSource time) {
        ShutdownDeadline deadline = new ShutdownDeadline(forWork, probe, time);
        if (CURRENT.get() == null) {
            CURRENT.set(deadline);
        }
        return deadline;
    }

    @Override
    public void close() {
        if (CURRENT.get() == this) {
            CURRENT.remove();
        }
    }

    /** Returns whether this thread shuts down an exiting JVM whose store does not answer. */
    public static boolean isExitingWithoutStore() {
        ShutdownDeadline deadline = CURRENT.get();
        return deadline != null && deadline.isStoreSilent() && isJvmExiting();
    }

    /** Returns whether this thread's time for work has passed. */
    public static boolean isOverdue() {
        ShutdownDeadline deadline = CURRENT.get();
        return deadline != null && deadline.elapsed() >= deadline.workNanos;
    }

    /**
     * Waits within the given time and this thread's deadline, and returns false if one of them ended the wait.
     *
     * @param working whether the wait is currently for the application, and not for the store
     */
    public static <E extends Exception> boolean await(long nanos, BooleanSupplier working, TimedWait<E> wait) throws E {
        ShutdownDeadline deadline = CURRENT.get();
        return deadline == null ? wait.await(nanos) : deadline.awaitInSlices(nanos, working, wait);
    }

    /** Runs the callback when the future is done or this thread's deadline ends the wait for it. Does not block. */
    public static void whenOver(CompletableFuture<?> future, BooleanSupplier working, Runnable callback) {
        CompletableFuture<?> over = CURRENT.get() == null || future.isDone()
                ? future
                : fork("distsync-shutdown", () -> await(UNLIMITED, working, nanos -> isDoneWithin(future, nanos)));
        var unused = over.whenComplete((result, failure) -> callback.run());
    }

    /** Makes a blocking call to the store. The call continues in the background if the deadline ends the wait for it. */
    public static void callStore(Runnable call) {
        if (CURRENT.get() == null) {
            call.run();
            return;
        }
        CompletableFuture<Void> done = fork("distsync-shutdown", call);
        if (await(UNLIMITED, () -> false, nanos -> isDoneWithin(done, nanos))) {
            done.join();
        }
    }

    /** Closes what survives a crash. Only an exiting JVM stops waiting for it, as any other needs its ports and files back. */
    public static void release(Runnable close) {
        ShutdownDeadline deadline = CURRENT.get();
        if (deadline == null || !isJvmExiting()) {
            close.run();
            return;
        }
        Duration limit = isOverdue() || deadline.isStoreSilent() ? RELEASE_TIME : RESERVE;
        CompletableFuture<Void> done = fork("distsync-shutdown", close);
        if (isDoneWithin(done, limit.toNanos())) {
            done.join();
        }
    }

    /** Runs the task on a new daemon thread, which shares the deadline of this thread. */
    public static CompletableFuture<Void> fork(String threadName, Runnable task) {
        ShutdownDeadline deadline = CURRENT.get();
        return CompletableFuture.runAsync(task, command -> {
            Thread thread = new Thread(
                    () -> {
                        CURRENT.set(deadline);
                        command.run();
                    },
                    threadName);
            thread.setDaemon(true);
            thread.start();
        });
    }

    private <E extends Exception> boolean awaitInSlices(long nanos, BooleanSupplier working, TimedWait<E> wait)
            throws E {
        long workEnd = nanos > LONGEST_DEFAULT_NANOS && nanos != UNLIMITED ? Math.max(workNanos, nanos) : workNanos;
        long first = elapsed();
        long now = first;
        while (true) {
            long before = now;
            boolean overdue = before >= workEnd;
            long slice = overdue && !hasOvertime() ? 0 : Math.min(SLICE_NANOS, nanos - (before - first));
            boolean over = wait.await(slice);
            now = elapsed();
            if (overdue) {
                spendOvertime(now - before);
            }
            if (over || slice <= 0 || now - first >= nanos) {
                return over;
            }
            probeStore();
            boolean forWork = working.getAsBoolean();
            if (forWork ? now >= workEnd : isStoreSilent()) {
                abandoned.add(forWork ? "work that still runs" : "the store, which does not answer");
                return false;
            }
        }
    }

    /** Describes what the deadline has stopped waiting for. */
    public List<String> abandoned() {
        return abandoned.stream().sorted().toList();
    }

    private synchronized boolean hasOvertime() {
        return overtimeNanos > 0;
    }

    private synchronized void spendOvertime(long nanos) {
        overtimeNanos -= nanos;
    }

    private synchronized void probeStore() {
        long now = elapsed();
        if (reply.isDone() && now >= nextProbeAt) {
            if (!reply.isCompletedExceptionally()) {
                unansweredSince = now;
            }
            nextProbeAt = now + PROBE_INTERVAL_NANOS;
            try {
                reply = probe.get().toCompletableFuture();
            } catch (RuntimeException e) {
                reply = CompletableFuture.failedFuture(e);
            }
        }
    }

    private synchronized boolean isStoreSilent() {
        return (!reply.isDone() || reply.isCompletedExceptionally())
                && elapsed() - unansweredSince >= STORE_TIME.toNanos();
    }

    private long elapsed() {
        return time.nanos() - startNanos;
    }

    /** An interrupt does not end this wait. */
    private static boolean isDoneWithin(CompletableFuture<?> future, long nanos) {
        return future.handle((result, failure) -> true)
                .completeOnTimeout(false, nanos, TimeUnit.NANOSECONDS)
                .join();
    }

    private static boolean isJvmExiting() {
        try {
            Runtime.getRuntime().removeShutdownHook(new Thread(() -> {}));
            return false;
        } catch (IllegalStateException exiting) {
            return true;
        }
    }
}
