package io.distsync.backend.jdbc.internal.postgres;

import io.distsync.backend.Payload;
import io.distsync.backend.jdbc.internal.JdbcSettings;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Calls the functions for the table {@code sync_eviction}, which serves the {@code Outbox}. */
public record PostgresEvictions(PostgresDialect dialect, String schema) {

    /** The messages of one transaction for one {@linkplain JdbcSettings#stored stored topic}. */
    public record Row(long id, String topic, List<Payload> messages) {}

    private static final String IS_WRITABLE = """
            SELECT FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
            WHERE n.nspname = ?::text AND c.relname = 'sync_eviction'
                AND has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'INSERT')""";

    /** Returns whether the connection finds the table and may insert into it. A refusal does not abort its transaction. */
    public boolean isWritable(Connection connection) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(IS_WRITABLE)) {
            new PostgresArguments(statement).text(schema);
            try (ResultSet rows = statement.executeQuery()) {
                return rows.next();
            }
        }
    }

    /** Inserts a row in the transaction of the application, unless that transaction is read-only. */
    public void insert(Connection connection, Row row, Duration dueAfter) throws SQLException {
        dialect.call(
                connection,
                dialect.callOf("sync_store_eviction", 4),
                true,
                arguments -> arguments
                        .bigint(row.id())
                        .text(row.topic())
                        .byteArrays(row.messages().stream().map(Payload::bytes).toArray(byte[][]::new))
                        .millis(dueAfter),
                ResultSet::next);
    }

    /** Returns due rows of every prefix, and makes them due again later. */
    public List<Row> claim(Connection connection, int limit, Duration dueAfter) throws SQLException {
        return dialect.call(
                connection,
                dialect.callOf("sync_claim_evictions", 2),
                false,
                arguments -> arguments.integer(limit).millis(dueAfter),
                PostgresEvictions::rows);
    }

    private static List<Row> rows(ResultSet reply) throws SQLException {
        List<Row> rows = new ArrayList<>();
        while (reply.next()) {
            byte[][] payloads = (byte[][]) reply.getArray("payloads").getArray();
            rows.add(new Row(
                    reply.getLong("id"),
                    reply.getString("topic"),
                    Stream.of(payloads).map(Payload::ofBytes).toList()));
        }
        return rows;
    }

    public void delete(Connection connection, List<Long> ids) throws SQLException {
        dialect.call(
                connection,
                dialect.callOf("sync_delete_evictions", 1),
                false,
                arguments -> arguments.bigints(
                        ids.stream().mapToLong(Long::longValue).toArray()),
                ResultSet::next);
    }

    /** Returns whether a statement has failed because an earlier one had aborted the transaction. */
    public boolean wasAborted(SQLException error) {
        return "25P02".equals(error.getSQLState());
    }
}
