package io.distsync.backend.jdbc.internal.postgres;

import static java.util.Objects.requireNonNull;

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
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;
import org.postgresql.util.PSQLException;
import org.postgresql.util.PSQLWarning;

/**
 * The operations on the tables of one schema, which call the functions in {@code src/main/sql}. Each call is atomic and
 * takes one round trip. It commits unless its {@link Locking} is joined. All topic names are
 * {@linkplain JdbcSettings#stored stored names}. Thread-safe.
 *
 * <p>The class is long because it holds each statement with its contract and the type of its result.
 */
public final class PostgresDialect {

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
    public record Locking(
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
    public record Read(@Nullable Page page, boolean reportUse, Map<String, Payload> staged) {}

    /** The payloads that a read returns. */
    public enum Payloads {
        ALL,
        /** A range ends with the entry that reaches a size. The next page may then be empty. */
        BOUNDED,
        /** Each payload is empty. A range passes over overdue entries, unless it has no other entry. */
        NONE
    }

    /** A commit that {@code CommitGroups} admits, with the stored name of its topic. */
    public record Put(String topic, Commit commit) {}

    /** The outcome of the renewal of one lease. */
    public enum Renewal {
        RENEWED,
        GONE,
        /** A commit has locked the entry. */
        BUSY
    }

    /**
     * The reply to a heartbeat.
     *
     * @param incarnation a number that changes whenever the store may have lost commits
     * @param synchronous whether commits wait for a standby
     * @param heads the heads of the requested topics that exist
     */
    public record Pulse(
            int layout,
            long incarnation,
            long serverMillis,
            boolean needsSweep,
            boolean synchronous,
            Map<String, Version> heads) {}

    /**
     * The result of a sweep.
     *
     * @param progressed whether another sweep may find more work
     * @param heads the heads of the topics that had overdue entries
     * @param busy the overdue keys of the topics that other transactions have locked
     */
    public record Sweep(boolean progressed, Map<String, Version> heads, Map<String, List<String>> busy) {}

    /**
     * The room for further connections.
     *
     * @param free the number of connections that the server would still accept from this user
     * @param nodes the number of nodes on the server, at least 1
     */
    public record Room(int free, int nodes) {
        public static final Room UNLIMITED = new Room(Integer.MAX_VALUE, 1);
    }

    /** The cause of an error that the server has reported. */
    public enum ErrorKind {
        /** The call has waited too long for a lock. */
        LOCKED,
        /** The server does not accept writes, but another connection may reach one that does. */
        READ_ONLY,
        /** The server accepts no further connection. */
        CONNECTION_LIMIT,
        TRANSIENT,
        PERMANENT
    }

    private static final int MAX_HISTORY_BYTES = 8 << 20;
    static final int MAX_SNAPSHOT_BYTES = 4 << 20;
    private static final int MAX_SWEEP = 200;

    /** PostgreSQL limits a notification to 8,000 bytes. */
    private static final int MAX_MESSAGE = 7_500;

    private static final String DESCRIBE = """
            SELECT current_setting('server_version') AS version, current_database() AS database,
                CASE WHEN current_setting('fsync') = 'off' THEN 'none (fsync is off)'
                    WHEN current_setting('synchronous_standby_names') = '' OR current_setting('synchronous_commit') = 'local'
                        THEN 'local disk' ELSE 'synchronous standby' END AS durability,
                (SELECT coalesce(max(age(backend_xmin)), 0) FROM pg_catalog.pg_stat_activity
                    WHERE datname = current_database()) || ' transactions' AS "oldestSnapshotAge"
            """;

    /** The first two columns hide those of the function. A payload may use an equal share of the page's size. */
    private static final String HISTORY_WITH_PAYLOADS = """
            SELECT true AS log_payloads, coalesce(h.payloads, ARRAY(
                SELECT (
                    SELECT e.payload FROM {schema}.sync_entry e
                    WHERE e.topic = p.topic AND e.key = k.key AND e.revision <= h.revision
                        AND substr(h.kinds, k.i::integer, 1) = 'p' AND cardinality(array_positions(h.keys, k.key)) = 1
                        AND octet_length(e.payload) * (h.bounds[2] - p.after) <= p.bytes)
                FROM unnest(h.keys) WITH ORDINALITY AS k (key, i) ORDER BY k.i)) AS payloads, h.*
            FROM (VALUES (?::text, ?::bigint, ?::integer, ?::integer)) AS p (topic, after, changes, bytes),
                {schema}.sync_history(p.topic, p.after, p.changes, p.bytes) h
            """;

    /** Omits the entries that follow {@link #MAX_SNAPSHOT_BYTES} of payloads. The server never loads a large value for its length. */
    private static final String BOUNDED = """
            SELECT tag, index, epoch, revision, link, key, lease, CASE WHEN tag = 'overdue' THEN '' ELSE payload END AS payload
            FROM (SELECT *, sum(octet_length(payload)) FILTER (WHERE tag = 'entry') OVER (ROWS UNBOUNDED PRECEDING) AS bytes
                FROM ({call}) reply) counted
            WHERE tag <> 'entry' OR bytes - octet_length(payload) < {bytes}""".replace("{bytes}", Integer.toString(MAX_SNAPSHOT_BYTES));

    static final String IDENTIFY =
            "SELECT extract(epoch FROM pg_postmaster_start_time())::text || ' ' || current_database()";

    /**
     * A condition that replaces the idle limit of a transaction if ours is explicit, or if the limit is a long one for the whole
     * server. {@code sync_begin} sets a missing limit. The view of the settings is slow, so it comes last.
     */
    private static final String LIMIT_IDLE_TIME = """
            (SELECT CASE WHEN ?::boolean OR current_setting('{name}')::interval >= interval '5 minutes'
                    AND (SELECT source NOT IN ('session', 'client', 'user', 'database', 'database user')
                        FROM pg_catalog.pg_settings WHERE name = '{name}')
                THEN set_config('{name}', ?::integer::text, true) IS NOT NULL ELSE true END)""".replace("{name}", "idle_in_transaction_session_timeout");

    private static final String BEGIN = "BEGIN ISOLATION LEVEL READ COMMITTED;\n";

    private static final String NOTIFY = "SELECT pg_notify(?, message) FROM unnest(?::text[]) message";

    private static final String READ_CLOCK = "SELECT (date_part('epoch', clock_timestamp()) * 1000000)::bigint";

    interface Binder {
        void bind(PostgresArguments arguments) throws SQLException;
    }

    interface Reader<R> {
        R read(ResultSet rows) throws SQLException;
    }

    private final String schema;
    private final Duration secondLook;
    private final boolean readsCommitted;
    private final boolean pooled;
    private final String read;
    private final String expireAndRead;
    private final PostgresCommit commit;
    private final String commitGroup;
    private final PostgresPlaces places;
    private final String history;
    private final String historyWithPayloads;
    private final String renew;
    private final String lock;
    private final String raiseFence;
    private final String heartbeat;
    private final String sweep;

    /**
     * Creates the dialect for the tables in a schema.
     *
     * @param readsCommitted whether {@code READ COMMITTED} is the default isolation level
     * @param pooled whether the connections lead to a {@linkplain PostgresPooler pooler}
     */
    public PostgresDialect(String schema, Duration secondLook, boolean readsCommitted, boolean pooled) {
        this.pooled = pooled;
        this.schema = schema;
        this.secondLook = secondLook;
        this.readsCommitted = readsCommitted;
        this.read = callOf("sync_read", 5);
        this.expireAndRead = callOf("sync_expire_and_read", 7);
        this.commit = new PostgresCommit(this, call -> call);
        this.commitGroup = callOf("sync_commit_group", 9);
        this.places = new PostgresPlaces(this);
        this.history = callOf("sync_history", 4);
        this.historyWithPayloads = HISTORY_WITH_PAYLOADS.replace("{schema}", PostgresSchema.quote(schema));
        this.renew = callOf("sync_renew", 4);
        this.lock = callOf("sync_lock", 2);
        this.raiseFence = callOf("sync_raise_fence", 6);
        this.heartbeat = callOf("sync_heartbeat", 1) + ", " + PostgresSchema.quote(schema) + ".sync_now() now,"
                + " (SELECT current_setting('synchronous_standby_names') <> '' AS synchronous) standby";
        this.sweep = callOf("sync_sweep", 3);
    }

    /** Returns a dialect whose reads neither begin nor end a transaction. */
    PostgresDialect insideTransaction() {
        return new PostgresDialect(schema, secondLook, true, pooled);
    }

    Duration secondLook() {
        return secondLook;
    }

    String callOf(String function, int arguments) {
        return "SELECT * FROM " + PostgresSchema.quote(schema) + "." + function + "("
                + String.join(", ", Collections.nCopies(arguments, "?")) + ")";
    }

    public Read read(Connection connection, String topic, Selection selection, Payloads payloads, boolean joined)
            throws SQLException {
        return call(
                connection,
                with(payloads, payloads == Payloads.BOUNDED ? callOf("sync_read_packed", 5) : read),
                joined,
                arguments -> arguments.text(topic).selection(selection),
                rows -> PostgresReplies.read(rows, selection, payloads));
    }

    /** Locks the head, expires the overdue entries of the selection and reads the others. */
    public Page expireAndRead(
            Connection connection, String topic, Selection selection, Payloads payloads, Locking locking)
            throws SQLException {
        return call(
                connection,
                with(payloads, expireAndRead),
                locking,
                arguments -> arguments.text(topic).selection(selection).locking(locking),
                rows -> requireNonNull(
                        PostgresReplies.read(rows, selection, payloads).page()));
    }

    private static String with(Payloads payloads, String call) {
        return switch (payloads) {
            case ALL -> call;
            case BOUNDED -> BOUNDED.replace("{call}", call);
            case NONE ->
                "SELECT tag, index, epoch, revision, link, key, lease, ''::bytea AS payload FROM (" + call + ") reply";
        };
    }

    /** Evaluates a commit, and throws a {@link RejectedException} if the contract rejects it. */
    public CommitResult commit(Connection connection, String topic, Commit request, Locking locking)
            throws SQLException {
        return commit.send(connection, topic, request, locking, arguments -> {}).result();
    }

    /**
     * Applies puts to different topics in one transaction, and returns their results by topic. It never waits for a head, and
     * may skip any put, which then has neither an effect nor a result. It skips the topics that have places.
     */
    public Map<String, CommitResult> commitGroup(Connection connection, List<Put> puts, Locking locking)
            throws SQLException {
        PostgresGroup group = new PostgresGroup(puts);
        return call(
                connection,
                commitGroup,
                false,
                arguments -> group.bind(arguments).millis(locking.timeout()),
                group::read);
    }

    public History history(Connection connection, String topic, Version after, int limit) throws SQLException {
        return readLog(connection, history, topic, after, limit);
    }

    /** Reads the log, and completes the writes of a keys-only log with the payloads that their entries still have. */
    public History historyWithPayloads(Connection connection, String topic, Version after, int limit)
            throws SQLException {
        return readLog(connection, historyWithPayloads, topic, after, limit);
    }

    private History readLog(Connection connection, String query, String topic, Version after, int limit)
            throws SQLException {
        return call(
                connection,
                query,
                false,
                arguments -> arguments
                        .text(topic)
                        .bigint(after.revision())
                        .integer(limit)
                        .integer(MAX_HISTORY_BYTES),
                rows -> PostgresReplies.history(rows, after));
    }

    /** Renews leases without locking a head. Only a call for a single lease waits for a commit. */
    public List<Renewal> renew(Connection connection, List<Lease> leases, Locking locking) throws SQLException {
        String outcomes = call(
                connection,
                renew,
                false,
                arguments -> arguments
                        .texts(leases.stream().map(Lease::topic).toList())
                        .byteArrays(StoredText.encode(
                                leases.stream().map(Lease::key).toList()))
                        .byteArrays(
                                StoredText.encode(leases.stream().map(Lease::id).toList()))
                        .millis(locking.timeout()),
                row -> only(row).getString(1));
        return outcomes.chars()
                .mapToObj(letter -> letter == 'r' ? Renewal.RENEWED : letter == 'b' ? Renewal.BUSY : Renewal.GONE)
                .toList();
    }

    /** Locks the heads in the given order, in a joined transaction. */
    public void lock(Connection connection, List<String> topics, Locking locking) throws SQLException {
        call(
                connection,
                lock,
                locking,
                arguments -> arguments.texts(topics).millis(locking.timeout()),
                ResultSet::next);
    }

    /** Raises and locks a fence in a joined transaction, and returns the recorded token. */
    public Version raiseFence(Connection connection, String topic, String name, Version token, Locking locking)
            throws SQLException {
        return call(
                connection,
                raiseFence,
                locking,
                arguments -> arguments
                        .text(topic)
                        .bytes(StoredText.encode(name))
                        .bigint(token.epoch())
                        .bigint(token.revision())
                        .bigint(token.link())
                        .millis(locking.timeout()),
                row -> PostgresReplies.version(only(row)));
    }

    /** Reads the heads of the topics and records that they are in use. Never waits for a lock. */
    public Pulse heartbeat(Connection connection, Collection<String> topics) throws SQLException {
        return call(
                connection,
                heartbeat,
                false,
                arguments -> arguments.texts(topics),
                row -> PostgresReplies.heartbeat(only(row), schema));
    }

    /**
     * Expires some overdue entries and drops some idle topics, of every prefix.
     *
     * @param secondLook the time between finding a topic idle and dropping it
     */
    public Sweep sweep(Connection connection, Duration secondLook, Locking locking) throws SQLException {
        return call(
                connection,
                sweep,
                false,
                arguments -> arguments.integer(MAX_SWEEP).millis(secondLook).millis(locking.timeout()),
                PostgresReplies::sweep);
    }

    /** Returns the wall clock of the server. Needs no tables. */
    public Instant readClock(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = only(statement.executeQuery(READ_CLOCK))) {
            return Instant.EPOCH.plus(row.getLong(1), ChronoUnit.MICROS);
        }
    }

