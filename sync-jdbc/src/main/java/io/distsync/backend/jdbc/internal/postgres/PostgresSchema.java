package io.distsync.backend.jdbc.internal.postgres;

import io.distsync.backend.jdbc.JdbcSetupException;
import io.distsync.backend.jdbc.internal.JdbcLogEvent;
import io.distsync.backend.jdbc.internal.JdbcSettings;
import io.distsync.error.RejectedException;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds, creates, migrates and checks the tables and functions in PostgreSQL. */
public final class PostgresSchema {

    private static final int LAYOUT = 4;

    private static final int OLDEST_SERVER = 14;

    private static final Logger log = LoggerFactory.getLogger(PostgresSchema.class);

    private static final String INSUFFICIENT_PRIVILEGE = "42501";

    private static final String STATEMENT_TIMEOUT = "57014";

    /** Ends the wait for a table before the connection times out. */
    private static final Duration SCRIPT_TIMEOUT = JdbcSettings.SETUP_TIMEOUT.minusSeconds(10);

    /** The key of the advisory lock that serializes the runs of the script. It is "distsync" in ASCII. */
    private static final long CREATION_LOCK = 0x6469737473796E63L;

    /** The errors for a relation, a function or a type that already exists. */
    private static final Set<String> DUPLICATES = Set.of("42P07", "42723", "42P13", "42710");

    /** Starts the message of {@code sync_require_complete} in all layouts. Its SQL state also has other causes. */
    private static final String INCOMPLETE = "the distsync tables are incomplete";

    /**
     * Selects the relations and types that have our names. A schema with the type {@code sync_reply} has a store or its remains,
     * because a dump creates that type before the tables, and drops it after them.
     */
    private static final String CLASHES = """
            SELECT string_agg(name, ', ' ORDER BY name) FROM pg_catalog.pg_namespace n, LATERAL (
                SELECT relname FROM pg_catalog.pg_class WHERE relnamespace = n.oid
                UNION SELECT typname FROM pg_catalog.pg_type WHERE typnamespace = n.oid) taken (name)
            WHERE n.nspname = ?::text AND name IN (NAMES) AND NOT EXISTS (
                SELECT FROM pg_catalog.pg_class WHERE relnamespace = n.oid AND relname = 'sync_reply' AND relkind = 'c')""".replace("NAMES", PostgresScript.namesOf("(?:TABLE|INDEX|TYPE)"));

    /** Selects the given schema, or else the first schema of the search path that has the tables. */
    private static final String FIND = """
            SELECT n.nspname FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
            WHERE c.relname = 'sync_store' AND coalesce(n.nspname = ?::text, n.nspname = ANY (current_schemas(false)))
                AND EXISTS (SELECT FROM pg_catalog.pg_attribute WHERE attrelid = c.oid AND attname = 'oldest_layout')
            ORDER BY array_position(current_schemas(false), n.nspname) LIMIT 1""";

    /** Selects the schemas with a store that the user may use. */
    private static final String USABLE_STORES = """
            SELECT string_agg('"' || n.nspname || '"', ', ')
            FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
            WHERE c.relname = 'sync_store' AND n.nspname <> ?::text AND has_schema_privilege(n.oid, 'USAGE')
                AND EXISTS (SELECT FROM pg_catalog.pg_attribute WHERE attrelid = c.oid AND attname = 'oldest_layout')
                AND has_table_privilege(c.oid, 'SELECT')""";

    private static final String MISSING_PRIVILEGES = """
            SELECT string_agg(lacking, ', ') FROM pg_catalog.pg_namespace n, LATERAL (
                SELECT privilege || ' on ' || relname
                FROM pg_catalog.pg_class, unnest(ARRAY['SELECT', 'INSERT', 'UPDATE', 'DELETE']) privilege
                WHERE relnamespace = n.oid AND NOT has_table_privilege(oid, privilege) AND relname IN (TABLES)
                UNION ALL
                SELECT 'EXECUTE on ' || proname FROM pg_catalog.pg_proc
                WHERE pronamespace = n.oid AND proname LIKE 'sync!_%' ESCAPE '!' AND proname::text = ANY (ARRAY[FUNCTIONS])
                    AND NOT has_function_privilege(oid, 'EXECUTE')) missing (lacking)
            WHERE n.nspname = ?::text""".replace("FUNCTIONS", PostgresScript.namesOf("FUNCTION"))
            .replace("TABLES", PostgresScript.namesOf("TABLE"));

