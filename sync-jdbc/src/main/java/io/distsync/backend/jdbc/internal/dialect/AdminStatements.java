package io.distsync.backend.jdbc.internal.dialect;

import io.distsync.backend.FenceListing;
import io.distsync.backend.Selection;
import io.distsync.backend.TimedPage;
import io.distsync.backend.TopicDetails;
import io.distsync.backend.TopicPart;
import io.distsync.version.Version;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The part of a {@link Dialect} that serves {@code JdbcAdmin}. Its reads never wait for a locked topic. */
public interface AdminStatements {

    /**
     * A name in the tables, which may belong to another prefix or to a dropped topic.
     *
     * @param used whether the topic has a change or a fence
     */
    record Name(String stored, boolean used) {}

    /**
     * The start of a snapshot.
     *
     * @param dialect runs its calls inside the transaction of the snapshot
     * @param millis the time of the server
     */
    record Moment(Dialect dialect, long millis) {}

    /** The result of one step of a purge. */
    enum Purge {
        REFUSED,
        UNFINISHED,
        DONE
    }

    /** Returns the first names from {@code low} (inclusive) to {@code high} (exclusive), in the order of their characters. */
    List<Name> names(Connection connection, String low, String high, int limit) throws SQLException;

    Optional<TopicDetails> describe(Connection connection, String topic) throws SQLException;

    OptionalLong count(Connection connection, String topic) throws SQLException;

    TimedPage peek(Connection connection, String topic, Selection selection, int maxBytes) throws SQLException;

    /** Begins a read-only transaction that sees one snapshot. The caller ends it. */
    Moment beginSnapshot(Connection connection) throws SQLException;

    /** Begins such a transaction on a read-only server, where staged events cannot move. Fails if there are any. */
    Moment beginStaleSnapshot(Connection connection) throws SQLException;

    /** Implements {@link io.distsync.backend.StoreSnapshot#entries}, from the key {@code low} (inclusive). */
    TimedPage storedEntries(Connection connection, String topic, String low, int maxBytes, long nowMillis)
            throws SQLException;

    Version positionBefore(Connection connection, String topic, int changes) throws SQLException;

    /** Returns the first fences from the name {@code low} (inclusive). The cursor of the page is its last name. */
    FenceListing fences(Connection connection, String topic, String low, int limit) throws SQLException;

    /** Stores a part whose log is an unbroken chain of whole commits. */
    boolean load(Connection connection, String topic, TopicPart part, Dialect.Locking locking) throws SQLException;

    /** Raises the lowest epoch of later changes, for every prefix. */
    void raiseEpoch(Connection connection, long minimum, Dialect.Locking locking) throws SQLException;

    /** Returns the highest of the raised epoch and the epochs of dropped topics, for every prefix. */
    long epochFloor(Connection connection) throws SQLException;

    /** Makes one bounded step of {@link io.distsync.backend.StoreAdmin#purge}, starting with the oldest commits. */
    Purge purge(Connection connection, String topic, Version head, long idleMillis, Dialect.Locking locking)
            throws SQLException;
}
