package io.distsync.backend.jdbc.internal.connection;

import io.distsync.backend.jdbc.internal.postgres.PostgresDialect;
import io.distsync.backend.jdbc.internal.postgres.PostgresPooler;
import io.distsync.error.NotAppliedException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Limits the wait of a transaction for a call on a connection of the node. Behind a pooler, both draw on the same server
 * connections, so the waiting transactions may hold all of them. Thread-safe.
 */
public record SecondConnection(Database database, Workers workers) {

    private static final Duration PROBE_AFTER = Duration.ofMillis(200);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    public boolean isPooled() {
        PostgresDialect dialect = database.dialect();
        return dialect != null && dialect.isPooled();
    }

    /** Waits for the call, and throws if it has no connection. It may be waiting for a lock instead, so a probe decides. */
    public void requireFor(String action, CompletableFuture<?> call) {
        while (!endsWithin(call, PROBE_AFTER)) {
            if (isPooled() && !endsWithin(CompletableFuture.anyOf(call, probe()), PROBE_TIMEOUT)) {
                throw missing(action, PROBE_TIMEOUT);
            }
        }
    }

    /** Throws if the node's first connection does not open in time, and the transaction's connection leads to a pooler. */
    public void requireFirst(Connection transaction, Duration timeout) {
        try {
            if (PostgresPooler.hasAccepted(transaction) && !endsWithin(probe(), timeout)) {
                throw missing("joining a transaction before the node has connected", timeout);
            }
        } catch (SQLException e) {
            throw new NotAppliedException("joining the transaction failed: " + Database.reason(e), e);
        }
    }

    private CompletableFuture<?> probe() {
        return workers.submit("the probe of the pooler", Workers.Effect.NONE, PostgresDialect::readClock);
    }

    private static boolean endsWithin(CompletableFuture<?> call, Duration limit) {
        try {
            call.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NotAppliedException("interrupted while waiting for a second connection", e);
        } catch (ExecutionException | TimeoutException e) {
            // The caller reports the failure of the call.
        }
        return call.isDone();
    }

    private static NotAppliedException missing(String action, Duration waited) {
        return NotAppliedException.transientFailure(
                action + " needs a second connection, but none has answered through the pooler within "
                        + waited.toMillis()
                        + " ms; make its pool larger than the number of concurrent transactions,"
                        + " or point sync.jdbc.url directly at PostgreSQL",
                new TimeoutException());
    }
}
