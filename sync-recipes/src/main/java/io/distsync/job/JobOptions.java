package io.distsync.job;

import io.distsync.internal.message.Ranges;
import io.distsync.internal.recipe.lease.LeaseKeeper;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The handling of missed runs, failures and crashes of a job. Instances are immutable. */
public final class JobOptions {

    /** The value of {@link #withCatchUp} that makes up every missed due time. */
    public static final int ALL = Integer.MAX_VALUE;

    private static final int MAX_CATCH_UP = 1_000;
    private static final int MAX_ATTEMPTS = 1_000_000;
    private static final JobOptions DEFAULTS =
            new JobOptions(1, true, JobSchedule.NEVER, 0, 10_000, 3, 0, Duration.ofSeconds(30), false);

    private final int catchUp;
    private final boolean catchUpOnChange;
    private final long maxCatchUpAgeMillis;
    private final int retries;
    private final long retryDelayMillis;
    private final int repeats;
    private final long timeLimitMillis;
    private final Duration lease;
    private final boolean transactional;

    private JobOptions(
            int catchUp,
            boolean catchUpOnChange,
            long maxCatchUpAgeMillis,
            int retries,
            long retryDelayMillis,
            int repeats,
            long timeLimitMillis,
            Duration lease,
            boolean transactional) {
        this.transactional = transactional;
        this.catchUp = catchUp;
        this.catchUpOnChange = catchUpOnChange;
        this.maxCatchUpAgeMillis = maxCatchUpAgeMillis;
        this.retries = retries;
        this.retryDelayMillis = retryDelayMillis;
        this.repeats = repeats;
        this.timeLimitMillis = timeLimitMillis;
        this.lease = lease;
    }

    /** Returns options that make up the latest missed run, repeat a crashed run three times and retry no failure. */
    public static JobOptions defaults() {
        return DEFAULTS;
    }

    /**
     * Returns a copy with the number of missed due times that are made up. The latest ones run, in order. The default is 1. With 0,
     * a due time runs only if it is the latest one and at most a minute late. A fixed delay never misses a run.
     *
     * @throws IllegalArgumentException if the number is neither from 0 to 1,000 nor {@link #ALL}
     */
    public JobOptions withCatchUp(int runs) {
        if (runs != ALL && (runs < 0 || runs > MAX_CATCH_UP)) {
            throw new IllegalArgumentException(
                    "catch-up must be from 0 to " + MAX_CATCH_UP + " runs, or ALL, but is " + runs);
        }
        return new JobOptions(
                runs,
                catchUpOnChange,
                maxCatchUpAgeMillis,
                retries,
                retryDelayMillis,
                repeats,
                timeLimitMillis,
                lease,
                transactional);
    }

    /**
     * Returns a copy whose schedule starts now if it replaces another one. By default, it catches up if the former schedule has
     * missed a due time. This option suits a job that was turned off on purpose.
     */
    public JobOptions withoutCatchUpOnChange() {
        return new JobOptions(
                catchUp,
                false,
                maxCatchUpAgeMillis,
                retries,
                retryDelayMillis,
                repeats,
                timeLimitMillis,
                lease,
                transactional);
    }

    /**
     * Returns a copy with the age beyond which a due time is recorded as missed, whatever {@link #withCatchUp} allows. The default
     * is no limit. The age also ends the repeats of an interrupted or lost run. For a retry, it counts from the end of the retry
     * delay. It applies neither to a fixed delay nor to a manual run.
     *
     * @throws IllegalArgumentException if the age is shorter than a second or longer than 100 years
     */
    public JobOptions withMaxCatchUpAge(Duration value) {
        long millis = JobSchedule.millis("maximum catch-up age", value, Duration.ofSeconds(1));
        return new JobOptions(
                catchUp,
                catchUpOnChange,
                millis,
                retries,
                retryDelayMillis,
                repeats,
                timeLimitMillis,
                lease,
                transactional);
    }

    /**
     * Returns a copy with the number of further attempts after an exception or the time limit. The default is 0. Later due times
     * wait for the retries.
     *
     * @throws IllegalArgumentException if the number is not from 0 to 1,000,000
     */
    public JobOptions withRetries(int value) {
        return new JobOptions(
                catchUp,
                catchUpOnChange,
                maxCatchUpAgeMillis,
                Ranges.check("retries", value, 0, MAX_ATTEMPTS),
                retryDelayMillis,
                repeats,
                timeLimitMillis,
                lease,
                transactional);
    }

