package io.distsync.boot.autoconfigure.job;

import io.distsync.boot.internal.ProcessName;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import io.distsync.job.JobRecord;
import io.distsync.job.JobStatus;
import io.distsync.job.SyncJobs;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.Environment;

/**
 * Warns if another application runs the jobs of this one, because both use the default namespace. A renamed application looks
 * the same, so this is no error. The check reads only the memory of this node, and also works on a node that never gets a run.
 */
final class ForeignRuns implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(ForeignRuns.class);

    static final Duration INTERVAL =
            Duration.ofSeconds(17); // A prime does not meet the same run of a short cycle each time.

    private final SyncJobs jobs;
    private final Environment environment;
    private final Scheduler scheduler;
    private final Map<String, JobRecord> seen = new HashMap<>();
    private final Map<String, Integer> counts = new HashMap<>();

    /** Starts the checks on the scheduler, which this object closes. */
    ForeignRuns(SyncJobs jobs, Environment environment, Scheduler scheduler) {
        this.jobs = jobs;
        this.environment = environment;
        this.scheduler = scheduler;
        scheduleCheck();
    }

    private void scheduleCheck() {
        var unused = scheduler.schedule(
                () -> {
                    scheduleCheck();
                    jobs.status().stream().filter(JobStatus::local).forEach(this::check);
                },
                INTERVAL);
    }

    private void check(JobStatus job) {
        JobRecord last = job.last();
        if (last != null
                && !ProcessName.isOfApplication(last.node(), environment)
                && !last.equals(seen.put(job.name(), last))
                && LogEvent.shouldLogOccurrence(counts.merge(job.name(), 1, Integer::sum))) {
            LogEvent.JOBS_SHARED
                    .on(log)
                    .log(
                            "Job '{}' was last run by '{}', which is another application with the same namespace. Give each"
                                    + " application its own sync.jobs.namespace. If the application was renamed, or shares"
                                    + " its jobs on purpose, set sync.jobs.namespace=default",
                            Text.printable(job.name()),
                            Text.printable(last.node()));
        }
    }

    @Override
    public void close() {
        scheduler.close();
    }
}
