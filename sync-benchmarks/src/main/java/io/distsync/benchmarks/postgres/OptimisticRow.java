package io.distsync.benchmarks.postgres;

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
        row.pool().run(connection -> row.incrementFrom(connection, row.read(connection)));
    }

    @Override
    public long fetch() {
        return row.fetch();
    }
}
