package io.distsync.boot.jdbc;

import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.boot.autoconfigure.SyncProperties;
import java.time.Duration;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.StringUtils;
import org.springframework.util.unit.DataSize;

/**
 * Configuration properties for PostgreSQL mode.
 *
 * @param url JDBC URL of the primary server. By default, the connections use the settings of the application's data
 *     source.
 * @param username Database user. Defaults to the user of the application's data source, unless sync.jdbc.url is set.
 * @param password Password of the database user.
 * @param schema Case-sensitive schema of the tables. By default, the tables are looked up in the search path and
 *     created in the current schema.
 * @param createSchema Whether to create or migrate the tables and functions at startup, after Flyway, Liquibase and SQL scripts
 *     have run.
 * @param connections Maximum number of connections for reads and commits. A node opens up to four more, for renewals,
 *     locked topics, waits and notifications. From 1 to 64. Defaults to 4, or fewer while the server has few free connections.
 * @param timeout Time that one attempt waits for a connection, and then for its reply. From 100ms to 5m.
 * @param transactionIdleTimeout Time that a transaction of the application may stay idle once it has locked a topic or
 *     a fence. The server then ends its session. From 100ms to 1h. Defaults to the limit of the session, role or
 *     database, or to a server-wide limit below 5m, or else to 10s.
 */
@ConfigurationProperties(JdbcSyncProperties.PREFIX)
record JdbcSyncProperties(
        @Nullable String url,
        @Nullable String username,
        @Nullable String password,
        @Nullable String schema,
        @DefaultValue("true") boolean createSchema,
        @Nullable Integer connections,
        @DefaultValue("5s") Duration timeout,
        @Nullable Duration transactionIdleTimeout) {

    static final String PREFIX = "sync.jdbc";

    /** An empty value overrides the setting of another file. */
    JdbcSyncProperties {
        url = StringUtils.hasLength(url) ? url : null;
        username = StringUtils.hasLength(username) ? username : null;
        password = StringUtils.hasLength(password) ? password : null;
        schema = StringUtils.hasLength(schema) ? schema : null;
        if (password != null && username == null && url == null) {
            throw new SyncConfigurationException(
                    "sync.jdbc.password is set, but neither sync.jdbc.username nor sync.jdbc.url is.",
                    "Set sync.jdbc.username, or remove sync.jdbc.password.");
        }
    }

    /**
     * Returns a builder with these settings and the common ones. The builder validates them.
     *
     * @throws InvalidSyncPropertyException if a value is invalid
     */
    JdbcSyncBackend.Builder builder(DataSource dataSource, SyncProperties common) {
        JdbcSyncBackend.Builder builder = JdbcSyncBackend.builder(dataSource)
                .prefix(common.prefix())
                .heartbeat(common.heartbeat())
                .createSchema(createSchema);
        if (schema != null) {
            set("sync.jdbc.schema", schema, builder::schema);
        }
        if (connections != null) {
            set("sync.jdbc.connections", connections, builder::connections);
        }
        set("sync.jdbc.timeout", timeout, builder::timeout);
        if (transactionIdleTimeout != null) {
            set("sync.jdbc.transaction-idle-timeout", transactionIdleTimeout, builder::transactionIdleTimeout);
        }
        set("sync.lease.sweep", common.lease().sweep(), builder::sweep);
        if (common.maxPayloadSize().compareTo(DataSize.ofMegabytes(64)) > 0) {
            throw new InvalidSyncPropertyException(
                    "sync.max-payload-size", common.maxPayloadSize(), "must be at most 64MB in PostgreSQL mode");
        }
        return builder.maxPayloadBytes((int) common.maxPayloadSize().toBytes());
    }

    /** The messages of the builder have the form "NAME REQUIREMENT, but is VALUE". */
    private static <T> void set(String property, T value, Consumer<T> setter) {
        try {
            setter.accept(value);
        } catch (IllegalArgumentException e) {
            String[] parts = String.valueOf(e.getMessage()).split(", but is ", 2);
            throw new InvalidSyncPropertyException(
                    property, parts[1].replaceAll("^'|'$", ""), parts[0].substring(parts[0].indexOf(' ') + 1));
        }
    }

    /** Omits the URL and the password, which may be secret. */
    @Override
    public String toString() {
        return "JdbcSyncProperties[schema=" + schema + ", connections=" + connections + "]";
    }
}
