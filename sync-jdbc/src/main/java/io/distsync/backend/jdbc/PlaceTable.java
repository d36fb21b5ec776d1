package io.distsync.backend.jdbc;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Page;
import io.distsync.backend.Turns.Place;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;

/** The operations on the queues of turns, which need layout 2. The rules of {@link Dialect} apply. */
interface PlaceTable {

    /**
     * The reply to a request.
     *
     * @param ahead the number of earlier places that share a key with the place
     * @param entries present if the place has the turn
     */
    record Standing(int ahead, Optional<Page> entries) {}

    /** The result of a commit, with those of its keys that have a place. */
    record Reply(CommitResult result, Set<String> contended) {}

    /** Appends or renews a place. Waits neither for a head nor for the disk. */
    Standing request(Connection connection, String topic, Place place) throws SQLException;

    /** Ends a place, and announces the next turns. */
    void leave(Connection connection, String topic, Place place) throws SQLException;

    /** Deletes the expired places of all topics. */
    void sweep(Connection connection) throws SQLException;

    /** Evaluates a commit, and ends the turns that it uses. */
    Reply commit(Connection connection, String topic, Commit commit, Dialect.Locking locking) throws SQLException;

    /** Like {@link #commit}. A second transaction in the same round trip announces the head and the next turns. */
    Reply commitAndAnnounce(Connection connection, String topic, Commit commit, Dialect.Locking locking)
            throws SQLException;
}
