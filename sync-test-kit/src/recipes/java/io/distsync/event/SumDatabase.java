package io.distsync.event;

import io.distsync.event.Accounts.Event;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.UUID;
import java.util.function.ToLongFunction;
import org.h2.jdbcx.JdbcDataSource;

/** An embedded database with one row per applied event, so an event that is applied twice changes the sum. */
final class SumDatabase implements AutoCloseable {

    private final JdbcDataSource source = new JdbcDataSource();
    private boolean created;

    /** Runs at the start of each deletion of replaced generations. */
    volatile Runnable beforeDeletion = () -> {};

    SumDatabase() {
        source.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=30000");
    }

    SqlReadModel<Event> readModel(ToLongFunction<Event> value) {
        if (!created) {
            created = true;
            execute(SqlReadModel.SCHEMA + "; CREATE TABLE booking (generation BIGINT, amount BIGINT)");
        }
        return SqlReadModel.of(source, "it's a sum", new SqlReadModel.Handler<>() {
            @Override
            public void apply(Connection connection, long generation, RecordedEvent<Event> event) throws SQLException {
                execute(
                        connection,
                        "INSERT INTO booking VALUES (" + generation + ", " + value.applyAsLong(event.data()) + ")");
            }

            @Override
            public void deleteBefore(Connection connection, long generation) throws SQLException {
                beforeDeletion.run();
                execute(connection, "DELETE FROM booking WHERE generation < " + generation);
            }
        });
    }

    long sum() {
        return execute("SELECT SUM(amount) FROM booking b JOIN sync_read_model m ON b.generation = m.generation");
    }

    /** Returns the first value of a query, or 0 for another statement. */
    long execute(String sql) {
        try (Connection connection = source.getConnection()) {
            return execute(connection, sql);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static long execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return statement.execute(sql) && statement.getResultSet().next()
                    ? statement.getResultSet().getLong(1)
                    : 0;
        }
    }

    @Override
    public void close() {
        if (created) {
            execute("SHUTDOWN");
        }
    }
}
