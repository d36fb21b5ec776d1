package io.distsync.backend.jdbc.internal.dialect;

import io.distsync.backend.Entry;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.Selection;
import io.distsync.version.Version;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;

/** The operations of a {@link Dialect} on staged appends. */
public interface StagingTable {

    /**
     * The locks of one append.
     *
     * @param held whether the transaction is known to have locked the stream
     * @param fences the sorted names
     */
    record Request(String prefix, boolean held, String turnKey, List<String> fences) {}

    /**
     * The result of a read.
     *
     * @param ticket a place in the order behind all committed appends
     * @param entries at least the selected entries, moved or not
     */
    record Found(long ticket, Map<String, Version> fences, NavigableMap<String, Entry> entries) {}

    /** Identifies an append within its transaction. */
    record Row(String address, long id) {}

    /** The result of one step of a move. */
    record Moved(boolean more, Version head) {}

    /** Returns whether every open writer respects the locks of streams, so that transactions may stage. */
    boolean start(Connection connection) throws SQLException;

    /** Returns in a joined transaction whether a {@link #start} has succeeded. The result is empty as for {@link #lock}. */
    Optional<Boolean> hasStarted(Connection connection) throws SQLException;

    /** Locks a stream and reads its last entry. The result is empty if the transaction cannot see the latest commits. */
    Optional<Found> lock(Connection connection, String topic, Request request, Dialect.Locking locking)
            throws SQLException;

    /** The result is empty as for {@link #lock}. */
    Optional<Found> read(Connection connection, String topic, List<String> fences, Selection selection, boolean joined)
            throws SQLException;

    Row insert(
            Connection connection, String topic, long ticket, List<Mutation.Put> entries, Payload indexPart, long size)
            throws SQLException;

    /** Returns false after a savepoint has rolled the append back. */
    boolean contains(Connection connection, String topic, Row row) throws SQLException;

    /** Waits while a backup takes its snapshot. */
    void end(Connection connection) throws SQLException;

    /** Locks the head and moves the first committed appends into the topic. */
    Moved move(Connection connection, String topic, Dialect.Locking locking) throws SQLException;
}
