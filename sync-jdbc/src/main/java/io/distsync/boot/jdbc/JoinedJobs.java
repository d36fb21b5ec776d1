package io.distsync.boot.jdbc;

import io.distsync.boot.autoconfigure.job.JobTransactions;
import io.distsync.job.JobRun;

/** Finishes the run of a job in the transaction of its method. */
record JoinedJobs(JoinedStore store) implements JobTransactions {

    @Override
    public boolean canJoin() {
        return store.factory() != null;
    }

    @Override
    public void finishBeforeCommit(JobRun run) {
        Participation.Factory factory = store.factory();
        if (factory != null) {
            ObservedTransaction.find().ifPresent(current -> current.endWith(factory, joined -> joined.finish(run)));
        }
    }

    @Override
    public void rollBack() {
        Participation.Factory factory = store.factory();
        if (factory != null) {
            ObservedTransaction.find().ifPresent(current -> current.rollBackIfJoinable(factory));
        }
    }
}
