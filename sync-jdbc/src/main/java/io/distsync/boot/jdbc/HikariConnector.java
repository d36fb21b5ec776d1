package io.distsync.boot.jdbc;

import com.zaxxer.hikari.HikariCredentialsProvider;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import com.zaxxer.hikari.util.PropertyElf;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.util.ClassUtils;

/** Opens connections as a HikariCP pool does, but outside the pool. The pool need not be running. */
final class HikariConnector implements Connector {

    /** With this system property, HikariCP calls the getters that a subclass may override. */
    private static final String USES_GETTERS = "com.zaxxer.hikari.legacy.supportUserPassDataSourceOverride";

    private final HikariDataSource pool;
    private final Connector target;

    private HikariConnector(HikariDataSource pool, Connector target) {
        this.pool = pool;
        this.target = target;
    }

    /** Returns a connector, or {@code null} if the source is no HikariCP pool or takes its connections from JNDI. */
    static @Nullable Connector of(DataSource source, Duration timeout) {
        HikariDataSource pool = Connectors.unwrap(source, HikariDataSource.class);
        if (pool == null) {
            return null;
        }
        if (pool.getDataSource() != null) {
            Connectors.rejectRouting(pool.getDataSource());
            return new HikariConnector(pool, Connector.of(pool.getDataSource()));
        }
        if (pool.getDataSourceClassName() != null) {
            DataSource nested = BeanUtils.instantiateClass(
                    ClassUtils.resolveClassName(pool.getDataSourceClassName(), null), DataSource.class);
            PropertyElf.setTargetFromProperties(nested, pool.getDataSourceProperties());
            return new HikariConnector(pool, Connector.of(nested));
        }
        return pool.getJdbcUrl() == null
                ? null
                : new HikariConnector(
                        pool, new UrlConnector(pool.getJdbcUrl(), pool.getDataSourceProperties(), timeout));
    }

    @Override
    public Connection connect(@Nullable String username, @Nullable String password) throws SQLException {
        Credentials credentials = username == null ? currentCredentials() : Credentials.of(username, password);
        Connection connection = target.connect(credentials.getUsername(), credentials.getPassword());
        try {
            if (pool.getSchema() != null) {
                connection.setSchema(pool.getSchema());
            }
            if (pool.getConnectionInitSql() != null) {
                try (Statement statement = connection.createStatement()) {
                    statement.execute(pool.getConnectionInitSql());
                }
            }
            return connection;
        } catch (SQLException | RuntimeException e) {
            JdbcUtils.closeConnection(connection);
            throw e;
        }
    }

    /** The application may rotate the credentials at any time. */
    private Credentials currentCredentials() {
        HikariCredentialsProvider provider = pool.getCredentialsProvider();
        if (provider != null) {
            return provider.getCredentials();
        }
        return Boolean.getBoolean(USES_GETTERS)
                ? Credentials.of(pool.getUsername(), pool.getPassword())
                : pool.getCredentials();
    }
}
