package io.distsync.boot.jdbc;

import io.distsync.backend.jdbc.JdbcSetupException;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.error.NotAppliedException;
import java.util.Collection;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Describes why PostgreSQL mode cannot use the database of the application, and how to correct that. */
final class JdbcFailures {

    private static final String SELECT_DATABASE = "Set sync.jdbc.url, sync.jdbc.username and sync.jdbc.password, or"
            + " annotate a DataSource bean for the primary server with @SyncDataSource.";

    private static final String USE_POSTGRESQL =
            "Point spring.datasource.url or sync.jdbc.url to PostgreSQL 14 or later,"
                    + " or choose another sync.mode. In a test with an embedded database, use @AutoConfigureSync.";

    private JdbcFailures() {}

    static SyncConfigurationException noDataSource() {
        return failure(
                "the application has no DataSource bean",
                "Set spring.datasource.url. Alternatively: " + SELECT_DATABASE);
    }

    static SyncConfigurationException ambiguous(@Nullable Collection<String> names) {
        return failure(
                "the application has several DataSource beans: " + names,
                "Annotate exactly one of them with @SyncDataSource or @Primary, or set sync.jdbc.url.");
    }

    static SyncConfigurationException routing() {
        return failure(
                "the data source routes its connections, so they may lead to several databases", SELECT_DATABASE);
    }

    static SyncConfigurationException cannotCopy(DataSource source) {
        return failure(
                "distsync cannot copy the settings of the data source "
                        + source.getClass().getName()
                        + ". It needs its own connections, so that a full pool cannot delay the renewal of locks",
                SELECT_DATABASE);
    }

    static SyncConfigurationException invalidUrl() {
        return failure(
                "no driver accepts the JDBC URL",
                "Give sync.jdbc.url or spring.datasource.url the form jdbc:postgresql://HOST:PORT/DATABASE.");
    }

    static SyncConfigurationException otherDatabase(String product) {
        return failure("distsync needs PostgreSQL, and the database is " + product, USE_POSTGRESQL);
    }

    static SyncConfigurationException unsuitable(JdbcSetupException cause) {
        return failure(
                cause,
                switch (cause.problem()) {
                    case UNSUPPORTED_DATABASE -> USE_POSTGRESQL;
                    case AMBIGUOUS_SCHEMA ->
                        "Set sync.jdbc.schema to the existing schema to use its store, or create another schema for a separate one, and set that.";
                    case MISSING_SCHEMA ->
                        "Run the script in a migration (with Liquibase, set splitStatements to false)."
                                + " Alternatively, grant the database user CREATE on the schema and"
                                + " set sync.jdbc.create-schema=true. If the tables are in another schema, set"
                                + " sync.jdbc.schema.";
                    case EARLIER_LAYOUT ->
                        "Run the script in a migration (with Liquibase, set splitStatements to false). Alternatively, start"
                                + " a node as the owner of the tables with sync.jdbc.create-schema=true.";
                    case INCOMPLETE_TABLES ->
                        "Start the application when the restore has ended. To begin with an empty store instead, as after a"
                                + " schema-only dump, run SELECT sync_initialize() in the schema of the tables.";
                    case NAME_CLASH ->
                        "If the object belongs to the application, set sync.jdbc.schema to another schema, such as distsync.";
                    case UNKNOWN_LAYOUT ->
                        "Use the release of distsync that has created or migrated the tables, or set sync.jdbc.schema to"
                                + " another schema.";
                    case MISSING_PRIVILEGE ->
                        "Grant the database user USAGE on the schema, and SELECT, INSERT, UPDATE and DELETE on the tables"
                                + " whose names start with sync_.";
                });
    }

    static SyncConfigurationException rejected(NotAppliedException cause) {
        return failure(
                cause,
                "Check the database name, the user and the password in spring.datasource.* or sync.jdbc.*, and the"
                        + " server's pg_hba.conf.");
    }

    static SyncConfigurationException standby(NotAppliedException cause) {
        return failure(
                cause,
                "Point spring.datasource.url or sync.jdbc.url to the primary server, or list all servers in it, as in"
                        + " jdbc:postgresql://first,second/DATABASE.");
    }

    private static SyncConfigurationException failure(NotAppliedException cause, String action) {
        SyncConfigurationException failure = new SyncConfigurationException(
                "sync.mode is 'jdbc', but the database is not usable: " + cause.getMessage() + ".", action);
        failure.initCause(cause);
        return failure;
    }

    private static SyncConfigurationException failure(String problem, String action) {
        return new SyncConfigurationException("sync.mode is 'jdbc', but " + problem + ".", action);
    }
}
