package io.distsync.simulation;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.distsync.internal.concurrent.Randomness;
import io.distsync.internal.thread.DaemonThreads;
import io.distsync.time.TimeSource;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The virtual clock and the events of a simulation. An event may block, and the other events then continue. */
public final class Timeline implements TimeSource {

    /*
     * Threads. One thread at a time runs the events, so a seed determines their order, and the simulation needs no locks. An event
     * that blocks keeps its thread, and a new thread continues the loop. That thread ends when it reaches the wake-up of a blocked
     * event, whose thread finishes the event and continues the loop. Events that do not block therefore cost no thread switch.
     */

    static final long NANOS_PER_MILLI = 1_000_000;

    private static final long START_MILLIS = 1_700_000_000_000L;
    private static final int MAX_EVENTS_PER_SECOND = 500_000;
    private static final ThreadFactory FACTORY = new DaemonThreads().named("simulation");

    /** The writes of one thread keep their order, so a run would depend on the thread that a pool reuses. */
    private static final Executor THREADS = task -> FACTORY.newThread(task).start();

    private record Event(long dueNanos, long order, Runnable task) implements Comparable<Event> {

        @Override
        public int compareTo(Event other) {
            return dueNanos == other.dueNanos
                    ? Long.compare(order, other.order)
                    : Long.compare(dueNanos, other.dueNanos);
        }
    }

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final RandomGenerator random;
    private long nowNanos;
    private long scheduled;
    private int eventsInSecond;

    // The current call of runUntil.
    private BooleanSupplier condition = () -> true;
    private long limitNanos;
    private CompletableFuture<Void> ended = new CompletableFuture<>();

    /** Resumes the blocked thread that continues the loop after the current event. */
    private @Nullable Semaphore woken;

    Timeline(RandomGenerator random) {
        this.random = random;
    }

    @Override
    public long nanos() {
        return nowNanos;
    }

    @Override
    public long epochMillis() {
        return START_MILLIS + nowNanos / NANOS_PER_MILLI;
    }

    /** Events with the same due time run in the order of these calls. */
    void schedule(long delayNanos, Runnable task) {
        events.add(new Event(nowNanos + Math.max(0, delayNanos), scheduled++, task));
    }

    /** Runs events until the condition holds or the time has passed. */
    void runUntil(BooleanSupplier newCondition, long millis) {
        condition = newCondition;
        limitNanos = nowNanos + millis * NANOS_PER_MILLI;
        ended = new CompletableFuture<>();
        THREADS.execute(this::runEvents);
        try {
            ended.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("an event has failed: " + e.getCause(), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("an event has not returned", e);
        }
    }

    /**
     * Blocks the current event. An interrupt only sets the flag of its thread.
     *
     * @param scheduleWakeUp receives an action that a later event must run exactly once
     */
    void block(Consumer<Runnable> scheduleWakeUp) {
        Semaphore resumed = new Semaphore(0);
        scheduleWakeUp.accept(() -> woken = resumed);
        THREADS.execute(this::runEvents);
        resumed.acquireUninterruptibly();
    }

    private void runEvents() {
        Randomness.seed(random);
        try {
            for (Event event = next(); event != null; event = next()) {
                moveTo(event.dueNanos());
                event.task().run();
                Thread.interrupted(); // An interrupt of this event must not reach the next one.
                Semaphore successor = woken;
                if (successor != null) {
                    woken = null;
                    successor.release();
                    return;
                }
            }
            ended.complete(null);
        } catch (Throwable e) {
            ended.completeExceptionally(e);
        }
    }

    /** A loop of timers without a delay would stop the virtual time, and exhaust the memory before the test times out. */
    private void moveTo(long nanos) {
        eventsInSecond = NANOSECONDS.toSeconds(nanos) == NANOSECONDS.toSeconds(nowNanos) ? eventsInSecond + 1 : 0;
        nowNanos = nanos;
        if (eventsInSecond == MAX_EVENTS_PER_SECOND) {
            throw new IllegalStateException("a busy loop has caused " + eventsInSecond + " events in one second");
        }
    }

    private @Nullable Event next() {
        if (condition.getAsBoolean()) {
            return null;
        }
        Event first = events.peek();
        if (first == null || first.dueNanos() > limitNanos) {
            moveTo(limitNanos);
            return null;
        }
        return events.poll();
    }
}
