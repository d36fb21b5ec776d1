package io.distsync.benchmarks.postgres;

import io.distsync.benchmarks.lock.SharedLock;
import io.distsync.benchmarks.runner.Checks;

/** An advisory lock of a pooled session. It writes nothing, has no fencing token, and ends with its session. */
record AdvisoryLock(Pool pool) implements SharedLock {

    static SharedLock open(Database database) {
        return new AdvisoryLock(database.pool());
    }

    @Override
    public void runLocked(Runnable action) {
        pool.run(connection -> {
            Pool.execute(connection, "SELECT pg_advisory_lock(1)");
            action.run();
            Checks.require(
                    "the lock is held until its release",
                    Pool.query(connection, "SELECT pg_advisory_unlock(1)").equals("t"));
        });
    }

    @Override
    public boolean isFree() {
        return pool.query("SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND classid = 0 AND objid = 1")
                .equals("0");
    }
}
