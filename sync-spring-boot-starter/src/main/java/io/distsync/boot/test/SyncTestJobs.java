package io.distsync.boot.test;

import io.distsync.internal.concurrent.Futures;
import io.distsync.internal.message.Text;
import io.distsync.job.JobRecord;
import io.distsync.job.JobStatus;
import io.distsync.job.SyncJobs;
import io.distsync.job.UnknownJobException;
import io.distsync.time.TimeSource;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.springframework.beans.factory.ObjectProvider;

/**
 * Runs the jobs of an {@link AutoConfigureSync} test. In such a test, the clock of the jobs stands still, and no due time starts by
 * itself. Before each test method, all jobs start again as new ones, and the clock returns to the real time.
 *
 * <p>The methods return when the runs have ended. They throw the exception of a failed attempt unchanged, even a checked one. They
 * throw an {@link AssertionError} if an attempt fails without an exception, or if it outlasts the {@linkplain #withTimeout timeout}.
 * A failure that no method has thrown fails the test at its end.
 *
 * <p>Jobs run on their own threads, and therefore outside the transaction of the test. Call the methods from one thread at a time.
 */
public final class SyncTestJobs {

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
    private static final int MAX_STEPS = 10_000;

    private final ObjectProvider<SyncJobs> jobs;
    private final TestClock clock;
    private final JobResults results;
    private final Duration timeout;

    /** @param jobs resolved lazily, because a job's bean may depend on {@link #clock()} */
    SyncTestJobs(ObjectProvider<SyncJobs> jobs, TestClock clock, JobResults results) {
        this(jobs, clock, results, DEFAULT_TIMEOUT);
    }

    private SyncTestJobs(ObjectProvider<SyncJobs> jobs, TestClock clock, JobResults results, Duration timeout) {
        this.jobs = jobs;
        this.clock = clock;
        this.results = results;
        this.timeout = timeout;
    }

    /**
     * Runs one job now, as {@link SyncJobs#trigger} does outside a transaction. The clock does not move, and no other job starts.
     *
     * @return the attempt, or one attempt for each shard
     * @throws IllegalArgumentException if the application has no such job
     */
    public List<JobRecord> run(String name) {
        List<String> names = status().stream().map(JobStatus::name).toList();
        if (!names.contains(name)) {
            throw new IllegalArgumentException(
                    "the application has no job named '" + Text.quote(name) + "'; its jobs are " + names);
        }
        begin();
        requireStarted();
        SyncJobs target = jobs.getObject();
        // In the transaction of a test, a request would wait for a commit that never comes.
        Futures.join(CompletableFuture.supplyAsync(() -> target.trigger(name), task -> new Thread(task).start()));
        await(job -> job.name().equals(name) && attemptsOf(name).size() < Math.max(1, job.shards()));
        results.throwFailures();
        return attemptsOf(name);
    }

    /**
     * Moves the clock forward, and stops at each due time and retry of any job until its runs have ended. This includes the current
     * time, at which a new job with a fixed rate or delay is due. After a failure, the clock stays at the time of that attempt.
     *
     * @return the attempts of all jobs, in the order in which they ended
     * @throws IllegalArgumentException if the duration is negative
     * @throws AssertionError if the clock has to stop more than 10,000 times
     */
    public List<JobRecord> advance(Duration duration) {
        return advance(duration, MAX_STEPS);
    }

    List<JobRecord> advance(Duration duration, int maxSteps) {
        if (duration.isNegative()) {
            throw new IllegalArgumentException(
                    "the duration must not be negative, but is " + duration + "; use restartAt to set the clock back");
        }
        Instant end = clock.instant().plus(duration);
        begin();
        requireStarted();
        clock.whileReleasing(() -> stepTo(end, maxSteps));
        return results.records();
    }

    /**
     * Sets the clock to any time, and starts all jobs again as new ones. No job runs or counts as missed. The jobs lose their
     * history and their pauses.
     */
    public void restartAt(Instant time) {
        Objects.requireNonNull(time, "time");
        begin();
        clock.set(time);
        for (JobStatus job : status()) {
            try {
                jobs.getObject().delete(job.name());
            } catch (UnknownJobException notStarted) {
                // The job will take its first due time from the new clock.
            }
        }
        awaitIdle();
    }

