package io.distsync.boot.internal.job;

import io.distsync.boot.autoconfigure.job.JobTransactions;
import io.distsync.boot.internal.method.JobCall;
import io.distsync.error.SyncException;
import io.distsync.internal.log.LogLimiter;
import io.distsync.internal.recipe.RunState;
import io.distsync.job.JobRun;
import io.distsync.job.JobStatus;
import io.distsync.job.JobTask;
import io.distsync.job.SyncJobs;
import io.distsync.lock.LockNotAcquiredException;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.scheduling.TaskScheduler;

/** Runs the method of a job. It returns normally only if the body has completed, or if it has skipped the run. */
record MethodTask(
        JobMethod method,
        ConfigurableListableBeanFactory beans,
        SyncJobs jobs,
        Supplier<Optional<TaskScheduler>> scheduler,
        boolean keepAlive,
        @Nullable FormerLock lock,
        boolean testClock,
        LogLimiter logLimiter)
        implements JobTask {

    private static final Logger log = LoggerFactory.getLogger(MethodTask.class);

    private static final long FIRST_PAUSE_MILLIS = 50;
    private static final long LONGEST_PAUSE_MILLIS = 1_000;

    @Override
    public void run(JobRun run) throws Exception {
        TaskScheduler decorating = scheduler.get().orElse(null);
        if (decorating == null) {
            attempt(run);
        } else {
            new SchedulerCall(this::attempt, run, observation(), keepAlive).runWith(decorating);
        }
    }

    private @Nullable Observation observation() {
        ObservationRegistry registry =
                beans.getBeanProvider(ObservationRegistry.class).getIfUnique();
        return registry == null ? null : registry.getCurrentObservation();
    }

    private void attempt(JobRun run) throws Exception {
        JobTarget target = JobTarget.of(method, beans);
        if (lock != null) {
            callUnderLock(run, target, lock);
        } else if (!call(run, target)) {
            throw new IllegalStateException("an advice has returned without calling "
                    + method.described().place() + " on the job's thread");
        }
    }

    /** Returns whether the call has reached the body. */
    private boolean call(JobRun run, JobTarget target) throws Exception {
        JobTransactions transactions =
                beans.getBeanProvider(JobTransactions.class).getIfAvailable();
        BodyTransaction transaction = new BodyTransaction(run, transactions, logLimiter);
        JobCall call = new JobCall(run, method.method(), transaction, testClock);
        try {
            // Reactive advice, such as a transaction, can call the body on another thread.
            call.invoke(target.bean(), target.observed() && !method.isReactive(), observation());
        } catch (LockNotAcquiredException e) {
            if (lock == null || call.hasEntered()) {
                throw e;
            }
        } finally {
            transaction.rolledBackFor().ifPresent(failure -> RollbackRules.warnIfOverruled(method, failure, beans));
        }
        if (!target.observed() && method.isTransactional()) {
            transaction.warnUnlessJoined();
        }
        if (transaction.isUncommitted() && !(run instanceof RunState state && state.isSkipped())) {
            throw new IllegalStateException(
                    "the transaction of " + method.described().place() + " has rolled back");
        }
        return call.hasEntered();
    }

    /** Calls the method until it gets its lock, unless a node without the job evidently does the work of this due time. */
    private void callUnderLock(JobRun run, JobTarget target, FormerLock former) throws Exception {
        // Old nodes know neither requests nor repeats, and never work on a shard of this node.
        boolean skippable = run.attempt() == 1 && !run.isManual() && run.shard().isEmpty();
        long startNanos = System.nanoTime();
        Duration calledAfter = Duration.ZERO;
        Optional<Duration> ownHold = Optional.empty();
        for (long pause = FIRST_PAUSE_MILLIS; !call(run, target); pause = Math.min(2 * pause, LONGEST_PAUSE_MILLIS)) {
            if (former.outlastsTestClock()) {
                throw new IllegalStateException(
                        "the lock of " + method.described().place()
                                + " is busy, and the application's LockProvider does not follow the clock of the test;"
                                + " set lockAtLeastFor to 0 in tests, for example with a placeholder, or omit that provider");
            }
            if (skippable) {
                ownHold = ownHold.or(() -> ownHold(run, former));
                if (ownHold.isPresent() && calledAfter.compareTo(ownHold.get()) >= 0) {
                    run.skip(FormerLock.BUSY);
                    return;
                }
            }
            Thread.sleep(pause);
            if (!run.isValid() || (run instanceof RunState state && state.isDraining())) {
                throw new InterruptedException("the attempt has ended while it waited for the lock of its method");
            }
            calledAfter = Duration.ofNanos(System.nanoTime() - startNanos);
        }
    }

    /** Returns how long after the start of the attempt an earlier one may hold the lock, or nothing if that is unknown. */
    private Optional<Duration> ownHold(JobRun run, FormerLock former) {
        try {
            Instant until = former.heldUntil(jobs.history(run.job()));
            return jobs.fetchStatus().stream()
                    .filter(status -> status.name().equals(run.job()))
                    .flatMap(status -> status.running().stream())
                    .map(JobStatus.Running::started)
                    .findFirst()
                    .map(started -> Duration.between(started, until));
        } catch (SyncException e) {
            log.debug("Failed to read the history of {}", run, e);
            return Optional.empty();
        }
    }
}
