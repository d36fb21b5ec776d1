package io.distsync.backend.jdbc.internal;

import io.distsync.logging.DocumentedLogEvent;
import org.slf4j.event.Level;

/** The events that the JDBC backend logs. */
public enum JdbcLogEvent implements DocumentedLogEvent {
    CONNECTED("sync.jdbc.connected", Level.INFO, "the connection to the database is ready"),
    UNREACHABLE("sync.jdbc.unreachable", Level.WARN, "the heartbeat of the database failed; logged once per outage"),
    CONNECTION_LIMIT(
            "sync.jdbc.connection_limit",
            Level.WARN,
            "the node continues with the connections that it has; logged once a minute"),
    ABANDONED_SESSIONS(
            "sync.jdbc.abandoned_sessions",
            Level.WARN,
            "statements that timed out still run, as when the synchronous standby is away; logged once until they end"),
    REPLACED(
            "sync.jdbc.replaced",
            Level.INFO,
            "the database was restarted, promoted or restored; the next commit to each topic opens a new epoch"),
    SCHEMA_CREATED("sync.jdbc.schema_created", Level.INFO, "this node has created the tables and functions"),
    SCHEMA_MIGRATED(
            "sync.jdbc.schema_migrated", Level.INFO, "this node has brought the tables to the layout of its release"),
    POLLING(
            "sync.jdbc.polling",
            Level.INFO,
            "notifications do not arrive, as behind PgBouncer, so the node polls for changes"),
    EVICTION_NOT_STORED(
            "sync.jdbc.eviction_not_stored",
            Level.WARN,
            "a transaction may not insert into sync_eviction, so a crash can lose its cache evictions; logged once"),
    SWEEP_FAILED("sync.jdbc.sweep_failed", Level.WARN, "expiry is delayed; logged once until a sweep succeeds");

    @SuppressWarnings("ImmutableEnumChecker") // The definition is immutable.
    private final Definition definition;

    JdbcLogEvent(String id, Level level, String meaning) {
        this.definition = new Definition(id, level, meaning);
    }

    @Override
    public Definition definition() {
        return definition;
    }
}
