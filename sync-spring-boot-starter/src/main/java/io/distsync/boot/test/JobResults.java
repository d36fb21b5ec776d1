package io.distsync.boot.test;

import io.distsync.internal.message.Text;
import io.distsync.job.JobMetrics;
import io.distsync.job.JobOutcome;
import io.distsync.job.JobRecord;
import io.distsync.job.JobRun;
import io.distsync.shard.Shard;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Collects the attempts of a test and their exceptions. Thread-safe. */
final class JobResults implements JobMetrics {

    private final List<JobRecord> records = new ArrayList<>();
    private final Map<Source, Throwable> exceptions = new HashMap<>();
    private final List<Throwable> failures = new ArrayList<>();

    private record Source(String job, @Nullable Integer shard) {}

    @Override
    public synchronized void taskFailed(JobRun run, Throwable failure) {
        exceptions.put(new Source(run.job(), run.shard().map(Shard::index).orElse(null)), failure);
    }

    @Override
    public synchronized void recorded(JobRecord record) {
        records.add(record);
        Throwable exception = exceptions.remove(new Source(record.job(), record.shard()));
        if (record.outcome() == JobOutcome.FAILED && exception != null) {
            failures.add(exception);
        } else if (record.outcome().isFailure()) {
            failures.add(new AssertionError(
                    "Job '" + Text.quote(record.job()) + "' has ended as " + record.outcome() + ": " + record.detail(),
                    exception));
        }
    }

    /** Returns the items since the last call of {@link #forgetRecords()}, in the order in which they ended. */
    synchronized List<JobRecord> records() {
        return List.copyOf(records);
    }

    synchronized void forgetRecords() {
        records.clear();
    }

    synchronized void forgetFailures() {
        failures.clear();
    }

    /** Throws the first failure that no call has thrown yet, even a checked one. Further failures become suppressed exceptions. */
    synchronized void throwFailures() {
        if (failures.isEmpty()) {
            return;
        }
        Throwable first = failures.get(0);
        failures.stream().distinct().skip(1).forEach(first::addSuppressed);
        failures.clear();
        JobResults.<RuntimeException>throwUnchecked(first);
    }

    @SuppressWarnings("unchecked") // The cast is erased, so a test sees the exception that the job has thrown.
    private static <T extends Throwable> void throwUnchecked(Throwable failure) throws T {
        throw (T) failure;
    }
}
