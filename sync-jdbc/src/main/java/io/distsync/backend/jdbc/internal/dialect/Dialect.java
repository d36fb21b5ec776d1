package io.distsync.backend.jdbc.internal.dialect;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.History;
import io.distsync.backend.Lease;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.Selection;
import io.distsync.backend.jdbc.internal.JdbcSettings;
import io.distsync.error.RejectedException;
import io.distsync.version.Version;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The operations of one database product on the tables of one schema. Each call is atomic and takes one round trip. It
 * commits unless its {@link Locking} is joined. All topic names are {@linkplain JdbcSettings#stored stored names}.
 * Implementations are thread-safe.
 */
public interface Dialect {

    /**
     * Specifies how a call holds its locks.
     *
     * @param joined whether the call runs in a transaction of the application
     * @param timeout in a joined transaction, the time for which the client may stay idle while it holds a lock;
     *     otherwise the time to wait for a lock
     * @param explicit whether the timeout of a joined transaction replaces any limit that its session has
     * @param awaitedTopics the topics whose present places go first, for at most a second
     * @param awaitedKeys the keys whose places count, or an empty list for all keys
     */
    record Locking(
            boolean joined, Duration timeout, boolean explicit, List<String> awaitedTopics, List<String> awaitedKeys) {

        public static Locking waitingFor(Duration timeout) {
            return new Locking(false, timeout, false, List.of(), List.of());
        }
    }

    /**
     * The result of a read without a lock.
     *
     * @param page the page, or {@code null} if a selected entry must expire first
     * @param reportUse whether the next heartbeat must report the topic, so that it does not become idle
     * @param staged the selected payloads that the page lacks, by key, because they must move first
     */
    record Read(@Nullable Page page, boolean reportUse, Map<String, Payload> staged) {}

    /** The payloads that a read returns. */
    enum Payloads {
        ALL,
        /** A range ends with the entry that reaches a size. The next page may then be empty. */
        BOUNDED,
        /** Each payload is empty. A range passes over overdue entries, unless it has no other entry. */
        NONE
    }

    /** A commit that {@code CommitGroups} admits, with the stored name of its topic. */
    record Put(String topic, Commit commit) {}

    /** The outcome of the renewal of one lease. */
    enum Renewal {
        RENEWED,
        GONE,
        /** A commit has locked the entry. */
        BUSY
    }

    /**
     * The reply to a heartbeat.
     *
     * @param incarnation a number that changes whenever the store may have lost commits
     * @param heads the heads of the requested topics that exist
     */
    record Pulse(int layout, long incarnation, long serverMillis, boolean needsSweep, Map<String, Version> heads) {}

    /**
     * The result of a sweep.
     *
     * @param progressed whether another sweep may find more work
     * @param heads the heads of the topics that had overdue entries
     * @param busy the overdue keys of the topics that other transactions have locked
     */
    record Sweep(boolean progressed, Map<String, Version> heads, Map<String, List<String>> busy) {}

    /**
     * The room for further connections.
     *
     * @param free the number of connections that the server would still accept from this user
     * @param nodes the number of nodes on the server, at least 1
     */
    record Room(int free, int nodes) {
        public static final Room UNLIMITED = new Room(Integer.MAX_VALUE, 1);
    }

    /** The cause of an error that the server has reported. */
    enum ErrorKind {
        /** The call has waited too long for a lock. */
        LOCKED,
        /** The server does not accept writes, but another connection may reach one that does. */
        READ_ONLY,
        /** The server accepts no further connection. */
        CONNECTION_LIMIT,
        TRANSIENT,
        PERMANENT
    }

    Read read(Connection connection, String topic, Selection selection, Payloads payloads, boolean joined)
            throws SQLException;

    /** Locks the head, expires the overdue entries of the selection and reads the others. */
    Page expireAndRead(Connection connection, String topic, Selection selection, Payloads payloads, Locking locking)
            throws SQLException;

    /** Evaluates a commit, and throws a {@link RejectedException} if the contract rejects it. */
    CommitResult commit(Connection connection, String topic, Commit commit, Locking locking) throws SQLException;

    /**
     * Applies puts to different topics in one transaction, and returns their results by topic. It never waits for a head, and
     * may skip any put, which then has neither an effect nor a result. It skips the topics that have places.
     */
    Map<String, CommitResult> commitGroup(Connection connection, List<Put> puts, Locking locking) throws SQLException;

    History history(Connection connection, String topic, Version after, int limit) throws SQLException;

    /** Reads the log, and completes the writes of a keys-only log with the payloads that their entries still have. */
    History historyWithPayloads(Connection connection, String topic, Version after, int limit) throws SQLException;

    /** Renews leases without locking a head. Only a call for a single lease waits for a commit. */
    List<Renewal> renew(Connection connection, List<Lease> leases, Locking locking) throws SQLException;

    /** Locks the heads in the given order, in a joined transaction. */
    void lock(Connection connection, List<String> topics, Locking locking) throws SQLException;

    /** Raises and locks a fence in a joined transaction, and returns the recorded token. */
    Version raiseFence(Connection connection, String topic, String name, Version token, Locking locking)
            throws SQLException;

    /** Reads the heads of the topics and records that they are in use. Never waits for a lock. */
    Pulse heartbeat(Connection connection, Collection<String> topics) throws SQLException;

    /** Returns the ids of the transactions of all nodes that wait for a standby to confirm their commit. */
    Set<String> unconfirmedCommits(Connection connection) throws SQLException;

    /** Returns the topics that have an entry whose expiry is due. */
    Set<String> overdueTopics(Connection connection) throws SQLException;

    /**
     * Expires some overdue entries and drops some idle topics, of every prefix.
     *
     * @param secondLook the time between finding a topic idle and dropping it
     */
    Sweep sweep(Connection connection, Duration secondLook, Locking locking) throws SQLException;

    /** Returns the wall clock of the server. Needs no tables. */
    Instant readClock(Connection connection) throws SQLException;

    /** Returns the operations on the table of cache invalidations. */
    EvictionTable evictions();

    /** Returns the operations on the queues of turns. */
    PlaceTable places();

    /** Returns the operations on staged appends. */
    StagingTable staging();

    /** Returns the operations for the inventory, backups and restores. */
    AdminStatements admin();

    /** Sends a message to the connections that listen to a channel. */
    void send(Connection connection, String channel, List<String> lines) throws SQLException;

    /** Returns whether a pooler has accepted the connection, in any of its modes. */
    boolean isPooled();

    /** Returns whether a pooler moves these connections between sessions of the server. It may miss that under load. */
    boolean sharesSessions(Connection first, Connection second) throws SQLException;

    /** Makes the connection receive the messages of this channel, and of no other. */
    void listen(Connection connection, String channel) throws SQLException;

    /** Waits for messages, and returns their lines. The list is empty after the timeout. */
    List<String> receive(Connection connection, Duration timeout) throws SQLException;

    /** Returns the schema of the tables. */
    String schema();

    /** Returns the channel on which the nodes of this store announce new heads. */
    String channel();

    /** Returns the driver's connection behind any pool or proxy, or {@code null} if it belongs to another product. */
    @Nullable
    Object physical(Connection connection) throws SQLException;

    /** Returns a text that is equal only for connections to one database of one running server. Needs no tables. */
    String identify(Connection connection) throws SQLException;

    /**
     * Measures the room on the server.
     *
     * @param register whether other nodes should count this session as a node until it ends
     */
    Room measureRoom(Connection connection, boolean register) throws SQLException;

    /** Returns facts for operators. */
    Map<String, String> describe(Connection connection) throws SQLException;

    /** Returns whether the server has sent the error, as opposed to the driver. */
    boolean isFromServer(SQLException error);

    ErrorKind classify(SQLException error);
}
