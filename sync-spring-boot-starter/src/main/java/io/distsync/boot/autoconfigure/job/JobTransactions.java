package io.distsync.boot.autoconfigure.job;

import io.distsync.job.JobRun;

/**
 * Finishes runs in the transactions of {@link io.distsync.boot.SyncJob} methods. A mode whose store can join transactions
 * declares this bean; applications neither implement nor call it.
 *
 * <p>The job's thread calls {@link #finishBeforeCommit} or {@link #rollBack} when the body of the job's method has ended, inside all of its advice. The current
 * transaction is therefore that of the method. Both methods do nothing if there is none, or if the store cannot join it.
 */
public interface JobTransactions {

    /** Returns whether the store of this application can join a transaction. */
    boolean canJoin();

    /** Makes {@link io.distsync.transaction.SyncTransaction#finish} the last step before the current transaction commits. */
    void finishBeforeCommit(JobRun run);

    /** Keeps the current transaction from committing without the finish, because the body has thrown an exception. */
    void rollBack();
}
