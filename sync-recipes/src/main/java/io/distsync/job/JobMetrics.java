package io.distsync.job;

/** Receives events of jobs for metrics. {@link JobStatus} provides the values that can be polled. */
@FunctionalInterface
public interface JobMetrics {

    /** Ignores all events. */
    JobMetrics NONE = record -> {};

    /**
     * Receives each item that this node has added to a history. This includes the lost attempts of other nodes that it has
     * noticed. The method must be fast, and must neither block nor call {@link SyncJobs}.
     */
    void recorded(JobRecord record);

    /** Receives the exception of a task on the task's thread, before the attempt is {@linkplain #recorded recorded}. */
    default void taskFailed(JobRun run, Throwable failure) {}
}
