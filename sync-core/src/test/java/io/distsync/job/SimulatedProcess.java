package io.distsync.job;

import io.distsync.internal.recipe.Callbacks;
import io.distsync.time.Scheduler;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The timers and threads of one process in virtual time. A test can pause and kill the process. */
final class SimulatedProcess implements Scheduler {

    /*
     * Threads. Tasks that block have real threads, but these take turns with the thread that advances the time. Only one thread runs
     * at any moment, so a seed determines the whole history, and the simulation needs no locks.
     */

    private static final ExecutorService CARRIERS = Callbacks.growingPool("simulated-process");

    private final VirtualTime time;
    private final Random random;
    private final Queue<Runnable> backlog = new ArrayDeque<>();
    private final List<Fiber> fibers = new ArrayList<>();
    private @Nullable Fiber current;
    private int pauses;
    private boolean dead;

    /** Unwinds the threads of a killed process. Nothing that they do afterwards leaves the process. */
    static final class KilledException extends RuntimeException {}

    SimulatedProcess(VirtualTime time, Random random) {
        this.time = time;
        this.random = random;
    }

    @Override
    public Cancellable schedule(Runnable task, Duration delay) {
        AtomicBoolean cancelled = new AtomicBoolean();
        Runnable unlessCancelled = () -> {
            if (!cancelled.get()) {
                task.run();
            }
        };
        Cancellable timer = time.schedule(() -> run(unlessCancelled), reproducible(delay));
        return () -> {
            cancelled.set(true);
            timer.cancel();
        };
    }

    /** The jitter of a back-off has no seed. Only such a delay has a fraction of a millisecond, so a seeded delay replaces it. */
    private Duration reproducible(Duration delay) {
        return delay.toNanos() % 1_000_000 == 0 ? delay : Duration.ofMillis(10 + random.nextInt(400));
    }

    void after(long millis, Runnable task) {
        schedule(task, Duration.ofMillis(millis));
    }

    private void run(Runnable task) {
        backlog.add(task);
        drain();
    }

    private void drain() {
        while (isRunning() && !backlog.isEmpty()) {
            backlog.remove().run();
        }
    }

    /** Returns a pool whose tasks may {@link #sleep}. */
    ExecutorService threads() {
        return new ThreadPoolExecutor(0, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>()) {
            @Override
            public void execute(Runnable task) {
                after(0, () -> new Fiber(task).resume());
            }
        };
    }

    /** Blocks the current task in virtual time. An interrupt only sets its flag. */
    void sleep(long millis) {
        Fiber fiber = Objects.requireNonNull(current);
        if (!dead) {
            after(millis, fiber::resume);
            fiber.suspend();
        }
        if (dead) {
            throw new KilledException();
        }
    }

    void pause(long millis) {
        pauses++;
        time.schedule(
                () -> {
                    pauses--;
                    drain();
                },
                Duration.ofMillis(millis));
    }

    boolean isRunning() {
        return !dead && pauses == 0;
    }

    boolean isDead() {
        return dead;
    }

    /** Kills the process. */
    @Override
    public void close() {
        dead = true;
        time.schedule(() -> List.copyOf(fibers).forEach(Fiber::resume), Duration.ZERO);
    }

    private final class Fiber {

        private final Semaphore turn = new Semaphore(0);
        private final Semaphore yielded = new Semaphore(0);

        Fiber(Runnable task) {
            fibers.add(this);
            CARRIERS.execute(() -> {
                turn.acquireUninterruptibly();
                try {
                    task.run();
                } finally {
                    fibers.remove(this);
                    yielded.release();
                }
            });
        }

        void resume() {
            current = this;
            turn.release();
            yielded.acquireUninterruptibly();
            current = null;
        }

        void suspend() {
            yielded.release();
            turn.acquireUninterruptibly();
        }
    }
}
