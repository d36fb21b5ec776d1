package io.distsync.backend.faults;

import static java.util.Objects.requireNonNull;

import io.distsync.backend.Change;
import io.distsync.job.JobOutcome;
import io.distsync.lease.FencingToken;
import org.jspecify.annotations.Nullable;

/**
 * A write in the store's log of the jobs, with the parts of the stored format that {@link JobChecker} needs.
 *
 * @param version the position in the log. For a claim, it is also the token of the attempt
 */
record JobLogEntry(FencingToken version, String job, Value value) {

    record Value(
            @Nullable Definition definition,
            @Nullable State state,
            @Nullable Ending record) {}

    /** The test uses the period in milliseconds as the description of a schedule. */
    record Definition(String schedule, long since) {}

    record State(@Nullable Run run, String schedule) {}

    /** A run is claimed if it has a node. */
    record Run(long due, int attempt, @Nullable String node) {}

    record Ending(long due, int attempt, String node, JobOutcome outcome, boolean finished) {}

    static JobLogEntry of(Change change) {
        return new JobLogEntry(
                FencingToken.of(change.version()),
                change.key().split("/", -1)[1],
                JobNodeProcess.JSON.readValue(requireNonNull(change.payload()).bytes(), Value.class));
    }
}
