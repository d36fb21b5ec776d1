package io.distsync.benchmarks.postgres;

import io.distsync.benchmarks.runner.Checks;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import javax.sql.DataSource;

/**
 * An application's connection pool. Every statement is a prepared statement, which the driver keeps on the server from
 * its fifth use on a connection.
 */
record Pool(DataSource dataSource) {

    /** The statements for one connection. */
    interface Work {

        void run(Connection connection) throws SQLException;
    }

    /** Runs the work in auto-commit mode. */
    void run(Work work) {
        try (Connection connection = dataSource.getConnection()) {
            work.run(connection);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Runs the work in a transaction. The driver sends {@code BEGIN} together with the first statement. */
    void inTransaction(Work work) {
        run(connection -> {
            connection.setAutoCommit(false);
            work.run(connection);
            connection.commit();
        });
    }

    /** Returns the only value of a query. */
    String query(String sql, String... parameters) {
        try (Connection connection = dataSource.getConnection()) {
            return query(connection, sql, parameters);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the only value of a query on the connection. */
    static String query(Connection connection, String sql, String... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            bind(statement, parameters);
            try (ResultSet rows = statement.executeQuery()) {
                Checks.require("the query finds a row", rows.next());
                return rows.getString(1);
            }
        }
    }

    /** Runs a statement on the connection. Returns the number of changed rows, or -1 for a query. */
    static int execute(Connection connection, String sql, String... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            bind(statement, parameters);
            statement.execute();
            return statement.getUpdateCount();
        }
    }

    private static void bind(PreparedStatement statement, String... parameters) throws SQLException {
        for (int i = 0; i < parameters.length; i++) {
            statement.setString(i + 1, parameters[i]);
        }
    }
}