    /** Returns the operations on the table of cache invalidations. */
    public PostgresEvictions evictions() {
        return new PostgresEvictions(this, schema);
    }

    /** Returns the operations on the queues of turns. */
    public PostgresPlaces places() {
        return places;
    }

    /** Returns the operations on staged appends. */
    public PostgresStaging staging() {
        return new PostgresStaging(this);
    }

    /** Returns the operations for the inventory, backups and restores. */
    public PostgresAdmin admin() {
        return new PostgresAdmin(this);
    }

    /** Sends a message to the connections that listen to a channel. */
    public void send(Connection connection, String channel, List<String> lines) throws SQLException {
        List<String> messages = new ArrayList<>();
        StringBuilder message = new StringBuilder();
        for (String line : lines) {
            if (message.length() + line.length() > MAX_MESSAGE) {
                messages.add(message.toString());
                message.setLength(0);
            }
            message.append(line).append('\n');
        }
        messages.add(message.toString());
        try (PreparedStatement statement =
                connection.prepareStatement(PostgresPooler.mark(connection, pooled, NOTIFY))) {
            new PostgresArguments(statement).text(channel).texts(messages);
            statement.execute();
        }
    }

    /** Returns whether a pooler has accepted the connection, in any of its modes. */
    public boolean isPooled() {
        return pooled;
    }

