package io.distsync.benchmarks.postgres;

import io.distsync.benchmarks.state.AppState;
import io.distsync.benchmarks.state.SharedState;
import io.distsync.benchmarks.state.Store;

/**
 * A state in a row whose last value the node remembers. An update is one conditional {@code UPDATE} without a transaction, and reads
 * the row only after a conflict. The threads of a node wait for each other.
 */
final class RememberedRow implements SharedState {

    private final LockedRow row;
    private String lastSeen = new AppState().toJson();

    private RememberedRow(LockedRow row) {
        this.row = row;
    }

    static Store store(Database database) {
        return () -> {
            Pool pool = database.pool(LockedRow.TABLE);
            return topic -> new RememberedRow(LockedRow.open(pool, topic));
        };
    }

    @Override
    public synchronized void increment() {
        row.pool().run(connection -> lastSeen = row.incrementFrom(connection, lastSeen));
    }

    @Override
    public long fetch() {
        return row.fetch();
    }
}
