package io.distsync.backend.jdbc;

import io.distsync.backend.jdbc.internal.JdbcLogEvent;
import io.distsync.backend.jdbc.internal.JdbcSettings;
import io.distsync.backend.jdbc.internal.connection.Database;
import io.distsync.backend.jdbc.internal.connection.Lanes;
import io.distsync.backend.jdbc.internal.connection.Workers;
import io.distsync.backend.jdbc.internal.dialect.Dialect;
import io.distsync.backend.jdbc.internal.postgres.PostgresSchema;
import io.distsync.backend.jdbc.internal.postgres.PostgresScript;
import io.distsync.error.ServiceClosedException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Brings the tables to the layout of this release, or reports the script that they need (ADR 0049). Thread-safe. */
final class Migration {

    private static final Logger log = LoggerFactory.getLogger(Migration.class);
    /** Doubles with each failure, because an attempt that waits for a table delays the calls to that table. */
    private static final Duration RETRY_AFTER = Duration.ofSeconds(5);

    private static final int MAX_DOUBLINGS = 6;

    private final Database database;
    private final Workers workers;

    // The monitor of this object guards these fields.
    private CompletableFuture<?> attempt = CompletableFuture.completedFuture(null);
    private long nextAttemptNanos = System.nanoTime();
    private boolean mayRun;
    private int failures;
    private boolean reported;

    Migration(Database database, Workers workers, JdbcSettings settings) {
        this.database = database;
        this.workers = workers;
        this.mayRun = settings.createSchema();
    }

    /** Acts on the layout that a heartbeat has found. */
    synchronized void onLayout(int layout) {
        database.setLayout(layout);
        var unused = runIfDue();
        if (layout < PostgresSchema.LAYOUT && !mayRun && attempt.isDone()) {
            report("");
        }
    }

    /** Starts the script if it is needed and allowed. The future completes normally when no attempt is running. */
    synchronized CompletableFuture<?> runIfDue() {
        // If an earlier layout returns, a dump is being restored, and the node must not interfere.
        mayRun &= database.layout() < PostgresSchema.LAYOUT;
        if (mayRun && attempt.isDone() && System.nanoTime() - nextAttemptNanos >= 0) {
            nextAttemptNanos = System.nanoTime() + (RETRY_AFTER.toNanos() << Math.min(failures, MAX_DOUBLINGS));
            attempt = workers.submit("the migration", Workers.Effect.NONE, Dialect::migrate)
                    .thenAccept(database::setLayout)
                    .exceptionally(failure -> {
                        onFailure(Lanes.cause(failure));
                        return null;
                    });
        }
        return attempt;
    }

    private synchronized void onFailure(Throwable failure) {
        if (!(failure instanceof ServiceClosedException)) {
            mayRun &= !database.hasFailedWith(failure, Dialect.ErrorKind.PERMANENT);
            if (!mayRun || ++failures > 1) { // the first attempt may only have waited for another node
                report(" (" + failure.getMessage() + (mayRun ? "; this node will try again)" : ")"));
            }
        }
    }

    private void report(String cause) {
        int layout = database.layout();
        if (!reported && layout < PostgresSchema.LAYOUT) {
            reported = true;
            JdbcLogEvent.MIGRATION_NEEDED
                    .on(log)
                    .log(
                            "The distsync tables have layout {}; run {} as their owner{}",
                            layout,
                            PostgresScript.locationsAfter(layout),
                            cause);
        }
    }

    /** Returns facts for operators. */
    Map<String, String> details() {
        int layout = database.layout();
        if (layout == 0) {
            return Map.of();
        }
        return layout < PostgresSchema.LAYOUT
                ? Map.of(
                        "layout",
                        String.valueOf(layout),
                        "neededScript",
                        PostgresScript.after(layout).get(0).location())
                : Map.of("layout", String.valueOf(layout));
    }
}
