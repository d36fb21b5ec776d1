package io.distsync.backend.jdbc.internal.connection;

import io.distsync.backend.jdbc.JdbcSetupException;
import io.distsync.backend.jdbc.internal.JdbcLogEvent;
import io.distsync.backend.jdbc.internal.JdbcSettings;
import io.distsync.backend.jdbc.internal.postgres.PostgresDialect;
import io.distsync.backend.jdbc.internal.postgres.PostgresSchema;
import io.distsync.backend.jdbc.internal.postgres.PostgresSession;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.RejectedException;
import io.distsync.error.ServiceClosedException;
import io.distsync.error.SyncException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the connections of a backend, and converts their failures to the exceptions of the contract. Thread-safe. */
public final class Database {

    /** Statements that run on one connection. */
    public interface Call<R> {
        R run(PostgresDialect dialect, Connection connection) throws SQLException;
    }

    /** An open connection with the dialect of its database. */
    public record Session(Connection connection, PostgresDialect dialect) {}

    private record Admitted(Connection connection, PostgresSession session) {}

    private static final Logger log = LoggerFactory.getLogger(Database.class);

    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

    private final AtomicLong nextWarning = new AtomicLong(System.nanoTime());
    private final DataSource dataSource;
    private final JdbcSettings settings;
    private final SessionLimit limit;
    private final Set<Connection> open = ConcurrentHashMap.newKeySet();

    /** The connections that lead to {@link #server}. The monitor of this set guards the change to another server. */
    private final Set<Connection> onServer = ConcurrentHashMap.newKeySet();

    private volatile @Nullable PostgresDialect dialect;
    private volatile String server = "";
    private volatile @Nullable JdbcSetupException refusal;
    private volatile boolean closed;

    public Database(DataSource dataSource, JdbcSettings settings) {
        this.dataSource = dataSource;
        this.settings = settings;
        this.limit = new SessionLimit(settings);
    }

    public SessionLimit limit() {
        return limit;
    }

    /** Returns the dialect of the latest connection, or {@code null} before the first one. */
    public @Nullable PostgresDialect dialect() {
        return dialect;
    }

    /** Throws if the latest connection has found the tables unsuitable, as after the restore of an older dump. */
    public void requireSuitable() {
        JdbcSetupException cause = refusal;
        if (cause != null) {
            throw new RejectedException(String.valueOf(cause.getMessage()), cause);
        }
    }

    /** Returns the {@linkplain PostgresDialect#identify identity} that the latest connection has found. */
    String server() {
        return server;
    }

    /**
     * Opens a connection and checks its database.
     *
     * @param timeout the time for which a statement waits for its reply
     * @throws NotAppliedException if the database is unreachable or unsuitable
     */
    public Session connect(Duration timeout) {
        // Tables that vanish or return to an earlier layout are being restored, or were dropped by mistake.
        return connect(timeout, settings::boundTo);
    }

    private Session connect(Duration timeout, Function<String, JdbcSettings> forKnownSchema) {
        Connection connection = null;
        try {
            Admitted admitted = admit(dialect == null ? JdbcSettings.SETUP_TIMEOUT : timeout);
            connection = admitted.connection();
            PostgresDialect known = dialect;
            PostgresDialect opened = PostgresSchema.open(
                    connection,
                    admitted.session().pooled(),
                    known == null ? settings : forKnownSchema.apply(known.schema()));
            moveTo(admitted.session().server(), connection).forEach(this::abort);
            setTimeout(connection, timeout);
            dialect = opened;
            refusal = null;
            return new Session(connection, opened);
        } catch (SQLException e) {
            abandon(connection);
            String message = "cannot connect to the database: " + reason(e);
            String state = String.valueOf(e.getSQLState());
            warnIfLimited(e);
            // The classes of invalid credentials and of an unknown database.
            throw state.startsWith("28") || state.startsWith("3D")
                    ? new RejectedException(message, e)
                    : new BackendUnavailableException(message, e);
        } catch (RuntimeException e) {
            release(connection);
            if (e instanceof JdbcSetupException unsuitable) {
                refusal = unsuitable;
            }
            throw e instanceof SyncException
                    ? e
                    : new BackendUnavailableException("cannot connect to the database: " + e, e);
        }
    }

    /** Opens a connection if the server is read-only. That server may be stale, so the node neither follows it nor learns from it. */
    public Optional<Session> connectIfReadOnly(Duration timeout) {
        Connection connection = null;
        PostgresDialect opened = null;
        try {
            Admitted admitted = admit(timeout);
            connection = admitted.connection();
            PostgresDialect known = dialect;
            opened = PostgresSchema.openIfReadOnly(
                    connection,
                    admitted.session().pooled(),
                    known == null ? settings : settings.boundTo(known.schema()));
            return opened == null ? Optional.empty() : Optional.of(new Session(connection, opened));
        } catch (SQLException e) {
            abandon(connection);
            throw new BackendUnavailableException("cannot connect to the database: " + reason(e), e);
        } finally {
            if (opened == null) {
                release(connection);
            }
        }
    }

