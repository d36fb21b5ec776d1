package io.distsync.job;

import io.distsync.lease.FencingToken;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a job in the whole cluster, as one node sees it. For a job with shards, the values cover all shards.
 *
 * @param schedule the description of this node's schedule, or else of the stored one
 * @param local whether this node has scheduled the job
 * @param shards the number of shards, or 0 if the job has none or no shard has run yet
 * @param nextDue the earliest due time or retry that has not started, or {@code null} if there is none yet
 * @param overdue the time since {@code nextDue}, or zero if that is in the future or the job is paused
 * @param failures the number of consecutive attempts that have {@linkplain JobOutcome#isFailure failed}, on the worst shard
 * @param last the latest item of the history
 * @param problem the reason why this node cannot run the job, such as a wrong clock or a task that hangs, or {@code null}
 */
public record JobStatus(
        String name,
        String schedule,
        State state,
        boolean local,
        int shards,
        List<Running> running,
        @Nullable Instant nextDue,
        Duration overdue,
        int failures,
        @Nullable JobRecord last,
        @Nullable String problem) {

    public JobStatus {
        running = List.copyOf(running);
    }

    /** The summary of a job's state. */
    public enum State {
        WAITING,
        /** An attempt holds its lease, or the task of an ended attempt has not returned on this node. */
        RUNNING,

        /** No scheduled run starts. An attempt that started before the pause, or a manual one, can be running. */
        PAUSED,

        /** This node does not know the job, and no other node has started it for five minutes after its due time. */
        ORPHANED
    }

    /**
     * An attempt that holds its lease.
     *
     * @param shard the index of the shard, or {@code null} if the job has no shards
     * @param elapsed the time since the start, by the clock of the store if the store has one
     */
    public record Running(
            @Nullable Integer shard,
            Instant due,
            int attempt,
            String node,
            Instant started,
            Duration elapsed,
            FencingToken token) {}
}