    /** A function keeps its search path when its schema is renamed or copied, and would then use other tables. */
    private static final String USES_OWN_TABLES = """
            SELECT (bool_or(p.proname = 'sync_commit')
                AND bool_and('search_path=' || quote_ident(n.nspname) || ', pg_temp' = ANY (p.proconfig)))::text
            FROM pg_catalog.pg_proc p JOIN pg_catalog.pg_namespace n ON n.oid = p.pronamespace
            WHERE n.nspname = ?::text AND p.proname IN ('sync_commit', 'sync_use_turn', 'sync_await_turn')
                AND p.proconfig IS NOT NULL""";

    private PostgresSchema() {}

    /**
     * Checks the database of a new connection, prepares the connection, and creates or migrates the tables if the settings allow it.
     *
     * @throws JdbcSetupException if the database or its schema is unsuitable
     */
    public static PostgresDialect open(Connection connection, boolean pooled, JdbcSettings settings)
            throws SQLException {
        if ("true".equals(queryText(connection, "SELECT pg_is_in_recovery()::text"))) {
            throw new SQLException("the server is a standby, but distsync needs the primary", "25006");
        }
        requireWritable(queryText(connection, "SHOW transaction_read_only"));
        String schema = queryText(connection, FIND, settings.schema());
        if (schema == null) {
            schema = create(connection, pooled, settings);
        }
        int layout = check(connection, pooled, schema);
        if (layout < LAYOUT && settings.createSchema()) {
            migrate(connection, pooled, schema, layout);
        } else if (settings.sweeps()) { // The configuration import reads before the application's migrations have run.
            requireMigrated(schema, layout);
        }
        if (!pooled) { // a client that stops reading a large reply would hold its locks for ever
            queryText(connection, "SELECT set_config('tcp_user_timeout', '10s', false)");
        }
        return new PostgresDialect(
                schema,
                settings.secondLook(),
                "read committed".equals(queryText(connection, "SHOW default_transaction_isolation")),
                pooled);
    }

    static void checkProduct(DatabaseMetaData database) throws SQLException {
        String product = database.getDatabaseProductName();
        if (!product.equals("PostgreSQL") || database.getDatabaseMajorVersion() < OLDEST_SERVER) {
            throw new JdbcSetupException(
                    JdbcSetupException.Problem.UNSUPPORTED_DATABASE,
                    "distsync needs PostgreSQL " + OLDEST_SERVER + " or later, but the database is " + product + " "
                            + database.getDatabaseProductVersion());
        }
    }

    /** Checks the schema of a read-only server. Returns {@code null} if the server is writable. */
    public static @Nullable PostgresDialect openIfReadOnly(Connection connection, boolean pooled, JdbcSettings settings)
            throws SQLException {
        if (!"on".equals(queryText(connection, "SHOW transaction_read_only"))) {
            return null;
        }
        String schema = queryText(connection, FIND, settings.schema());
        if (schema == null) {
            throw new RejectedException("the read-only server has no distsync tables");
        }
        requireMigrated(schema, check(connection, pooled, schema));
        return new PostgresDialect(schema, settings.secondLook(), true, pooled);
    }

    /** Throws if {@code transaction_read_only} is on, as it is on the former primary after a blue/green switch. */
    private static void requireWritable(@Nullable String readOnly) throws SQLException {
        if ("on".equals(readOnly)) {
            throw new SQLTransientException(
                    "the server is read-only, but distsync needs the primary, except for a backup with allowReadOnly",
                    "25006");
        }
    }

    /** Throws if this release cannot use a store with these layouts. */
    static void checkLayout(String schema, int layout, int oldestLayout) {
        if (layout < 1 || oldestLayout > LAYOUT) {
            throw new JdbcSetupException(
                    JdbcSetupException.Problem.UNKNOWN_LAYOUT,
                    "the distsync tables in schema " + quote(schema) + " have layout " + layout
                            + ", but this release supports the layouts 1 to " + LAYOUT);
        }
    }

