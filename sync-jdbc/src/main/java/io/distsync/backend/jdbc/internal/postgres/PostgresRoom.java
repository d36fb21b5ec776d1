package io.distsync.backend.jdbc.internal.postgres;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/** Counts the free connections of a server, and the nodes in all its databases. Each node holds a shared advisory lock. */
final class PostgresRoom {

    /** The keys of the lock are "dist" and "node" in ASCII. */
    private static final String MEASURE = """
            SELECT least(
                    current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
                        - coalesce(current_setting('reserved_connections', true)::int, 0) - used.total,
                    (SELECT nullif(rolconnlimit, -1) FROM pg_catalog.pg_roles WHERE rolname = session_user) - used.by_user,
                    (SELECT nullif(datconnlimit, -1) FROM pg_catalog.pg_database WHERE datname = current_database())
                        - used.in_database),
                (SELECT count(*) + 1 FROM pg_catalog.pg_locks
                    WHERE locktype = 'advisory' AND classid = 1684632436 AND objid = 1852793957 AND pid <> pg_backend_pid()),
                CASE WHEN ? THEN pg_try_advisory_lock_shared(1684632436, 1852793957) END
            FROM (
                SELECT count(*) AS total, count(*) FILTER (WHERE usename = session_user) AS by_user,
                    count(*) FILTER (WHERE datname = current_database()) AS in_database
                FROM pg_catalog.pg_stat_activity WHERE datname IS NOT NULL AND usename IS NOT NULL) used""";

    private static final String INSUFFICIENT_PRIVILEGE = "42501";

    private PostgresRoom() {}

    /** Implements {@link PostgresDialect#measureRoom}. A server that hides the numbers counts as unlimited. */
    static PostgresDialect.Room measure(Connection connection, boolean register) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(MEASURE)) {
            statement.setBoolean(1, register);
            try (ResultSet row = PostgresDialect.only(statement.executeQuery())) {
                return new PostgresDialect.Room(Math.max(0, row.getInt(1)), row.getInt(2));
            }
        } catch (SQLException e) {
            if (INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())) {
                return PostgresDialect.Room.UNLIMITED;
            }
            throw e;
        }
    }
}
