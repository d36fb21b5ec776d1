package io.distsync.boot;

import io.distsync.job.JobOptions;
import io.distsync.job.JobRun;
import io.distsync.job.SyncJobs;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.concurrent.TimeUnit;

/**
 * Runs a bean method on a schedule, once in the cluster. The store remembers the runs, so another node repeats a run after a
 * crash, and a missed run is made up. {@link SyncJobs} states the guarantees. The annotation replaces {@code @Scheduled}, and
 * needs no {@code @EnableScheduling}.
 *
 * <pre>{@code
 * @SyncJob(name = "invoices", cron = "0 30 2 * * *", zone = "Europe/Berlin")
 * void sendInvoices(JobRun run) { invoices.sendUpTo(run.due()); }
 * }</pre>
 *
 * <p><b>The method</b> has no parameter or one {@link JobRun}. If it returns a future or a reactive type, or is a suspending
 * function, the attempt ends with that result. Other results are ignored. The method cannot be {@code @Async}. Each attempt looks
 * up the bean, and calls it with its advice. A call from application code is an ordinary call, and can overlap with a run.
 * An interrupt cancels a subscription or a coroutine. A future is never cancelled, and counts as running until it completes.
 *
 * <p>Each of several annotations on a method declares a job with its own name. These jobs do not exclude each other.
 * If the declared type of a lazy bean does not have the method, the job is scheduled only when the bean is created.
 * Declare such a bean with its own class.
 *
 * <p><b>Shards.</b> With {@link EachShard}, each shard has its own due times, history and transaction. If the number of
 * shards changes while only some have finished a due time, all new shards run it.
 *
 * <p><b>Transactions.</b> If the method has a read-write transaction on the store's database in PostgreSQL mode, that transaction
 * also finishes the run. Its rows then commit at most once for each due time, and every exception rolls it back, even a checked
 * one. In every mode, an attempt fails if the method's transaction rolls back. The transaction of a method with an asynchronous
 * result ends before the work, so it does not finish the run. Neither does the transaction of an opaque proxy.
 * Finishing a run needs the privileges for the tables of distsync, so a method that executes {@code SET LOCAL ROLE}
 * must reset the role before it returns.
 *
 * <p><b>Migration.</b> The method can keep {@link SyncLocked} or ShedLock's {@code @SchedulerLock} while older nodes still call
 * it through {@code @Scheduled}. A scheduled run is skipped if such a node holds the lock. Manual runs, further attempts and the
 * runs of shards wait for the lock.
 *
 * <p>Exactly one of the cron expression, the fixed rate and the fixed delay must be set. The value {@code "-"} disables the job
 * on this node. All texts may contain placeholders ({@code ${…}}) and expressions ({@code #{…}}). A duration has a format such as
 * {@code 30s} or {@code PT30S}, or is a number in the {@link #timeUnit()}. An invalid attribute makes startup fail.
 * All texts except the name and the scheduler follow live configuration. A disabled job catches up when it is enabled
 * again, unless live configuration enables it with another schedule than it had before.
 */
@Documented
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Repeatable(SyncJob.List.class)
public @interface SyncJob {

    /** The cron expression, rate or delay of a job that runs only after {@link SyncJobs#trigger}. */
    String MANUAL = "manual";

    /** The unique name under which the store remembers the job. A job with another name is a new job. */
    String name();

    /**
     * A {@linkplain org.springframework.scheduling.support.CronExpression cron expression} with six fields, or a macro such as
     * {@code @daily}.
     *
     * <p>A time of day that daylight saving time skips is due at the change of the clocks. A time that occurs twice is due the
     * first time. An expression for every hour, or with a step in its minutes, also runs during the repeated hour.
     */
    String cron() default "";

    /**
     * The time zone of the cron expression. Defaults to {@code sync.jobs.zone}, and then to the zone of the JVM.
     *
     * <p>Nodes with different zones would each run a nightly job. Outside local mode, startup therefore fails if the due times
     * depend on the zone of the JVM and that zone is not UTC.
     */
    String zone() default "";

    /** The time between two due times. */
    long fixedRate() default -1;

    /** The {@link #fixedRate()} as a text. */
    String fixedRateString() default "";

    /** The time from the end of a run on any node to the next due time. */
    long fixedDelay() default -1;

    /** The {@link #fixedDelay()} as a text. */
    String fixedDelayString() default "";

    /** The time before the first run in the life of a job with a fixed rate or delay. It does not apply after a restart. */
    long initialDelay() default -1;

    /** The {@link #initialDelay()} as a text. */
    String initialDelayString() default "";

    /** The unit of all durations that are plain numbers. */
    TimeUnit timeUnit() default TimeUnit.MILLISECONDS;

    /** The number of missed due times that are made up: from 0 to 1,000, or {@link JobOptions#ALL}. */
    int catchUp() default 1;

    /**
     * The age beyond which a missed due time is not made up. By default, there is no limit.
     *
     * @see JobOptions#withMaxCatchUpAge
     */
    String maxCatchUpAge() default "";

    /** The number of further attempts after an exception or the time limit. */
    int retries() default 0;

    /** The delay before the first retry, which doubles with each retry up to an hour. The default is 10 seconds. */
    String retryDelay() default "";

    /** The number of further attempts after a crash or a lost lease. */
    int repeats() default 3;

    /** The time after which an attempt is interrupted and counts as failed. By default, there is no limit. */
    String timeLimit() default "";

    /** The time after which other nodes notice the crash of an attempt. Defaults to {@code sync.jobs.lease}. */
    String lease() default "";

    /**
     * The qualifier or bean name of the scheduler whose {@code TaskDecorator} and {@code ErrorHandler} apply. Defaults to the
     * scheduler that {@code @Scheduled} would use, and a {@code SchedulingConfigurer} overrides both.
     * The size of its pool does not limit the jobs.
     */
    String scheduler() default "";

    /** The container of repeated {@link SyncJob} annotations. */
    @Documented
    @Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
    @Retention(RetentionPolicy.RUNTIME)
    @interface List {

        /** The jobs of the method. */
        SyncJob[] value();
    }
}
