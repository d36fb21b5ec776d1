package io.distsync.benchmarks.postgres;

import io.distsync.benchmarks.lock.SharedLock;
import java.util.function.Function;

/** A lock that is held while its row exists. It has no lease or fencing token, and does not wait. */
record InsertedLock(Pool pool, String name) implements SharedLock {

    static Function<String, SharedLock> open(Database database) {
        Pool pool = database.pool("CREATE TABLE IF NOT EXISTS locks (name text PRIMARY KEY)");
        return name -> new InsertedLock(pool, name);
    }

    @Override
    public void runLocked(Runnable action) {
        pool.run(connection -> Pool.execute(connection, "INSERT INTO locks VALUES (?)", name));
        action.run();
        pool.query("DELETE FROM locks WHERE name = ? RETURNING name", name);
    }

    @Override
    public boolean isFree() {
        return pool.query("SELECT count(*) FROM locks WHERE name = ?", name).equals("0");
    }
}