    /** Returns whether a pooler moves these connections between sessions of the server. It may miss that under load. */
    public boolean sharesSessions(Connection first, Connection second) throws SQLException {
        return pooled && PostgresPooler.sharesSessions(first, second);
    }

    /** Makes the connection receive the messages of this channel, and of no other. */
    public void listen(Connection connection, String channel) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("UNLISTEN *; LISTEN " + PostgresSchema.quote(channel));
        }
    }

    /** Waits for messages, and returns their lines. The list is empty after the timeout. */
    public List<String> receive(Connection connection, Duration timeout) throws SQLException {
        int millis = (int) Math.max(1, timeout.toMillis()); // 0 would wait for ever
        PGNotification[] notifications = connection.unwrap(PGConnection.class).getNotifications(millis);
        return notifications == null
                ? List.of()
                : Stream.of(notifications)
                        .flatMap(message -> message.getParameter().lines())
                        .toList();
    }

    /** Returns the schema of the tables. */
    public String schema() {
        return schema;
    }

    /** Returns the channel on which the nodes of this store announce new heads. */
    public String channel() {
        return "distsync_" + Integer.toHexString(schema.hashCode());
    }

    /** Returns the driver's connection behind any pool or proxy, or {@code null} if it belongs to another product. */
    public @Nullable Object physical(Connection connection) throws SQLException {
        return connection.isWrapperFor(PGConnection.class) ? connection.unwrap(PGConnection.class) : null;
    }

    /** Returns a text that is equal only for connections to one database of one running server. Needs no tables. */
    public String identify(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement(); // the driver never names it
                ResultSet row = only(statement.executeQuery(IDENTIFY))) {
            return row.getString(1);
        }
    }

    /** Returns facts for operators. */
    public Map<String, String> describe(Connection connection) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(DESCRIBE);
                ResultSet row = only(statement.executeQuery())) {
            Map<String, String> facts = new HashMap<>(Map.of("schema", schema));
            for (int column = 1; column <= row.getMetaData().getColumnCount(); column++) {
                facts.put(row.getMetaData().getColumnLabel(column), row.getString(column));
            }
            return facts;
        }
    }

    /** Returns the ids of the transactions of all nodes that wait for a standby to confirm their commit. */
    public Set<String> unconfirmedCommits(Connection connection) throws SQLException {
        return PostgresStandby.waitingCommits(connection, PostgresSchema.quote(schema));
    }

    /** Returns the topics that have an entry whose expiry is due. */
    public Set<String> overdueTopics(Connection connection) throws SQLException {
        return PostgresStandby.overdueTopics(connection, PostgresSchema.quote(schema));
    }

    /**
     * Measures the room on the server.
     *
     * @param register whether other nodes should count this session as a node until it ends
     */
    public Room measureRoom(Connection connection, boolean register) throws SQLException {
        return PostgresRoom.measure(connection, register);
    }

    /** Returns whether the server has sent the error, as opposed to the driver. */
    public boolean isFromServer(SQLException error) {
        return error instanceof PSQLException postgres && postgres.getServerErrorMessage() != null;
    }

    public ErrorKind classify(SQLException error) {
        String state = String.valueOf(error.getSQLState());
        if (state.equals("55P03")) {
            return ErrorKind.LOCKED;
        }
        if (state.equals("53300")) {
            return ErrorKind.CONNECTION_LIMIT;
        }
        if (state.equals("25006")) {
            return ErrorKind.READ_ONLY;
        }
        // Invalid data, violated constraints, missing objects or privileges, exceeded limits, and damaged topics.
        return Stream.of("22", "23", "3F", "42", "54", "DS").anyMatch(state::startsWith)
                ? ErrorKind.PERMANENT
                : ErrorKind.TRANSIENT;
    }

    /** Calls a function that takes locks. The server evaluates a condition without columns before the call. */
    <R> R call(Connection connection, String call, Locking locking, Binder binder, Reader<R> reader)
            throws SQLException {
        if (!locking.joined()) {
            return call(connection, call, false, binder, reader);
        }
        boolean awaits = !locking.awaitedTopics().isEmpty();
        String conditions = LIMIT_IDLE_TIME + (awaits ? " AND (" + callOf("sync_await_places", 2) + ")" : "");
        Binder withConditions = arguments -> {
            binder.bind(arguments);
            arguments.bool(locking.explicit()).millis(locking.timeout());
            if (awaits) {
                arguments.texts(locking.awaitedTopics()).byteArrays(StoredText.encode(locking.awaitedKeys()));
            }
        };
        return call(connection, call + " WHERE " + conditions, true, withConditions, reader);
    }

    /**
     * Calls a function. At a higher isolation level than {@code READ COMMITTED}, a call that waits for a head would fail.
     * The level is set for each transaction, because behind a pooler a setting of the session would reach the application.
     */
    <R> R call(Connection connection, String call, boolean joined, Binder binder, Reader<R> reader)
            throws SQLException {
        String sql = joined || readsCommitted || call.startsWith(BEGIN) ? call : inTransactions(call);
        try (PreparedStatement statement = connection.prepareStatement(PostgresPooler.mark(connection, pooled, sql))) {
            if (pooled && joined) {
                PostgresPooler.keepUnnamed(statement);
            }
            binder.bind(new PostgresArguments(statement));
            if (!statement.execute()) {
                statement.getMoreResults();
            }
            requireReplicated(statement.getWarnings());
            return reader.read(statement.getResultSet());
        } catch (SQLException e) {
            if (sql.startsWith(BEGIN)) {
                rollBack(connection, e);
            }
            throw e;
        }
    }

    /** Returns statements that run each call in a transaction of its own. The first call gives the reply. */
    static String inTransactions(String... calls) {
        return BEGIN + String.join(";\nCOMMIT AND CHAIN;\n", calls) + ";\nCOMMIT";
    }

    /** If the wait for a synchronous standby is cancelled, the server only warns, although a failover can lose the commit. */
    private static void requireReplicated(@Nullable SQLWarning first) throws SQLException {
        for (SQLWarning warning = first; warning != null; warning = warning.getNextWarning()) {
            if (warning instanceof PSQLWarning postgres
                    && "SyncRepWaitForLSN"
                            .equals(postgres.getServerErrorMessage().getRoutine())) {
                throw new SQLException("the synchronous standby has not confirmed the commit", "40003", warning);
            }
        }
    }

    /** Returns the first line of the message. Further lines may quote stored values. */
    public static String reason(SQLException error) {
        String message = String.valueOf(error.getMessage()).lines().findFirst().orElse("");
        return error.getCause() instanceof IOException cause
                ? message + " (" + cause + ")"
                : message + PostgresPooler.advice(error);
    }

    /** Ends a transaction that a {@code BEGIN} statement has started. */
    static void rollBack(Connection connection, SQLException cause) {
        try (Statement statement = connection.createStatement()) {
            statement.execute("ROLLBACK");
        } catch (SQLException e) {
            cause.addSuppressed(e);
        }
    }

    public static ResultSet only(ResultSet rows) throws SQLException {
        if (!rows.next()) {
            throw new SQLException("the reply has no row");
        }
        return rows;
    }
}
