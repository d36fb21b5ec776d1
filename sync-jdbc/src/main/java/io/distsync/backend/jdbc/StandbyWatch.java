package io.distsync.backend.jdbc;

import io.distsync.backend.jdbc.internal.JdbcSettings;
import io.distsync.backend.jdbc.internal.postgres.PostgresDialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Notices that the synchronous standby is away, because a commit of any node waits for it throughout a heartbeat. No expiry and
 * no eviction can then reach this node. The checks must not overlap.
 */
final class StandbyWatch {

    private static final String CACHE_INVALIDATIONS = "sync-cache-invalidations";

    private final JdbcSettings settings;

    private volatile Set<String> waiting = Set.of();
    private volatile long lastCheckNanos = System.nanoTime();
    private volatile boolean away;

    StandbyWatch(JdbcSettings settings) {
        this.settings = settings;
    }

    /** A server without a synchronous standby needs a check only until the last waiting commit has ended. */
    boolean isDue(PostgresDialect.Pulse pulse) {
        return (pulse.synchronous() || !waiting.isEmpty())
                && System.nanoTime() - lastCheckNanos >= settings.heartbeat().toNanos();
    }

    /** Reads the topics that cannot be current. */
    Set<String> stalledTopics(PostgresDialect dialect, Connection connection) throws SQLException {
        Set<String> before = waiting;
        waiting = dialect.unconfirmedCommits(connection);
        lastCheckNanos = System.nanoTime();
        away = !Collections.disjoint(before, waiting);
        Set<String> stalled = new HashSet<>();
        if (away) {
            stalled.addAll(dialect.overdueTopics(connection));
            stalled.add(settings.stored(CACHE_INVALIDATIONS));
        }
        return stalled;
    }

    Map<String, String> details() {
        return away ? Map.of("problem", "commits are waiting for the synchronous standby") : Map.of();
    }
}
