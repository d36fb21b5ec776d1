package io.distsync.backend.jdbc.internal.connection;

import io.distsync.backend.jdbc.internal.postgres.PostgresDialect;
import io.distsync.time.Scheduler;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Abandons calls that are stuck while they send. The network timeout limits only the wait for a reply. On a half-open
 * connection, a request that exceeds the socket's buffer blocks until TCP gives up, which takes about 15 minutes. Thread-safe.
 */
public final class Watchdog {

    private record Watched(long deadline, Runnable onAbandoned) {}

    private final Database database;
    private final Scheduler scheduler;
    private final Duration limit;
    private final Map<Connection, Watched> running = new ConcurrentHashMap<>();
    private final AtomicBoolean started = new AtomicBoolean();

    /** Creates a watchdog that starts with the first call. A call has one timeout to send and one to receive. */
    public Watchdog(Database database, Scheduler scheduler, Duration timeout) {
        this.database = database;
        this.scheduler = scheduler;
        this.limit = timeout.multipliedBy(2);
    }

    /** Returns a call whose connection is aborted if it takes too long. The action runs before that. */
    public <R> Database.Call<R> watch(Database.Call<R> call, Runnable onAbandoned) {
        return (dialect, connection) -> run(call, dialect, connection, onAbandoned);
    }

    private <R> R run(Database.Call<R> call, PostgresDialect dialect, Connection connection, Runnable onAbandoned)
            throws SQLException {
        if (!started.get() && started.compareAndSet(false, true)) {
            scheduler.schedule(this::check, limit);
        }
        running.put(connection, new Watched(System.nanoTime() + limit.toNanos(), onAbandoned));
        try {
            return call.run(dialect, connection);
        } finally {
            running.remove(connection);
        }
    }

    private void check() {
        running.forEach((connection, call) -> {
            if (System.nanoTime() - call.deadline() > 0 && running.remove(connection, call)) {
                abandon(connection, call);
            }
        });
        scheduler.schedule(this::check, limit.dividedBy(4));
    }

    /** Uses a thread of its own, because closing a TLS socket waits for the blocked write. */
    private void abandon(Connection connection, Watched call) {
        Thread thread = new Thread(
                () -> {
                    call.onAbandoned().run();
                    database.abort(connection);
                },
                "distsync-jdbc-abort");
        thread.setDaemon(true);
        thread.start();
    }
}
