package io.distsync.job;

import io.distsync.lease.Fence;
import io.distsync.lease.FencedHolder;
import io.distsync.lease.FencingToken;
import io.distsync.shard.Shard;
import java.time.Instant;
import java.util.Optional;

/**
 * One attempt to run a job for a due time. Thread-safe; no method blocks or accesses the store. Applications implement this
 * interface only in tests, so it may gain methods.
 */
public interface JobRun extends FencedHolder {

    /** Returns the name of the job. */
    String job();

    /**
     * Returns the scheduled instant, or the time of the request for a {@linkplain #isManual manual} run. All attempts of a run
     * have the same due time. Derive the period to process from it, because a run that is made up starts late.
     */
    Instant due();

    /** Returns the number of this attempt, from 1. An earlier attempt may have done any part of the work. */
    int attempt();

    /** Returns whether {@link SyncJobs#trigger} has requested this run. */
    boolean isManual();

    /** Returns the shard, if the job runs {@linkplain SyncJobs#scheduleForEachShard for each shard}. */
    Optional<Shard> shard();

    /** Returns a token that is larger than that of every earlier attempt of any job. Protected resources should check it. */
    @Override
    FencingToken token();

    /**
     * Returns the token under a name that belongs to this job. The run of a shard has a name of its own and includes the
     * {@linkplain Shard#fence() shard's fence}, so runs of different shards do not reject each other.
     */
    @Override
    Fence fence();

    /**
     * Returns whether this attempt may still work. The result turns permanently false before another attempt can start: when the
     * lease or the shard is lost, when the time limit elapses, and when a shutdown stops waiting. An attempt that returns after
     * that point has not succeeded, unless its transaction had {@linkplain io.distsync.transaction.SyncTransaction#finish
     * finished} it.
     */
    @Override
    boolean isValid();

    /**
     * Records the run as {@link JobOutcome#SKIPPED} if the task returns normally. The due time does not run again.
     *
     * @param reason a text for the history, such as "an old node holds the lock"
     */
    void skip(String reason);
}
