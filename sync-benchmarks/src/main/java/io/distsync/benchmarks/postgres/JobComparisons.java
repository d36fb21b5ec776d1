package io.distsync.benchmarks.postgres;

import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Comparison;
import io.distsync.benchmarks.runner.Contender;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.benchmarks.runner.Metric;
import io.distsync.benchmarks.runner.Trial;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

/**
 * The comparisons of scheduled jobs on three nodes. A scheduler cannot stop between its turns, so all contenders run all
 * the time, each on its own database. A turn only waits and then collects the samples.
 */
final class JobComparisons {

    /** The spacing is no multiple of a polling interval, so the due times meet a poll at all of its phases. */
    private static final long SPACING_MILLIS = 207;

    /** Each job is then due about every 20 seconds, which even the slowest polling can serve. */
    private static final int BUSY_JOBS = 100;

    private static final int IDLE_JOBS = 1_000;

    private JobComparisons() {}

    static List<Comparison> all() {
        return List.of(
                new Comparison(
                        "postgres-job-start",
                        "Due time to the start of the task, 3 nodes",
                        Metric.DELAYS,
                        List.of(
                                new Contender("distsync", fixture -> starts(fixture, new ServiceJobs(), 0)),
                                new Contender("ShedLock", fixture -> starts(fixture, new ShedLockJobs(), 1)),
                                new Contender(
                                        "db-scheduler at 50 ms", fixture -> starts(fixture, DbSchedulerJobs.TUNED, 2)),
                                new Contender("db-scheduler", fixture -> starts(fixture, DbSchedulerJobs.DEFAULT, 3)))),
                new Comparison(
                        "postgres-idle-jobs",
                        "Statements of 3 nodes with 1,000 idle jobs",
                        Metric.TRAFFIC,
                        List.of(
                                idle("distsync", new ServiceJobs(), IDLE_JOBS),
                                idle("distsync without jobs", new ServiceJobs(), 0),
                                idle("ShedLock", new ShedLockJobs(), IDLE_JOBS),
                                idle("db-scheduler at 50 ms", DbSchedulerJobs.TUNED, IDLE_JOBS),
                                idle("db-scheduler", DbSchedulerJobs.DEFAULT, IDLE_JOBS))));
    }

    /** Each contender is due in its own quarter of the spacing, so that no two of them compete for the processors. */
    private static Trial starts(Fixture fixture, JobCluster cluster, int quarter) {
        long first = System.currentTimeMillis() / SPACING_MILLIS * SPACING_MILLIS + quarter * SPACING_MILLIS / 4;
        Timetable timetable = new Timetable(BUSY_JOBS, Instant.ofEpochMilli(first), Duration.ofMillis(SPACING_MILLIS));
        JobStarts starts = new JobStarts();
        cluster.start(Database.create(fixture, Duration.ZERO), timetable, starts);
        Instant started = Instant.now();
        return Trial.ofSamples(starts::hasDelays, starts::takeDelays, () -> {
            Instant ended = Instant.now();
            Checks.eventually("every due time has run", () -> starts.haveRunOnce(timetable.between(started, ended)));
        });
    }

    private static Contender idle(String name, JobCluster cluster, int jobs) {
        return new Contender(name, fixture -> traffic(fixture, cluster, jobs));
    }

    private static Trial traffic(Fixture fixture, JobCluster cluster, int jobs) {
        Instant tomorrow = Instant.now().truncatedTo(ChronoUnit.SECONDS).plus(Duration.ofDays(1));
        CountingDataSource statements =
                new CountingDataSource(Database.create(fixture, Duration.ZERO).connections());
        JobStarts starts = new JobStarts();
        LongSupplier scheduled = cluster.start(
                new Database(fixture, statements), new Timetable(jobs, tomorrow, Duration.ofMinutes(1)), starts);
        AtomicLong nextSecond = new AtomicLong(statements.second() + 1);
        return Trial.ofSamples(
                () -> statements.second() > nextSecond.get(),
                () -> {
                    long end = statements.second();
                    return LongStream.range(nextSecond.getAndSet(end), end)
                            .mapToObj(second -> (double) statements.count(second))
                            .toList();
                },
                () -> {
                    Checks.require("the set-up was counted", statements.hasCounted());
                    Checks.requireEqual("the number of scheduled jobs", scheduled.getAsLong(), jobs);
                    Checks.requireEqual("the number of runs", starts.runs(), 0);
                });
    }
}