    /**
     * Returns a copy with the delay before the first retry. The default is 10 seconds. The delay doubles with each retry, but
     * does not grow beyond an hour.
     *
     * @throws IllegalArgumentException if the delay is negative or longer than 100 years
     */
    public JobOptions withRetryDelay(Duration value) {
        long millis = JobSchedule.millis("retry delay", value, Duration.ZERO);
        return new JobOptions(
                catchUp,
                catchUpOnChange,
                maxCatchUpAgeMillis,
                retries,
                millis,
                repeats,
                timeLimitMillis,
                lease,
                transactional);
    }

    /**
     * Returns a copy with the number of further attempts after a crash or a lost lease. The default is 3, so that a run that crashes
     * its node does not crash all nodes for ever. An attempt that a shutdown interrupts does not count. With 0, neither is repeated.
     *
     * @throws IllegalArgumentException if the number is not from 0 to 1,000,000
     */
    public JobOptions withRepeats(int value) {
        return new JobOptions(
                catchUp,
                catchUpOnChange,
                maxCatchUpAgeMillis,
                retries,
                retryDelayMillis,
                Ranges.check("repeats", value, 0, MAX_ATTEMPTS),
                timeLimitMillis,
                lease,
                transactional);
    }

    /**
     * Returns a copy with a time limit for each attempt. The default is no limit. At the limit, the attempt becomes invalid and is
     * interrupted. If the task does not return within one more lease, other nodes continue without it.
     *
     * <p>Without a limit, the {@linkplain JobStatus#problem status} reports an attempt that outlasts the interval of its schedule
     * by five minutes, or that runs for an hour.
     *
     * @throws IllegalArgumentException if the limit is shorter than 1 ms or longer than 100 years
     */
    public JobOptions withTimeLimit(Duration value) {
        long millis = JobSchedule.millis("time limit", value, Duration.ofMillis(1));
        return new JobOptions(
                catchUp,
                catchUpOnChange,
                maxCatchUpAgeMillis,
                retries,
                retryDelayMillis,
                repeats,
                millis,
                lease,
                transactional);
    }

    /**
     * Returns a copy with the lease of an attempt, which determines how soon a crash is noticed. The default is 30 seconds. A live
     * node renews the lease, so a run may take longer.
     *
     * @throws IllegalArgumentException if the lease is shorter than 100 ms or longer than a year
     */
    public JobOptions withLease(Duration value) {
        Duration checked = LeaseKeeper.checkLease("lease", value);
        return new JobOptions(
                catchUp,
                catchUpOnChange,
                maxCatchUpAgeMillis,
                retries,
                retryDelayMillis,
                repeats,
                timeLimitMillis,
                checked,
                transactional);
    }

    /**
     * Returns a copy for a task that {@linkplain io.distsync.transaction.SyncTransaction#finish finishes} its runs in a transaction. If the number of shards changes within a
     * run, the job then waits until the former number returns, or until {@link SyncJobs#acceptRepeat}.
     * The wait also ends when the catch-up options skip that due time. A job with a fixed delay does not wait.
     */
    public JobOptions transactional() {
        return new JobOptions(
                catchUp,
                catchUpOnChange,
                maxCatchUpAgeMillis,
                retries,
                retryDelayMillis,
                repeats,
                timeLimitMillis,
                lease,
                true);
    }

    boolean isTransactional() {
        return transactional;
    }

    int catchUp() {
        return catchUp;
    }

    boolean catchUpOnChange() {
        return catchUpOnChange;
    }

    long maxCatchUpAgeMillis() {
        return maxCatchUpAgeMillis;
    }

    int retries() {
        return retries;
    }

    long retryDelayMillis() {
        return retryDelayMillis;
    }

    int repeats() {
        return repeats;
    }

    Optional<Duration> timeLimit() {
        return timeLimitMillis == 0 ? Optional.empty() : Optional.of(Duration.ofMillis(timeLimitMillis));
    }

    Duration lease() {
        return lease;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof JobOptions that && settings().equals(that.settings());
    }

    @Override
    public int hashCode() {
        return settings().hashCode();
    }

    @Override
    public String toString() {
        return "JobOptions[catchUp=" + catchUp + ", catchUpOnChange=" + catchUpOnChange + ", maxCatchUpAgeMillis="
                + maxCatchUpAgeMillis + ", retries=" + retries + ", retryDelayMillis=" + retryDelayMillis + ", repeats="
                + repeats + ", timeLimitMillis=" + timeLimitMillis + ", lease=" + lease + ", transactional="
                + transactional + "]";
    }

    private List<?> settings() {
        return Arrays.asList(
                transactional,
                catchUp,
                catchUpOnChange,
                maxCatchUpAgeMillis,
                retries,
                retryDelayMillis,
                repeats,
                timeLimitMillis,
                lease);
    }
}
