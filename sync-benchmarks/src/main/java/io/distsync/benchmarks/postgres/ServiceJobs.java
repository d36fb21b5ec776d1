package io.distsync.benchmarks.postgres;

import io.distsync.benchmarks.runner.Checks;
import io.distsync.job.JobSchedule;
import io.distsync.job.SyncJobs;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The jobs of distsync with the default settings. */
final class ServiceJobs implements JobCluster {

    @Override
    public LongSupplier start(Database database, Timetable timetable, Consumer<Instant> task) {
        List<SyncJobs> nodes = Stream.generate(() -> startNode(database, timetable, task))
                .limit(NODES)
                .toList();
        return () -> nodes.stream().mapToLong(ServiceJobs::scheduled).min().orElseThrow();
    }

    private static SyncJobs startNode(Database database, Timetable timetable, Consumer<Instant> task) {
        SyncJobs jobs = database.fixture().own(SyncJobs.using(database.service()));
        IntStream.range(0, timetable.jobs())
                .forEach(job -> jobs.schedule(
                        Timetable.name(job),
                        JobSchedule.of("timetable", after -> timetable.next(job, after)),
                        run -> task.accept(run.due())));
        Checks.eventually("the node has stored or loaded all jobs", () -> scheduled(jobs) == timetable.jobs());
        return jobs;
    }

    private static long scheduled(SyncJobs jobs) {
        return jobs.status().stream()
                .filter(job -> job.nextDue() != null && job.problem() == null)
                .count();
    }
}
