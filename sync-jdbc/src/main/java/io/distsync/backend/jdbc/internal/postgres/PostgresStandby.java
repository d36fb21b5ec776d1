package io.distsync.backend.jdbc.internal.postgres;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Set;

/** Finds the commits of any node that wait for the synchronous standby, and the topics whose expiry they delay. */
final class PostgresStandby {

    /** A commit keeps its locks while it waits. */
    private static final String WAITING = """
            SELECT backend_xid::text FROM pg_catalog.pg_stat_activity a
            WHERE wait_event = 'SyncRep' AND datname = current_database()
                AND EXISTS (SELECT FROM pg_catalog.pg_locks l
                    WHERE l.pid = a.pid AND l.relation = to_regclass(?::text || '.sync_topic'))""";

    private PostgresStandby() {}

    static Set<String> waitingCommits(Connection connection, String schema) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(WAITING)) {
            statement.setString(1, schema);
            return texts(statement);
        } catch (SQLException e) {
            if (!String.valueOf(e.getSQLState()).startsWith("42")) { // the class of missing privileges and objects
                throw e;
            }
            return Set.of();
        }
    }

    static Set<String> overdueTopics(Connection connection, String schema) throws SQLException {
        String query = "SELECT DISTINCT topic FROM " + schema + ".sync_entry WHERE deadline <= (SELECT " + schema
                + ".sync_now())";
        try (PreparedStatement statement = connection.prepareStatement(query)) {
            return texts(statement);
        }
    }

    private static Set<String> texts(PreparedStatement statement) throws SQLException {
        Set<String> texts = new HashSet<>();
        try (ResultSet rows = statement.executeQuery()) {
            while (rows.next()) {
                texts.add(rows.getString(1));
            }
        }
        return texts;
    }
}
