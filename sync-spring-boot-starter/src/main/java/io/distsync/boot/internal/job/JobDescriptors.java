package io.distsync.boot.internal.job;

import io.distsync.job.JobOutcome;
import io.distsync.job.JobRecord;
import io.distsync.job.JobStatus;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON forms of jobs in the endpoint {@code sync}. */
public final class JobDescriptors {

    private JobDescriptors() {}

    public record Job(
            String name,
            String schedule,
            JobStatus.State state,
            boolean local,
            int shards,
            List<Attempt> running,
            @Nullable Instant nextDue,
            long overdueMillis,
            int failures,
            @Nullable HistoryItem last,
            @Nullable String problem) {

        static Job of(JobStatus job) {
            JobRecord last = job.last();
            return new Job(
                    job.name(),
                    job.schedule(),
                    job.state(),
                    job.local(),
                    job.shards(),
                    job.running().stream().map(Attempt::of).toList(),
                    job.nextDue(),
                    job.overdue().toMillis(),
                    job.failures(),
                    last == null ? null : HistoryItem.of(last),
                    job.problem());
        }
    }

    record Attempt(
            @Nullable Integer shard,
            Instant due,
            int attempt,
            String node,
            Instant started,
            long elapsedMillis,
            String token) {

        static Attempt of(JobStatus.Running run) {
            return new Attempt(
                    run.shard(),
                    run.due(),
                    run.attempt(),
                    run.node(),
                    run.started(),
                    run.elapsed().toMillis(),
                    run.token().toString());
        }
    }

    record HistoryItem(
            @Nullable Integer shard,
            Instant due,
            boolean manual,
            int attempt,
            String node,
            Instant started,
            Instant ended,
            JobOutcome outcome,
            boolean finished,
            String detail) {

        static HistoryItem of(JobRecord record) {
            return new HistoryItem(
                    record.shard(),
                    record.due(),
                    record.manual(),
                    record.attempt(),
                    record.node(),
                    record.started(),
                    record.ended(),
                    record.outcome(),
                    record.finished(),
                    record.maskedDetail());
        }
    }
}
