package io.distsync.boot.autoconfigure.job;

import io.distsync.job.JobOutcome;
import io.distsync.job.JobRecord;
import io.distsync.job.JobStatus;
import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.actuate.endpoint.SanitizableData;

/** The JSON forms of jobs in the endpoints {@code sync} and {@code syncjobs}. */
final class JobDescriptors {

    /** Matches the class name at the start of {@link Throwable#toString()}. */
    private static final Pattern EXCEPTION_TYPE = Pattern.compile("(?:[a-z_]\\w*\\.)+[A-Z][\\w$]*(?=: |\\z)");

    private JobDescriptors() {}

    record JobList(List<Job> jobs) implements OperationResponseBody {}

    record JobWithHistory(Job job, List<HistoryItem> history) implements OperationResponseBody {}

    /** @param due the due time of a requested run */
    record Applied(String outcome, @Nullable Instant due) implements OperationResponseBody {}

    record Failure(String outcome, List<String> problems) implements OperationResponseBody {}

    record Job(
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

        static Job of(JobStatus job, boolean showValues) {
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
                    last == null ? null : HistoryItem.of(last, showValues),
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

        static HistoryItem of(JobRecord record, boolean showValues) {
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
                    showValues || record.detail().isEmpty() ? record.detail() : maskedDetail(record));
        }

        /** Hides all text that the application may have written, because it can contain data. */
        private static String maskedDetail(JobRecord record) {
            return switch (record.outcome()) {
                case MISSED, LOST, TIMED_OUT -> record.detail();
                case SUCCEEDED, SKIPPED -> SanitizableData.SANITIZED_VALUE;
                case FAILED, INTERRUPTED -> {
                    Matcher type = EXCEPTION_TYPE.matcher(record.detail());
                    yield type.lookingAt() ? type.group() : SanitizableData.SANITIZED_VALUE;
                }
            };
        }
    }
}