    /** Returns the clock of the jobs in UTC. Use it as the {@code Clock} bean of an application that reads the time itself. */
    public Clock clock() {
        return clock.withZone(ZoneOffset.UTC);
    }

    /**
     * Returns a view of the same jobs that waits this long for the runs of each due time. The default is 30 seconds.
     *
     * @throws IllegalArgumentException if the timeout is not positive
     */
    public SyncTestJobs withTimeout(Duration value) {
        if (value.isNegative() || value.isZero()) {
            throw new IllegalArgumentException("the timeout must be positive, but is " + value);
        }
        return new SyncTestJobs(jobs, clock, results, value);
    }

    /** Waits for the runs that the application has requested itself. */
    void awaitIdle() {
        await(job -> false);
    }

    private void begin() {
        awaitIdle();
        results.throwFailures();
        results.forgetRecords();
    }

    /** A job without a due time has either reached the end of its schedule or has never been stored. */
    private void requireStarted() {
        try {
            status().stream()
                    .filter(job -> job.nextDue() == null)
                    .forEach(job -> jobs.getObject().history(job.name()));
        } catch (UnknownJobException e) {
            throw new IllegalStateException("the jobs are stopped; this test needs sync.jobs.enabled=true", e);
        }
    }

    private void stepTo(Instant end, int maxSteps) {
        for (int step = 1; ; step++) {
            await(job -> isDue(job, clock.instant()));
            results.throwFailures();
            Optional<JobStatus> next =
                    status().stream().filter(job -> isDue(job, end)).min(Comparator.comparing(SyncTestJobs::nextDue));
            if (next.isEmpty()) {
                clock.set(end);
                return;
            }
            if (step > maxSteps) {
                throw new AssertionError("The clock has stopped at " + maxSteps + " due times before " + end
                        + ", and job '" + Text.quote(next.get().name())
                        + "' is due again. Pause frequent jobs with SyncJobs.pause, or skip ahead with restartAt");
            }
            clock.set(nextDue(next.get()));
        }
    }

    private static boolean isDue(JobStatus job, Instant time) {
        return job.state() != JobStatus.State.PAUSED && !nextDue(job).isAfter(time);
    }

    private static Instant nextDue(JobStatus job) {
        return Objects.requireNonNullElse(job.nextDue(), Instant.MAX);
    }

    /** Waits until the node is idle and no job is pending. An idle node has a pending job while it acquires the job's shards. */
    private void await(Predicate<JobStatus> pending) {
        if (status().isEmpty()) {
            return;
        }
        TimeSource time = TimeSource.system();
        long deadlineNanos = time.nanos() + timeout.toNanos();
        try {
            while (true) {
                jobs.getObject().whenIdle().get(deadlineNanos - time.nanos(), TimeUnit.NANOSECONDS);
                if (status().stream().noneMatch(pending)) {
                    return;
                }
                if (deadlineNanos - time.nanos() <= 0) {
                    throw timedOut(pending);
                }
                Thread.sleep(POLL_INTERVAL.toMillis());
            }
        } catch (TimeoutException e) {
            throw timedOut(pending);
        } catch (ExecutionException e) {
            throw new AssertionError("The jobs cannot run", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("The test was interrupted while it waited for jobs", e);
        }
    }

    private AssertionError timedOut(Predicate<JobStatus> pending) {
        List<String> reasons = status().stream()
                .filter(job -> !job.running().isEmpty() || pending.test(job))
                .map(job -> "job '" + Text.quote(job.name()) + "' " + delay(job))
                .toList();
        return new AssertionError("The jobs have not ended within " + Text.of(timeout) + ": "
                + String.join("; ", reasons) + ". SyncTestJobs.withTimeout allows more time");
    }

    private static String delay(JobStatus job) {
        if (!job.running().isEmpty()) {
            return "is still running";
        }
        return job.problem() != null
                ? "cannot run, because " + job.problem()
                : "has not started, so the jobs are stopped or the node does not own all shards";
    }

    private List<JobRecord> attemptsOf(String name) {
        return results.records().stream()
                .filter(record -> record.job().equals(name))
                .toList();
    }

    private List<JobStatus> status() {
        SyncJobs available = jobs.getIfAvailable();
        return available == null
                ? List.of()
                : available.status().stream().filter(JobStatus::local).toList();
    }
}
