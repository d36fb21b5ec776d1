package io.distsync.benchmarks.postgres;

import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;

/**
 * The due times of several jobs. The jobs are due in turn, and then start again with the first one.
 *
 * @param jobs the number of jobs
 * @param first the first due time of the first job
 * @param spacing the time from the due time of one job to that of the next job
 */
record Timetable(int jobs, Instant first, Duration spacing) {

    static String name(int job) {
        return "job-" + job;
    }

    /** Returns the time between two due times of one job. */
    Duration period() {
        return spacing.multipliedBy(jobs);
    }

    /** Returns the job's first due time after an instant. */
    Instant next(int job, Instant after) {
        Instant start = first.plus(spacing.multipliedBy(job));
        return after.isBefore(start)
                ? start
                : start.plus(
                        period().multipliedBy(Duration.between(start, after).dividedBy(period()) + 1));
    }

    /** Returns the due times of all jobs between two instants. */
    Stream<Instant> between(Instant from, Instant to) {
        return Stream.iterate(first, to::isAfter, due -> due.plus(spacing)).filter(from::isBefore);
    }
}
