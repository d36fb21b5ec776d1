package io.distsync.boot.internal.job;

import io.distsync.internal.context.GrantScopes;
import io.distsync.internal.recipe.CurrentRun;
import io.distsync.internal.recipe.RunState;
import io.distsync.job.JobRun;
import io.distsync.job.JobTask;
import io.micrometer.observation.Observation;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.util.CustomizableThreadCreator;
import org.springframework.util.ReflectionUtils;

/** One attempt inside the task decorator and the error handler of a scheduler. */
final class SchedulerCall {

    /*
     * Idea. A scheduler reveals neither its decorator nor its error handler, and its pool often has one thread, for which a claimed
     * run must not wait. The future of a scheduled task contains both, so the job's thread runs that future ahead of its time.
     *
     * Threads. Some schedulers, such as that for virtual threads, still move the task to another thread. The job's thread then waits
     * for the task, and passes its interrupt on.
     */

    static final Duration START_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration HEAD_START = Duration.ofSeconds(1);
    private static final long POLL_MILLIS = 100;

    private final JobTask task;
    private final JobRun run;
    private final @Nullable Observation observation;
    private final boolean keepAlive;
    private final Thread owner = Thread.currentThread();
    private final FutureTask<?> interruptible = new FutureTask<>(this::work, true);
    private final AtomicBoolean taken = new AtomicBoolean();
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile @Nullable Throwable failure;
    private volatile boolean stopped;

    SchedulerCall(JobTask task, JobRun run, @Nullable Observation observation, boolean keepAlive) {
        this.task = task;
        this.run = run;
        this.observation = observation;
        this.keepAlive = keepAlive;
    }

    /** Returns when the task has ended, and throws its exception even if the error handler has suppressed it. */
    void runWith(TaskScheduler scheduler) throws Exception {
        if (scheduler.getClock() == null) { // A mock of the scheduler returns null.
            task.run(run);
            return;
        }
        RejectedExecutionException rejection = null;
        try {
            submit(scheduler);
        } catch (RejectedExecutionException e) {
            rejection = e; // A scheduler can learn of a shutdown just before the jobs do.
        }
        awaitEnd(rejection);
        if (failure != null) {
            if (run instanceof RunState state) {
                state.markFailureHandled();
            }
            ReflectionUtils.rethrowException(failure);
        }
    }

    private void submit(TaskScheduler scheduler) {
        Clock clock = scheduler.getClock();

        ScheduledFuture<?> future = schedule(scheduler, clock.instant().plus(HEAD_START));
        if (!(future instanceof Runnable decorated)) {
            future.cancel(false);
            var unused = schedule(scheduler, clock.instant());
        } else if (!(scheduler instanceof ThreadPoolTaskScheduler pool
                        && pool.getScheduledExecutor() instanceof ThreadPoolExecutor executor)
                || executor.remove(decorated)) {
            decorated.run();
        }
    }

    /** A scheduler starts its threads on demand. One that only a job has caused must not overrule {@code keep-alive=false}. */
    private ScheduledFuture<?> schedule(TaskScheduler scheduler, Instant time) {
        if (keepAlive || !(scheduler instanceof CustomizableThreadCreator threads)) {
            return scheduler.schedule(this::runForScheduler, time);
        }
        synchronized (SchedulerCall.class) {
            boolean daemon = threads.isDaemon();
            threads.setDaemon(true);
            try {
                return scheduler.schedule(this::runForScheduler, time);
            } finally {
                threads.setDaemon(daemon);
            }
        }
    }

    private void runForScheduler() {
        if (runOnce() && failure != null && !stopped) {
            ReflectionUtils.rethrowRuntimeException(failure);
        }
    }

    private boolean runOnce() {
        if (taken.getAndSet(true)) {
            return false;
        }
        interruptible.run();
        ended.countDown();
        return true;
    }

    private void work() {
        boolean moved = !Thread.currentThread().equals(owner);
        GrantScopes.Section reads = GrantScopes.Section.NONE;
        if (moved && run instanceof RunState state) {
            reads = state.orderReads();
            CurrentRun.set(state);
        }
        try {
            if (observation == null || !moved) {
                task.run(run);
            } else {
                observation.<Exception>scopedChecked(() -> task.run(run));
            }
        } catch (Throwable e) {
            // The attempt reports its own interrupt, and names the job and the reason.
            stopped = e instanceof InterruptedException && !run.isValid();
            failure = e;
        } finally {
            reads.close();
            if (moved) {
                CurrentRun.clear();
            }
        }
    }

    /** Gives up only a task that has not started, so that no work outlives its attempt unnoticed. */
    private void awaitEnd(@Nullable RejectedExecutionException rejection) {
        long deadlineNanos = System.nanoTime() + START_TIMEOUT.toNanos();
        while (!hasEnded()) {
            boolean hopeless = !run.isValid()
                    || (run instanceof RunState state && state.isDraining())
                    || System.nanoTime() - deadlineNanos > 0;
            if (hopeless && !taken.getAndSet(true)) {
                throw new IllegalStateException(
                        "the TaskScheduler or its TaskDecorator has not started the task", rejection);
            }
        }
    }

    private boolean hasEnded() {
        try {
            return ended.await(POLL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            interruptible.cancel(true);
            return false;
        }
    }
}
