package io.distsync.boot.internal.job;

import io.distsync.job.JobMetrics;
import io.distsync.job.JobRecord;
import io.distsync.job.JobRun;
import java.util.List;

/** Passes each event to all {@link JobMetrics} beans, so a bean of the application does not replace the meters. */
public record CompositeJobMetrics(List<JobMetrics> receivers) implements JobMetrics {

    @Override
    public void recorded(JobRecord record) {
        receivers.forEach(receiver -> receiver.recorded(record));
    }

    @Override
    public void taskFailed(JobRun run, Throwable failure) {
        receivers.forEach(receiver -> receiver.taskFailed(run, failure));
    }
}