    /** Throws if the tables have an earlier layout. */
    static void requireMigrated(String schema, int layout) {
        if (layout < LAYOUT) {
            throw new JdbcSetupException(JdbcSetupException.Problem.EARLIER_LAYOUT, earlierLayout(schema, layout, ""));
        }
    }

    private static String earlierLayout(String schema, int layout, String failure) {
        return "the distsync tables in schema " + quote(schema) + " have layout " + layout + " instead of " + LAYOUT
                + failure + "; run " + PostgresScript.LOCATION + " as their owner";
    }

    /** Returns the name as a quoted identifier. */
    static String quote(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    private static String create(Connection connection, boolean pooled, JdbcSettings settings) throws SQLException {
        String schema =
                settings.schema() != null ? settings.schema() : queryText(connection, "SELECT current_schema()");
        if (schema == null) {
            throw new JdbcSetupException(
                    JdbcSetupException.Problem.MISSING_SCHEMA,
                    "the search path of the database user contains no schema that exists and that the user may use");
        }
        boolean isChosen = settings.schema() != null && exists(connection, schema);
        String others = isChosen ? null : queryText(connection, USABLE_STORES, schema);
        if (others != null) { // a second store would grant the same locks again
            throw new JdbcSetupException(
                    JdbcSetupException.Problem.AMBIGUOUS_SCHEMA,
                    settings.schema() == null
                            ? "the search path of the database user has no distsync tables, but they exist in schema "
                                    + others + "; set the schema explicitly"
                            : "schema " + quote(schema) + " does not exist, but a distsync store exists in schema "
                                    + others + "; set that schema to keep its data, or run CREATE SCHEMA "
                                    + quote(schema) + " for a separate, empty store");
        }
        String taken = queryText(connection, CLASHES, schema);
        if (taken != null) {
            throw new JdbcSetupException(JdbcSetupException.Problem.NAME_CLASH, clash(schema, taken));
        }
        String missing = "schema " + quote(schema) + " has no distsync tables";
        if (!settings.createSchema()) {
            throw new JdbcSetupException(
                    JdbcSetupException.Problem.MISSING_SCHEMA,
                    missing + "; create them with " + PostgresScript.LOCATION);
        }
        try {
            if (runScript(connection, pooled, schema)) {
                JdbcLogEvent.SCHEMA_CREATED.on(log).log("Created the distsync tables in schema {}", quote(schema));
            }
            return schema;
        } catch (SQLException e) {
            if (DUPLICATES.contains(String.valueOf(e.getSQLState()))) {
                throw new JdbcSetupException(
                        JdbcSetupException.Problem.NAME_CLASH, clash(schema, PostgresDialect.reason(e)), e);
            }
            // Class 42 covers missing privileges.
            if (String.valueOf(e.getSQLState()).startsWith("42") || "3F000".equals(e.getSQLState())) {
                throw new JdbcSetupException(
                        JdbcSetupException.Problem.MISSING_SCHEMA,
                        missing + ", and creating them failed: " + PostgresDialect.reason(e) + "; create them with "
                                + PostgresScript.LOCATION,
                        e);
            }
            throw e;
        }
    }

    private static boolean exists(Connection connection, String schema) throws SQLException {
        return queryText(connection, "SELECT nspname FROM pg_catalog.pg_namespace WHERE nspname = ?::text", schema)
                != null;
    }

    private static void migrate(Connection connection, boolean pooled, String schema, int layout) throws SQLException {
        try {
            if (runScript(connection, pooled, schema)) {
                JdbcLogEvent.SCHEMA_MIGRATED
                        .on(log)
                        .log("Migrated the distsync tables in schema {} to layout {}", quote(schema), LAYOUT);
            }
        } catch (SQLException e) {
            boolean blocked = STATEMENT_TIMEOUT.equals(e.getSQLState());
            if (!blocked && !String.valueOf(e.getSQLState()).startsWith("42")) {
                throw e;
            }
            String cause = blocked
                    ? "a dump or a long transaction has held them for " + SCRIPT_TIMEOUT.toSeconds() + " s"
                    : PostgresDialect.reason(e);
            throw new JdbcSetupException(
                    JdbcSetupException.Problem.EARLIER_LAYOUT,
                    earlierLayout(schema, layout, ", and their migration failed: " + cause),
                    e);
        }
    }

    /** Runs the script, unless another node has done so meanwhile. Returns whether it has run. */
    private static boolean runScript(Connection connection, boolean pooled, String schema) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            // A paused node must not keep the lock. Without a lock_timeout, the script pauses between its attempts.
            statement.execute(
                    "BEGIN ISOLATION LEVEL READ COMMITTED; SET LOCAL idle_in_transaction_session_timeout = 5000;"
                            + " SET LOCAL lock_timeout = 0; SET LOCAL statement_timeout = " + SCRIPT_TIMEOUT.toMillis()
                            + "; SET LOCAL search_path = " + quote(schema));
            statement.execute(
                    PostgresPooler.mark(connection, pooled, "SELECT pg_advisory_xact_lock(" + CREATION_LOCK + ")"));
            if (!exists(connection, schema)) {
                statement.execute("CREATE SCHEMA " + quote(schema));
            }
            boolean needed = queryText(connection, FIND, schema) == null
                    || queryText(connection, "SELECT layout FROM sync_store WHERE layout >= " + LAYOUT) == null;
            statement.execute(
                    (needed ? PostgresScript.text() : "") + PostgresPooler.mark(connection, pooled, "COMMIT"));
            return needed;
        } catch (SQLException e) {
            PostgresDialect.rollBack(connection, e);
            throw e;
        }
    }

    private static String clash(String schema, String names) {
        return "schema " + quote(schema) + " has no distsync store, but already uses a name that distsync needs ("
                + names + "); set another schema for distsync, or restore the store if the object is a part of one";
    }

    /**
     * Throws if a call has failed because the tables are incomplete. A node never completes them, because nothing shows whether
     * the rows of a dump or of a subscription will follow. An empty store would grant held locks again.
     */
    public static void refuseIfIncomplete(RuntimeException failure) {
        if (failure.getCause() instanceof SQLException error
                && PostgresDialect.reason(error).contains(INCOMPLETE)) {
            throw new JdbcSetupException(
                    JdbcSetupException.Problem.INCOMPLETE_TABLES,
                    INCOMPLETE
                            + "; wait for the end of a restore, or call sync_initialize() if they are empty on purpose",
                    error);
        }
    }

    /** Returns the layout if this node can use the schema. */
    private static int check(Connection connection, boolean pooled, String schema) throws SQLException {
        String lacking = queryText(connection, MISSING_PRIVILEGES, schema);
        if (lacking != null) {
            throw new JdbcSetupException(
                    JdbcSetupException.Problem.MISSING_PRIVILEGE,
                    "the database user lacks privileges in schema " + quote(schema) + ": " + lacking);
        }
        int layout;
        String layouts = "SELECT layout, oldest_layout FROM " + quote(schema) + ".sync_store";
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(PostgresPooler.mark(connection, pooled, layouts))) {
            if (!row.next()) {
                throw new SQLException(
                        INCOMPLETE + ", as they are while a dump is being restored; if they were "
                                + "emptied on purpose, call sync_initialize()",
                        "55000");
            }
            layout = row.getInt(1);
            checkLayout(schema, layout, row.getInt(2));
        } catch (SQLException e) {
            if (INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())) {
                throw new JdbcSetupException(
                        JdbcSetupException.Problem.MISSING_PRIVILEGE,
                        "the database user lacks USAGE on schema " + quote(schema),
                        e);
            }
            throw e;
        }
        if (!"true".equals(queryText(connection, USES_OWN_TABLES, schema))) {
            throw new JdbcSetupException(
                    JdbcSetupException.Problem.UNKNOWN_LAYOUT,
                    "the distsync functions in schema " + quote(schema) + " are missing or belong to another schema; "
                            + "after renaming or copying a schema, run " + PostgresScript.LOCATION
                            + " in it");
        }
        return layout;
    }

    private static @Nullable String queryText(Connection connection, String sql) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            return firstValue(statement);
        }
    }

    private static @Nullable String queryText(Connection connection, String sql, @Nullable String argument)
            throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setString(1, argument);
            return firstValue(statement);
        }
    }

    private static @Nullable String firstValue(PreparedStatement statement) throws SQLException {
        try (ResultSet rows = statement.executeQuery()) {
            return rows.next() ? rows.getString(1) : null;
        }
    }
}
