package io.distsync.benchmarks.postgres;

import io.distsync.benchmarks.state.AppState;
import io.distsync.benchmarks.state.SharedState;
import io.distsync.benchmarks.state.Store;
import java.sql.Connection;
import java.sql.SQLException;

/** A state in a row. An update runs {@code SELECT FOR UPDATE}, {@code UPDATE} and {@code COMMIT}. */
record LockedRow(Pool pool, String topic) implements SharedState {

    static final String TABLE = "CREATE TABLE IF NOT EXISTS states (topic text PRIMARY KEY, value text NOT NULL)";

    private static final String READ = "SELECT value FROM states WHERE topic = ?";
    private static final String REPLACE = "UPDATE states SET value = ? WHERE topic = ? AND value = ?";

    static Store store(Database database) {
        return () -> {
            Pool pool = database.pool(TABLE);
            return topic -> open(pool, topic);
        };
    }

    /** Inserts the initial state, unless another node has done so. */
    static LockedRow open(Pool pool, String topic) {
        pool.run(connection -> Pool.execute(
                connection, "INSERT INTO states VALUES (?, ?) ON CONFLICT DO NOTHING", topic, new AppState().toJson()));
        return new LockedRow(pool, topic);
    }

    @Override
    public void increment() {
        pool.inTransaction(this::incrementIn);
    }

    /** Increments the counter in the connection's transaction. */
    void incrementIn(Connection connection) throws SQLException {
        String stored = Pool.query(connection, "SELECT value FROM states WHERE topic = ? FOR UPDATE", topic);
        String next = AppState.parse(stored).incremented().toJson();
        Pool.execute(connection, "UPDATE states SET value = ? WHERE topic = ?", next, topic);
    }

    /** Increments the counter without a lock, and returns the new state. Reads the row whenever it differs from the expected state. */
    String incrementFrom(Connection connection, String expected) throws SQLException {
        for (String stored = expected; ; stored = read(connection)) {
            String next = AppState.parse(stored).incremented().toJson();
            if (Pool.execute(connection, REPLACE, next, topic, stored) == 1) {
                return next;
            }
        }
    }

    String read(Connection connection) throws SQLException {
        return Pool.query(connection, READ, topic);
    }

    @Override
    public long fetch() {
        return AppState.parse(pool.query(READ, topic)).counter();
    }
}
