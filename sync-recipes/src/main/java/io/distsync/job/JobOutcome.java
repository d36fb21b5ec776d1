package io.distsync.job;

/** The way in which an attempt has ended, or the reason why a due time had no attempt. */
public enum JobOutcome {

    /** The task has returned, or its transaction has committed. */
    SUCCEEDED,

    /** The task has returned after calling {@link JobRun#skip}. */
    SKIPPED,

    /** The task has thrown. {@link JobOptions#withRetries} decides whether another attempt follows. */
    FAILED,

    /** The task has exceeded its time limit. {@link JobOptions#withRetries} decides whether another attempt follows. */
    TIMED_OUT,

    /**
     * The node has crashed or lost its lease. {@link JobOptions#withRepeats} decides whether another attempt follows.
     */
    LOST,

    /**
     * A shutdown or the hand-over of a shard has ended the attempt. Another attempt follows, unless {@link
     * JobOptions#withRepeats} is 0.
     */
    INTERRUPTED,

    /** One or more due times did not run, because they exceed {@link JobOptions#withCatchUp} or its maximum age. */
    MISSED;

    /** Returns whether the outcome always counts towards {@link JobStatus#failures()}. */
    public boolean isFailure() {
        return this == FAILED || this == TIMED_OUT || this == LOST;
    }
}
