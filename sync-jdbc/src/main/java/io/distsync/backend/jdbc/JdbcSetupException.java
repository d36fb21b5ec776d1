package io.distsync.backend.jdbc;

import io.distsync.error.NotAppliedException;
import io.distsync.error.RejectedException;

/**
 * Indicates that the database or its schema is unsuitable. {@link JdbcSyncBackend#connect()} throws this exception. The
 * operations of a backend fail with a {@link RejectedException} that has it as the cause.
 */
public final class JdbcSetupException extends NotAppliedException {

    /** The reason why the backend cannot use the database. */
    public enum Problem {
        /** The backend does not support the database product or its version. */
        UNSUPPORTED_DATABASE,
        /** The tables do not exist, and the backend may not or cannot create them. */
        MISSING_SCHEMA,
        /** No schema is set, and the tables exist only in a schema outside the search path. */
        AMBIGUOUS_SCHEMA,
        /** The tables have a layout that this release cannot use. */
        UNKNOWN_LAYOUT,
        /** The tables have an earlier layout, and the backend may not or cannot migrate them. */
        EARLIER_LAYOUT,
        /** The database user lacks a privilege on the schema, a table or a function. */
        MISSING_PRIVILEGE,
        /** The tables exist, but lack their rows or keys, as after a schema-only dump or during a restore. */
        INCOMPLETE_TABLES,
        /** The schema has no store, but an object with a name that distsync needs. */
        NAME_CLASH
    }

    private final Problem problem;

    /** Creates an exception for a problem. */
    public JdbcSetupException(Problem problem, String message) {
        super(message);
        this.problem = problem;
    }

    /** Creates an exception for a problem that an error of the database has revealed. */
    public JdbcSetupException(Problem problem, String message, Throwable cause) {
        super(message, cause);
        this.problem = problem;
    }

    /** Returns the reason why the backend cannot use the database. */
    public Problem problem() {
        return problem;
    }
}
