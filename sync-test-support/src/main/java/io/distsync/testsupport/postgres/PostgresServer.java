package io.distsync.testsupport.postgres;

import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.tier.ServerAccess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

/** A PostgreSQL server in a child process. It trusts the user {@code postgres} and listens on loopback only. */
public final class PostgresServer implements AutoCloseable {

    private static final AtomicInteger DATABASES = new AtomicInteger();
    private static @Nullable PostgresServer shared;

    private final Path folder = Programs.temporaryDirectory("postgres-");
    private final int port = Ports.free();
    private final Process process;

    private PostgresServer() throws IOException {
        Path bin = Path.of("/usr/lib/postgresql/15/bin");
        Path data = folder.resolve("data");
        Programs.run(Programs.unprivileged(
                bin.resolve("initdb"), "-D", data, "-U", "postgres", "-A", "trust", "-E", "UTF8", "--no-sync"));
        process = Programs.builder(Programs.unprivileged(
                        bin.resolve("postgres"), "-D", data, "-p", port, "-h", "127.0.0.1", "-k", "", "-F", "-N", 300))
                .redirectOutput(folder.resolve("server.log").toFile())
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
        while (true) {
            try {
                execute("postgres", "SELECT 1");
                return;
            } catch (IllegalStateException e) {
                if (!process.isAlive()) {
                    throw e;
                }
                LockSupport.parkNanos(10_000_000);
            }
        }
    }

    /** Starts a server with {@code fsync} off. */
    public static PostgresServer start() {
        ServerAccess.require("PostgreSQL");
        try {
            return new PostgresServer();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the server that all tests of this JVM share. It stops when the JVM exits. */
    public static synchronized PostgresServer shared() {
        if (shared == null) {
            shared = start();
        }
        return shared;
    }

    /** Returns the server's port. */
    public int port() {
        return port;
    }

    /** Creates an empty database and returns its unique name. */
    public String createDatabase() {
        String name = "test_" + DATABASES.incrementAndGet();
        execute("postgres", "CREATE DATABASE " + name);
        return name;
    }

    /** Returns the JDBC URL of a database, including the user. */
    public String url(String database) {
        return url(port, database);
    }

    /** Returns the JDBC URL of a database behind a port, such as that of a proxy. */
    public static String url(int port, String database) {
        return "jdbc:postgresql://127.0.0.1:" + port + "/" + database
                + "?user=postgres&sslmode=disable&connectTimeout=10&loginTimeout=10";
    }

    /** Returns a data source without a pool. */
    public DataSource dataSource(String database) {
        return dataSource(port, database);
    }

    /** Returns a data source without a pool for a database behind a port, such as that of a proxy. */
    public static DataSource dataSource(int port, String database) {
        PGSimpleDataSource dataSource = new PGSimpleDataSource();
        dataSource.setUrl(url(port, database));
        return dataSource;
    }

    /** Runs SQL on a new connection. */
    public void execute(String database, String sql) {
        try (Connection connection = dataSource(database).getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new IllegalStateException(sql + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        if (process.isAlive()) {
            Programs.run("kill", "-QUIT", process.pid());
            process.onExit().join();
        }
        Programs.delete(folder);
    }
}
