package io.distsync.boot.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTimeoutException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.support.JdbcUtils;

/**
 * The data source of the backend. It names each session, and limits the time for opening a connection. That takes a thread
 * for each attempt, because a login timeout would also change the application's data source.
 */
final class BackendDataSource extends AbstractDataSource {

    private final Connector connector;
    private final JdbcSyncProperties properties;
    private final String sessionName;

    BackendDataSource(Connector connector, JdbcSyncProperties properties, Environment environment) {
        this.connector = connector;
        this.properties = properties;
        this.sessionName = ("distsync " + environment.getProperty("spring.application.name", "")).strip();
    }

    @Override
    public Connection getConnection() throws SQLException {
        long millis = properties.timeout().toMillis();
        CompletableFuture<Connection> attempt = new CompletableFuture<>();
        Thread thread = new Thread(() -> open(attempt), "distsync-jdbc-connect");
        thread.setDaemon(true);
        thread.start();
        try {
            return attempt.orTimeout(millis, TimeUnit.MILLISECONDS).join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof SQLException failure) {
                throw failure;
            }
            throw e.getCause() instanceof TimeoutException
                    ? new SQLTimeoutException("the server has not responded within " + millis + " ms", "08001")
                    : new SQLException(e.getCause());
        }
    }

    @Override
    public Connection getConnection(String username, String password) throws SQLException {
        throw new SQLFeatureNotSupportedException("the backend has only one user");
    }

    private void open(CompletableFuture<Connection> attempt) {
        Connection connection = null;
        try {
            connection = connector.connect(properties.username(), properties.password());
            if (connection.getMetaData().getDatabaseProductName().equals("PostgreSQL")) {
                connection.setClientInfo("ApplicationName", sessionName);
            }
            if (attempt.complete(connection)) {
                return;
            }
        } catch (SQLException | RuntimeException | LinkageError e) {
            attempt.completeExceptionally(e);
        }
        JdbcUtils.closeConnection(connection);
    }
}
