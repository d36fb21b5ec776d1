package io.distsync.backend.jdbc.internal.dialect;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Page;
import io.distsync.backend.Turns;
import io.distsync.backend.Turns.Place;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** The operations on the queues of turns and on the queues of entries. The rules of {@link Dialect} apply. */
public interface PlaceTable {

    /**
     * The reply to a request.
     *
     * @param ahead the number of earlier places that share a key with the place
     * @param entries present if the place has the turn
     */
    record Standing(int ahead, Optional<Page> entries) {}

    /** The result of a commit, with those of its keys for which others wait. */
    record Reply(CommitResult result, Set<String> contended) {}

    /** Appends or renews a place. Waits neither for a head nor for the disk. */
    Standing request(Connection connection, String topic, Place place) throws SQLException;

    /** Like {@link #request}, and waits for the turn in the same round trip. */
    Standing requestAndAwait(Connection connection, String topic, Place place, Duration wait) throws SQLException;

    /** Waits and reads for {@link Turns#awaitRemovals}. The result is empty if an entry must expire first. */
    Optional<Page> awaitRemovals(Connection connection, String topic, Turns.QueuedEntry entry, Duration wait)
            throws SQLException;

    /** Evaluates a commit to a queue of entries. A removed key is contended if a waiter needs its notice. */
    Reply commitToQueue(Connection connection, String topic, Commit commit, Dialect.Locking locking)
            throws SQLException;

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
