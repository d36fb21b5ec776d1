package io.distsync.boot.autoconfigure.observation;

import io.distsync.job.JobRun;
import io.micrometer.observation.Observation;
import org.jspecify.annotations.Nullable;

/** The observation context of one attempt of a job. */
public final class JobContext extends Observation.Context {

    private final JobRun run;
    private volatile @Nullable String outcome;

    JobContext(JobRun run) {
        this.run = run;
    }

    /** Returns the attempt. */
    public JobRun run() {
        return run;
    }

    /**
     * Returns how the task has ended, or {@code null} while it runs: {@code succeeded}, {@code skipped}, {@code failed}, or {@code
     * aborted} after a lost lease, the time limit or a shutdown. The history of the job shows what the store has recorded.
     */
    public @Nullable String outcome() {
        return outcome;
    }

    void end(String value) {
        outcome = value;
    }
}
