package io.distsync.backend.jdbc.internal.connection;

import io.distsync.backend.jdbc.internal.connection.Database.Session;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection on which one call of a node at a time waits in the server (ADR 0064). It counts against the share of the pool, but
 * no other call uses it, so a wait delays neither a release nor a renewal. No call waits for this connection either: it opens in the
 * background, and a waiter that cannot have it uses notifications. Thread-safe.
 */
public final class WaitConnection {

    private static final Logger log = LoggerFactory.getLogger(WaitConnection.class);

    /** A silent connection stalls a whole queue, so the timeout is not much longer than a wait. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** A new session must plan its statements, which costs more than the waits of a short burst save. */
    private static final Duration KEEP_IDLE = Duration.ofMinutes(1);

    private static final Duration OPEN_INTERVAL = Duration.ofSeconds(1);

    private final Database database;
    private final Workers workers;
    private final ConnectionPool pool;

    // The monitor of this object guards these fields. The monitor of the pool may be taken inside it.
    private @Nullable Session session;
    private boolean enabled;
    private boolean busy;
    private long usedNanos = System.nanoTime() - OPEN_INTERVAL.toNanos();

    public WaitConnection(Database database, Workers workers) {
        this.database = database;
        this.workers = workers;
        this.pool = workers.pool();
    }

    /** Starts the call if the connection is open and free. The call must be safe to repeat. */
    public synchronized <R> Optional<CompletableFuture<R>> trySubmit(Database.Call<R> call) {
        if (!enabled || busy) {
            return Optional.empty();
        }
        Session open = session;
        if (open == null) {
            openIfAffordable();
            return Optional.empty();
        }
        CompletableFuture<R> reply = new CompletableFuture<>();
        busy = pool.tryExecute(() -> run(open, call, reply));
        return busy ? Optional.of(reply) : Optional.empty();
    }

    /** Sets whether calls may wait, and closes a connection that the node does not need or cannot afford. Each heartbeat calls it. */
    public synchronized void setEnabled(boolean value) {
        enabled = value;
        if (session != null && (!enabled || !pool.affordsWaitConnection() || (!busy && isUnusedFor(KEEP_IDLE)))) {
            disconnect();
        }
    }

    private void openIfAffordable() {
        if (isUnusedFor(OPEN_INTERVAL) && pool.affordsWaitConnection()) {
            busy = pool.tryExecute(this::open);
        }
    }

    /** Measures the room again, because many nodes may have started since the last time. */
    private void open() {
        try {
            pool.setRoom(workers.run(
                    "the count of connections",
                    Workers.Effect.NONE,
                    (dialect, connection) -> dialect.measureRoom(connection, false)));
            if (pool.affordsWaitConnection()) {
                onOpened(database.connect(TIMEOUT));
            }
        } catch (RuntimeException e) {
            log.debug("Opening the connection for waits failed", e);
        } finally {
            onFinished();
        }
    }

    private synchronized void onOpened(Session opened) {
        session = opened;
        pool.setWaitConnection(true);
        setEnabled(enabled);
    }

    private <R> void run(Session open, Database.Call<R> call, CompletableFuture<R> reply) {
        try {
            R result = call.run(open.dialect(), open.connection());
            onFinished();
            reply.complete(result);
        } catch (Throwable e) {
            log.debug("A wait in the server failed", e);
            disconnect();
            onFinished();
            reply.completeExceptionally(e);
        }
    }

    private synchronized void onFinished() {
        busy = false;
        usedNanos = System.nanoTime();
    }

    /** Closing a socket can block. If the pool has stopped its threads, the database closes all connections. */
    private synchronized void disconnect() {
        Session closing = session;
        if (closing != null) {
            session = null;
            pool.setWaitConnection(false);
            Runnable close =
                    busy ? () -> database.abort(closing.connection()) : () -> database.release(closing.connection());
            boolean unused = pool.tryExecute(close);
        }
    }

    private boolean isUnusedFor(Duration time) {
        return System.nanoTime() - usedNanos >= time.toNanos();
    }
}
