package io.distsync.simulation;

import static io.distsync.simulation.Timeline.NANOS_PER_MILLI;

import io.distsync.internal.context.GrantScope;
import io.distsync.time.Scheduler;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** The timers and threads of one process in virtual time. A test can pause and kill the process. */
public final class SimulatedProcess implements Scheduler {

    private static final long MAX_THREAD_START_NANOS = 100_000;

    private final Timeline time;
    private final RandomGenerator random;

    /** The timers that have become due during a pause. */
    private final Queue<Timer> backlog = new ArrayDeque<>();

    private final Set<Runnable> wakeUps = new LinkedHashSet<>();
    private final List<Runnable> afterTask = new ArrayList<>();
    private int pendingTimers;
    private int pauses;
    private boolean dead;

    /** Unwinds the threads of a killed process. Nothing that they do afterwards leaves the process. */
    static final class KilledException extends RuntimeException {}

    SimulatedProcess(Timeline time, RandomGenerator random) {
        this.time = time;
        this.random = random;
    }

    @Override
    public Cancellable schedule(Runnable task, Duration delay) {
        Timer timer = new Timer(task);
        pendingTimers++;
        time.schedule(delay.toNanos(), timer);
        return timer;
    }

    public void after(long millis, Runnable task) {
        schedule(task, Duration.ofMillis(millis));
    }

    /** Runs a check after each timer and task, so that it sees every state between them. */
    void afterEachTask(Runnable check) {
        afterTask.add(check);
    }

    /** Returns a pool without a limit. Tasks that are submitted together start in a random order. */
    public ThreadPoolExecutor threads() {
        return new ThreadPoolExecutor(0, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>()) {
            @Override
            public void execute(Runnable task) {
                schedule(task, Duration.ofNanos(random.nextLong(MAX_THREAD_START_NANOS)));
            }
        };
    }

    /** Blocks the current task in virtual time. An interrupt only sets its flag. */
    public void sleep(long millis) {
        await(new CompletableFuture<>(), millis * NANOS_PER_MILLI);
    }

    /** Returns the clock for the waits of holders. It refers to this process weakly, because the state of a node must not reach its backend. */
    GrantScope.Clock holderClock() {
        return new HolderClock(new WeakReference<>(this));
    }

    private record HolderClock(WeakReference<SimulatedProcess> process) implements GrantScope.Clock {
        @Override
        public long nanos() {
            return Objects.requireNonNull(process.get()).time.nanos();
        }

        @Override
        public void await(CompletableFuture<?> future, long nanos) {
            Objects.requireNonNull(process.get()).await(future, nanos);
        }
    }

    /** Blocks as {@link #sleep} does, but at most until the future is done. */
    public void await(CompletableFuture<?> future, long nanos) {
        if (!dead) {
            time.block(wakeUp -> {
                Runnable once = () -> {
                    if (wakeUps.remove(wakeUp)) {
                        wakeUp.run();
                    }
                };
                wakeUps.add(wakeUp);
                schedule(once, Duration.ofNanos(nanos));
                var unused = future.whenComplete((result, failure) -> after(0, once));
            });
        }
        if (dead) {
            throw new KilledException();
        }
    }

    void pause(long millis) {
        pauses++;
        time.schedule(millis * NANOS_PER_MILLI, () -> {
            pauses--;
            while (isRunning() && !backlog.isEmpty()) {
                time.schedule(0, backlog.remove());
            }
        });
    }

    public boolean isRunning() {
        return !dead && pauses == 0;
    }

    public boolean isDead() {
        return dead;
    }

    /** Returns the number of timers and tasks that have neither run nor been cancelled. */
    public int pendingTimers() {
        return pendingTimers;
    }

    /** Kills the process. */
    @Override
    public void close() {
        dead = true;
        wakeUps.forEach(wakeUp -> time.schedule(0, wakeUp));
        wakeUps.clear();
    }

    private final class Timer implements Runnable, Cancellable {

        private final Runnable task;
        private boolean pending = true;

        Timer(Runnable task) {
            this.task = task;
        }

        @Override
        public void run() {
            if (!pending || dead) {
                return;
            }
            if (pauses > 0) {
                backlog.add(this);
            } else {
                cancel();
                task.run();
                afterTask.forEach(Runnable::run);
            }
        }

        @Override
        public void cancel() {
            if (pending) {
                pending = false;
                pendingTimers--;
            }
        }
    }
}
