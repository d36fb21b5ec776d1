package io.distsync.backend.jdbc.internal.dialect;

import io.distsync.backend.Payload;
import io.distsync.backend.jdbc.internal.JdbcSettings;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/** The part of a {@link Dialect} that serves the {@code Outbox}. */
public interface EvictionTable {

    /** The messages of one transaction for one {@linkplain JdbcSettings#stored stored topic}. */
    record Row(long id, String topic, List<Payload> messages) {}

    /** Returns whether the connection finds the table and may insert into it. A refusal does not abort its transaction. */
    boolean isWritable(Connection connection) throws SQLException;

    /** Inserts a row in the transaction of the application, unless that transaction is read-only. */
    void insert(Connection connection, Row row, Duration dueAfter) throws SQLException;

    /** Returns due rows of every prefix, and makes them due again later. */
    List<Row> claim(Connection connection, int limit, Duration dueAfter) throws SQLException;

    void delete(Connection connection, List<Long> ids) throws SQLException;

    /** Returns whether a statement has failed because an earlier one had aborted the transaction. */
    boolean wasAborted(SQLException error);
}