    /** Opens a connection within the node's limit. Uses no table, so a lock cannot make it wait. */
    private Admitted admit(Duration timeout) throws SQLException {
        boolean probes = limit.beginAttempt();
        Connection connection = null;
        try {
            connection = dataSource.getConnection();
            open.add(connection); // before the check, so that a concurrent close() cannot miss the connection
            if (closed) {
                throw new ServiceClosedException("the backend is closed");
            }
            connection.setAutoCommit(true);
            setTimeout(connection, timeout);
            PostgresSession session = PostgresSession.of(connection);
            limit.admit(connection, session.name());
            return new Admitted(connection, session);
        } catch (SQLException | RuntimeException e) {
            release(connection);
            throw e;
        } finally {
            if (probes) {
                limit.endProbe();
            }
        }
    }

    public void recreateSchema() {
        release(connect(JdbcSettings.SETUP_TIMEOUT, settings::withSchema).connection());
    }

    /** Returns the connections to another server, on which the node would watch other heads than those that it writes. */
    private List<Connection> moveTo(String identity, Connection connection) {
        synchronized (onServer) {
            List<Connection> former = identity.equals(server) ? List.of() : List.copyOf(onServer);
            server = identity;
            onServer.add(connection);
            return former;
        }
    }

    /** Returns whether a call has failed because of an error of this kind. */
    public boolean hasFailedWith(Throwable failure, PostgresDialect.ErrorKind kind) {
        PostgresDialect known = dialect;
        return known != null
                && failure instanceof NotAppliedException
                && failure.getCause() instanceof SQLException error
                && known.classify(error) == kind;
    }

    private void warnIfLimited(SQLException error) {
        PostgresDialect known = dialect;
        long now = System.nanoTime();
        long next = nextWarning.get();
        if (known != null
                && known.classify(error) == PostgresDialect.ErrorKind.CONNECTION_LIMIT
                && now - next >= 0
                && nextWarning.compareAndSet(next, now + WARNING_INTERVAL.toNanos())) {
            JdbcLogEvent.CONNECTION_LIMIT.on(log).log("The database accepts no further connection: {}", reason(error));
        }
    }

    /** Closes a connection that {@link #connect} has opened. */
    public void release(@Nullable Connection connection) {
        if (connection != null && open.remove(connection)) {
            onServer.remove(connection);
            limit.onClosed(connection);
            try {
                connection.close();
            } catch (SQLException e) {
                log.debug("Closing a connection failed", e);
            }
        }
    }

    /** Closes a connection whose failed statement may still run in the server. */
    private void abandon(@Nullable Connection connection) {
        if (connection != null) {
            limit.onAbandoned(connection);
            release(connection);
        }
    }

    /** Stops waiting for the statement of a connection, if there is one, and closes the connection. The statement keeps running. */
    public void abort(Connection connection) {
        limit.onAbandoned(connection);
        try {
            connection.abort(Runnable::run);
        } catch (SQLException e) {
            log.debug("Aborting a connection failed", e);
        }
        release(connection);
    }

    /** Aborts the remaining connections and refuses new ones. */
    public void close() {
        closed = true;
        open.forEach(this::abort);
    }

    /**
     * Returns whether the server has reported the error and is ready for the next statement. Only then has it certainly
     * rolled back the call. A fatal error may follow the commit, and the driver's own errors may follow the reply.
     */
    static boolean isRolledBack(Session session, SQLException error) {
        try {
            return session.dialect().isFromServer(error) && session.connection().isValid(2);
        } catch (SQLException e) {
            return false;
        }
    }

    static boolean isAlive(Session session) {
        try {
            return session.connection().isValid(1);
        } catch (SQLException e) {
            return false;
        }
    }

    /** Returns the exception for a call that had no effect. */
    public static NotAppliedException notApplied(String action, PostgresDialect dialect, SQLException error) {
        if (dialect.evictions().wasAborted(error)) {
            return new RejectedException(
                    "an earlier statement has aborted the transaction, so " + action
                            + " failed; do not catch the exception of a statement without rolling back to a savepoint",
                    error);
        }
        PostgresDialect.ErrorKind kind = dialect.classify(error);
        if (kind == PostgresDialect.ErrorKind.LOCKED) {
            NotAppliedException busy =
                    BackendUnavailableException.busy(action + " failed: another transaction holds its lock");
            busy.initCause(error);
            return busy;
        }
        String message = action + " failed: " + reason(error);
        return kind == PostgresDialect.ErrorKind.PERMANENT
                ? new RejectedException(message, error)
                : new BackendUnavailableException(message, error);
    }

    /** Describes an error without quoting stored values. */
    public static String reason(SQLException error) {
        return PostgresDialect.reason(error);
    }

    private static void setTimeout(Connection connection, Duration timeout) throws SQLException {
        try {
            connection.setNetworkTimeout(Runnable::run, Math.toIntExact(timeout.toMillis()));
        } catch (SQLFeatureNotSupportedException e) {
            log.debug("The driver has no network timeout", e); // PostgresSession.of rejects its database
        }
    }
}
