package io.distsync.backend.jdbc.internal.postgres;

import io.distsync.backend.Entry;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.Selection;
import io.distsync.backend.StagingArea;
import io.distsync.version.Version;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Calls the functions for staged appends, in the table {@code sync_staged}. */
public record PostgresStaging(PostgresDialect dialect) {

    /**
     * The locks of one append.
     *
     * @param held whether the transaction is known to have locked the stream
     * @param fences the sorted names
     */
    public record Request(String prefix, boolean held, String turnKey, List<String> fences) {}

    /**
     * The result of a read.
     *
     * @param ticket a place in the order behind all committed appends
     * @param entries at least the selected entries, moved or not
     */
    public record Found(long ticket, Map<String, Version> fences, NavigableMap<String, Entry> entries) {}

    /** Identifies an append within its transaction. */
    public record Row(String address, long id) {}

    /** The result of one step of a move. */
    public record Moved(boolean more, Version head) {}

    private static final String HAS_STARTED = """
            SELECT EXISTS (SELECT FROM {schema}.sync_staged, {schema}.sync_store
                WHERE topic = '' AND key = '' AND payload = '{}' AND layout > 1)
            WHERE NOT {schema}.sync_is_frozen()""";

    /** Returns whether every open writer respects the locks of streams, so that transactions may stage. */
    public boolean start(Connection connection) throws SQLException {
        return dialect.call(
                connection,
                dialect.callOf("sync_start_staging", 0),
                false,
                arguments -> {},
                row -> PostgresDialect.only(row).getBoolean(1));
    }

    /** Returns in a joined transaction whether a {@link #start} has succeeded. The result is empty as for {@link #lock}. */
    public Optional<Boolean> hasStarted(Connection connection) throws SQLException {
        return dialect.call(
                connection,
                HAS_STARTED.replace("{schema}", PostgresSchema.quote(dialect.schema())),
                true,
                arguments -> {},
                row -> row.next() ? Optional.of(row.getBoolean(1)) : Optional.empty());
    }

    /** Locks a stream and reads its last entry. The result is empty if the transaction cannot see the latest commits. */
    public Optional<Found> lock(Connection connection, String topic, Request request, PostgresDialect.Locking locking)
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

    /** The result is empty as for {@link #lock}. */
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

    /** Returns false after a savepoint has rolled the append back. */
    public boolean contains(Connection connection, String topic, Row staged) throws SQLException {
        return dialect.call(
                connection,
                dialect.callOf("sync_is_staged", 3),
                true,
                arguments -> arguments.text(topic).text(staged.address()).bigint(staged.id()),
                row -> PostgresDialect.only(row).getBoolean(1));
    }

    /** Waits while a backup takes its snapshot. */
    public void end(Connection connection) throws SQLException {
        dialect.call(connection, dialect.callOf("sync_end_staging", 0), true, arguments -> {}, ResultSet::next);
    }

    /** Locks the head and moves the first committed appends into the topic. */
    public Moved move(Connection connection, String topic, PostgresDialect.Locking locking) throws SQLException {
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
