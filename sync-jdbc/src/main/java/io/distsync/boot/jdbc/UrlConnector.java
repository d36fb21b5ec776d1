package io.distsync.boot.jdbc;

import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGProperty;
import org.springframework.boot.jdbc.DatabaseDriver;

/** Opens connections with the driver of a JDBC URL. No message contains the URL, because it may contain a password. */
final class UrlConnector implements Connector {

    private static final String POSTGRESQL = "jdbc:postgresql:";

    private final String url;
    private final Driver driver;
    private final Properties properties = new Properties();

    /** @param given the properties of the driver, which take precedence over the defaults of this class */
    UrlConnector(String url, Properties given, Duration timeout) {
        this.url = url;
        this.driver = driverOf(url);
        if (url.startsWith(POSTGRESQL)) {
            Properties parsed = org.postgresql.Driver.parseURL(url, null);
            if (parsed == null) {
                throw JdbcFailures.invalidUrl();
            }
            // These timeouts end an attempt that the caller has abandoned.
            int seconds = (int) timeout.toSeconds() + 1;
            PGProperty.CONNECT_TIMEOUT.set(properties, seconds);
            PGProperty.SOCKET_TIMEOUT.set(properties, seconds);
            if (String.valueOf(PGProperty.PG_HOST.getOrDefault(parsed)).contains(",")) {
                PGProperty.TARGET_SERVER_TYPE.set(properties, "primary");
            }
        }
        given.forEach((name, value) -> properties.setProperty(name.toString(), value.toString()));
    }

    /** Returns whether the URL certainly leads to another product. The URL of a wrapping driver names its target. */
    static boolean isOtherDatabase(String url) {
        return url.startsWith("jdbc:")
                && !url.contains(":postgres")
                && DatabaseDriver.fromJdbcUrl(url) != DatabaseDriver.UNKNOWN;
    }

    private static Driver driverOf(String url) {
        if (url.startsWith(POSTGRESQL)) {
            return new org.postgresql.Driver();
        }
        if (isOtherDatabase(url)) {
            throw JdbcFailures.otherDatabase(DatabaseDriver.fromJdbcUrl(url).name());
        }
        try {
            return DriverManager.getDriver(url);
        } catch (SQLException e) {
            throw JdbcFailures.invalidUrl();
        }
    }

    /** Returns a connector whose own credentials are the given ones. */
    static UrlConnector of(String url, @Nullable String username, @Nullable String password, Duration timeout) {
        return new UrlConnector(url, withCredentials(new Properties(), username, password), timeout);
    }

    @Override
    public Connection connect(@Nullable String username, @Nullable String password) throws SQLException {
        return driver.connect(url, withCredentials(properties, username, password));
    }

    private static Properties withCredentials(Properties base, @Nullable String username, @Nullable String password) {
        Properties copy = new Properties();
        copy.putAll(base);
        if (username != null) {
            copy.setProperty("user", username);
        }
        if (password != null) {
            copy.setProperty("password", password);
        }
        return copy;
    }
}
