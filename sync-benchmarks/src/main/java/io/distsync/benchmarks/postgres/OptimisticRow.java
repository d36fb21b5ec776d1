package io.distsync.benchmarks.postgres;

import io.distsync.benchmarks.state.AppState;
import io.distsync.benchmarks.state.SharedState;
import io.distsync.benchmarks.state.Store;

/** A state in a row. An update takes two round trips without a transaction: a read, and a write if the row is unchanged. */
record OptimisticRow(LockedRow row) implements SharedState {

    static Store store(Database database) {
        return () -> {
            Pool pool = database.pool(LockedRow.TABLE);
            return topic -> new OptimisticRow(LockedRow.open(pool, topic));
        };
    }

    @Override
    public void increment() {
        row.pool().run(connection -> {
            int updated;
            do {
                String stored = Pool.query(connection, "SELECT value FROM states WHERE topic = ?", row.topic());
                String next = AppState.parse(stored).incremented().toJson();
                updated = Pool.execute(
                        connection,
                        "UPDATE states SET value = ? WHERE topic = ? AND value = ?",
                        next,
                        row.topic(),
                        stored);
            } while (updated == 0);
        });
    }

    @Override
    public long fetch() {
        return row.fetch();
    }
}
