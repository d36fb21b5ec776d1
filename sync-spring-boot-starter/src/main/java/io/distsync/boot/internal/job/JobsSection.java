package io.distsync.boot.internal.job;

import io.distsync.boot.autoconfigure.StatusSection;
import io.distsync.boot.internal.job.JobDescriptors.Job;
import io.distsync.job.JobStatus;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports the jobs. A node is degraded only if it cannot run a job, for example because its clock is wrong. Overdue and failing
 * jobs appear only in the details: all nodes report them at once, so a readiness probe would remove the whole application.
 */
public record JobsSection(Supplier<List<JobStatus>> status) implements StatusSection {

    private static final int MAX_NAMES = 20;
    private static final Duration OVERDUE_AFTER = Duration.ofMinutes(5);

    @Override
    public String name() {
        return "jobs";
    }

    @Override
    public @Nullable List<Job> describe(int limit) {
        List<JobStatus> jobs = status.get();
        return jobs.isEmpty() ? null : jobs.stream().limit(limit).map(Job::of).toList();
    }

    @Override
    public @Nullable Report health() {
        List<JobStatus> jobs = status.get();
        if (jobs.isEmpty()) {
            return null;
        }
        Map<String, @Nullable String> problems = new LinkedHashMap<>();
        jobs.stream()
                .filter(job -> job.problem() != null)
                .limit(MAX_NAMES)
                .forEach(job -> problems.put(job.name(), job.problem()));
        return new Report(
                problems.isEmpty() ? Level.UP : Level.DEGRADED,
                Map.of(
                        "count", jobs.size(),
                        "problems", problems,
                        "overdue", names(jobs, job -> job.overdue().compareTo(OVERDUE_AFTER) > 0),
                        "failing", names(jobs, job -> job.failures() > 0),
                        "paused", names(jobs, job -> job.state() == JobStatus.State.PAUSED),
                        "orphaned", names(jobs, job -> job.state() == JobStatus.State.ORPHANED)));
    }

    private static List<String> names(List<JobStatus> jobs, Predicate<JobStatus> filter) {
        return jobs.stream()
                .filter(filter)
                .limit(MAX_NAMES)
                .map(JobStatus::name)
                .toList();
    }
}
