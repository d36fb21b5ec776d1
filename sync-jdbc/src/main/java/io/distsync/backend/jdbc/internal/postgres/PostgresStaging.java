package io.distsync.backend.jdbc.internal.postgres;

import io.distsync.backend.Entry;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.Selection;
import io.distsync.backend.StagingArea;
import io.distsync.backend.jdbc.internal.dialect.Dialect;
import io.distsync.backend.jdbc.internal.dialect.StagingTable;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Calls the functions for the table {@code sync_staged}. */
record PostgresStaging(PostgresDialect dialect) implements StagingTable {

    private static final String HAS_STARTED = """
            SELECT EXISTS (SELECT FROM {schema}.sync_staged, {schema}.sync_store
                WHERE topic = '' AND key = '' AND payload = '{}' AND layout > 1)
            WHERE NOT {schema}.sync_is_frozen()""";

    @Override
    public boolean start(Connection connection) throws SQLException {
        return dialect.call(
                connection,
                dialect.callOf("sync_start_staging", 0),
                false,
                arguments -> {},
                row -> PostgresDialect.only(row).getBoolean(1));
    }

    @Override
    public Optional<Boolean> hasStarted(Connection connection) throws SQLException {
        return dialect.call(
                connection,
                HAS_STARTED.replace("{schema}", PostgresSchema.quote(dialect.schema())),
                true,
                arguments -> {},
                row -> row.next() ? Optional.of(row.getBoolean(1)) : Optional.empty());
    }

    @Override
    public Optional<Found> lock(Connection connection, String topic, Request request, Dialect.Locking locking)
            throws SQLException {
        return dialect.call(
                connection,
                dialect.callOf("sync_open_stream", 6),
                locking,
                arguments -> arguments
                        .text(topic)
                        .byteArrays(StoredText.encode(request.fences()))
                        .bytes(StoredText.encode(request.prefix()))
                        .bool(request.held())
                        .bytes(StoredText.encode(request.turnKey()))
                        .millis(locking.timeout()),
                PostgresStaging::toFound);
    }

    @Override
    public Optional<Found> read(
            Connection connection, String topic, List<String> fences, Selection selection, boolean joined)
            throws SQLException {
        return dialect.call(
                connection,
                dialect.callOf("sync_read_staged", 6),
                joined,
                arguments -> arguments
                        .text(topic)
                        .byteArrays(StoredText.encode(fences))
                        .selection(selection),
                PostgresStaging::toFound);
    }

    @Override
    public Row insert(
            Connection connection, String topic, long ticket, List<Mutation.Put> entries, Payload indexPart, long size)
            throws SQLException {
        return dialect.call(
                connection,
                dialect.callOf("sync_stage", 9),
                true,
                arguments -> {
                    arguments.text(topic).bigint(ticket);
                    arguments.byteArrays(StoredText.encode(
                            entries.stream().map(Mutation.Put::key).toList()));
                    arguments.byteArrays(
                            entries.stream().map(put -> put.payload().bytes()).toArray(byte[][]::new));
                    arguments.leases(entries.stream().map(Mutation.Put::lease).toList());
                    arguments.bytes(indexPart.bytes()).bigint(size);
                },
                row -> new Row(PostgresDialect.only(row).getString(1), row.getLong(2)));
    }

    @Override
    public boolean contains(Connection connection, String topic, Row staged) throws SQLException {
        return dialect.call(
                connection,
                dialect.callOf("sync_is_staged", 3),
                true,
                arguments -> arguments.text(topic).text(staged.address()).bigint(staged.id()),
                row -> PostgresDialect.only(row).getBoolean(1));
    }

    @Override
    public void end(Connection connection) throws SQLException {
        dialect.call(connection, dialect.callOf("sync_end_staging", 0), true, arguments -> {}, ResultSet::next);
    }

    @Override
    public Moved move(Connection connection, String topic, Dialect.Locking locking) throws SQLException {
        return dialect.call(
                connection,
                dialect.callOf("sync_move_some", 2),
                false,
                arguments -> arguments.text(topic).millis(locking.timeout()),
                row -> new Moved(
                        PostgresDialect.only(row).getBoolean("more"),
                        PostgresReplies.versions(row, "head").get(0)));
    }

    private static Optional<Found> toFound(ResultSet rows) throws SQLException {
        if (!rows.next()) {
            return Optional.empty();
        }
        Found found = new Found(rows.getLong("revision"), new HashMap<>(), new TreeMap<>());
        while (rows.next()) {
            String key = StoredText.decode(rows.getBytes("key"));
            switch (rows.getString("tag")) {
                case "fence" -> found.fences().put(key, PostgresReplies.version(rows));
                case "entry" -> found.entries().put(key, PostgresReplies.entry(rows));
                default ->
                    found.entries()
                            .put(
                                    key,
                                    new Entry(
                                            key, Payload.ofBytes(rows.getBytes("payload")), StagingArea.UNMOVED, null));
            }
        }
        return Optional.of(found);
    }
}
