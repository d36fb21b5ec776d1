package io.distsync.backend.jdbc.internal.connection;

import io.distsync.backend.jdbc.internal.postgres.PostgresDialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a connection of the application is in a transaction on the database of the store. Another database may have the
 * same tables, so its commits would succeed and never reach a reader. Each physical connection is compared once
 * with each server of the store. Thread-safe.
 */
public final class JoinableConnections {

    /** The identity of the store, which holds until the backend connects to another server. */
    private record Known(String server, String identity) {}

    private final Database database;
    private final Workers workers;
    private final SecondConnection second;
    private final Map<Object, String> comparedWith = Collections.synchronizedMap(new WeakHashMap<>());

    private volatile @Nullable Known store;

    public JoinableConnections(Database database, Workers workers, SecondConnection second) {
        this.database = database;
        this.workers = workers;
        this.second = second;
    }

    /** Throws {@link IllegalStateException} if the connection is unsuitable. */
    public void check(Connection connection, PostgresDialect dialect) {
        try {
            if (connection.getAutoCommit()) {
                throw new IllegalStateException("the connection is in auto-commit mode, so it has no transaction");
            }
            if (connection.isReadOnly()) {
                throw new IllegalStateException("the connection is read-only");
            }
            String server = database.server();
            Object physical = dialect.physical(connection);
            if (physical == null
                    || !(server.equals(comparedWith.get(physical)) || isStore(dialect.identify(connection)))) {
                throw new IllegalStateException(
                        "the connection leads to another database or server than the connections of the store");
            }
            comparedWith.put(physical, server);
        } catch (SQLException e) {
            throw Database.notApplied("joining the transaction", dialect, e);
        }
    }

    /** Asks the store again after a mismatch, because a restart or a failover changes its identity. */
    public boolean isStore(String identity) {
        String server = database.server();
        Known known = store;
        if (identity.equals(known != null && known.server().equals(server) ? known.identity() : server)) {
            return true;
        }
        String action = "identifying the database";
        CompletableFuture<String> current = workers.submitUrgent(action, Workers.Effect.NONE, PostgresDialect::identify)
                .thenApply(found -> {
                    store = new Known(server, found);
                    return found;
                });
        second.requireFor(action, current);
        return identity.equals(Workers.join(current));
    }
}
