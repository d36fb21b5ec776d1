package io.distsync.benchmarks.postgres;

import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.state.AppState;
import io.distsync.benchmarks.state.SharedState;
import io.distsync.benchmarks.state.Store;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.LongConsumer;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;

/**
 * A state in a row with a single writer. One statement overwrites the row and sends the new value with {@code NOTIFY},
 * so a listener reads nothing. A listener misses the changes that happen while it is disconnected.
 */
final class NotifyingRow implements SharedState {

    private static final String UPDATE = """
            WITH updated AS (UPDATE states SET value = ? WHERE topic = ? RETURNING topic, value)
            SELECT pg_notify(topic, value) FROM updated""";

    private final Database database;
    private final LockedRow row;
    private AppState state = new AppState();

    private NotifyingRow(Database database, LockedRow row) {
        this.database = database;
        this.row = row;
    }

    static Store store(Database database) {
        return () -> {
            Pool pool = database.pool(LockedRow.TABLE);
            return topic -> new NotifyingRow(database, LockedRow.open(pool, topic));
        };
    }

    @Override
    public void increment() {
        state = state.incremented();
        row.pool().run(connection -> Pool.execute(connection, UPDATE, state.toJson(), row.topic()));
    }

    @Override
    public long fetch() {
        return row.fetch();
    }

    @Override
    public void listen(List<LongConsumer> listeners) {
        Connection connection = Checks.unchecked(database.connections()::getConnection);
        database.fixture().onClose(() -> connection.abort(Runnable::run));
        PGConnection driver = Checks.unchecked(() -> {
            PGConnection unwrapped = connection.unwrap(PGConnection.class);
            Pool.execute(connection, "LISTEN " + unwrapped.escapeIdentifier(row.topic()));
            return unwrapped;
        });
        new Thread(() -> receive(driver, listeners), "notifications").start();
    }

    private static void receive(PGConnection connection, List<LongConsumer> listeners) {
        try {
            while (true) {
                for (PGNotification notification : connection.getNotifications(0)) {
                    SharedState.deliver(AppState.parse(notification.getParameter()), listeners);
                }
            }
        } catch (SQLException e) {
            // The fixture has closed the connection. After an earlier failure, the writer reports the missing change.
        }
    }
}
