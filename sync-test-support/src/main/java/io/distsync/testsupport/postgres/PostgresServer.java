package io.distsync.testsupport.postgres;

import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.tier.ServerAccess;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * A PostgreSQL server in a child process. It listens on loopback only, trusts the user {@code postgres}, and does not
 * outlive the JVM. The system property {@code sync.test.postgres} selects a directory, {@code installed} or
 * {@code bundled}.
 */
public final class PostgresServer implements AutoCloseable {

    /** Defines whether a commit on the primary waits for the standby. */
    public enum Replication {
        /** A commit does not wait, so a failover can lose it. */
        ASYNCHRONOUS,
        /** A commit waits until the standby has stored it. */
        SYNCHRONOUS
    }

    private static final String POSTGRES = "postgres";
    private static final AtomicInteger DATABASES = new AtomicInteger();
    private static volatile @Nullable PostgresServer shared;

    private final int port = Ports.free();
    private final ServerProcess process = new ServerProcess(POSTGRES, "QUIT");
    private final PostgresBinaries binaries;
    private final Map<String, String> settings;
    private @Nullable SmallDisk disk;

    private PostgresServer(PostgresBinaries binaries, Map<String, String> settings) {
        this.binaries = binaries;
        this.settings = new LinkedHashMap<>(settings);
    }

    /** Starts a server with {@code fsync} off. */
    public static PostgresServer start() {
        return builder().start();
    }

    /** Returns the server that all tests of this JVM share. It refuses faults and stops when the JVM exits. */
    public static synchronized PostgresServer shared() {
        PostgresServer server = Objects.requireNonNullElseGet(shared, PostgresServer::start);
        shared = server;
        return server;
    }

    /** Returns a builder for a server with other options. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns the server's port. */
    public int port() {
        return port;
    }

    /** Returns the server's major version. */
    public int majorVersion() {
        return binaries.major();
    }

    /** Creates an empty database with the collation {@code C} and returns its unique name. */
    public String createDatabase() {
        String name = "test_" + DATABASES.incrementAndGet();
        execute(POSTGRES, "CREATE DATABASE " + name);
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

    /** Runs a query on a new connection and returns its first value as text, or {@code null} if there is none. */
    public @Nullable String query(String database, String sql) {
        try (Connection connection = dataSource(database).getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            return rows.next() ? rows.getString(1) : null;
        } catch (SQLException e) {
            throw new IllegalStateException(sql + ": " + e.getMessage(), e);
        }
    }

    /** Returns everything that the server has logged. */
    public String log() {
        return process.log();
    }

    // --- faults -----------------------------------------------------------------------------------------------------

    /** Kills the server and all its children with {@code SIGKILL}. */
    public void kill() {
        ownProcess().kill();
        // Nothing else would release the shared memory segment that the seventh line names.
        String segment = pidFile().get(6).strip().replaceAll(".* ", "");
        Programs.run("sh", "-c", "ipcrm -m \"$0\" || true", segment);
    }

    /** Shuts the server down in the fast mode, which ends all sessions and writes a checkpoint. */
    public void stop() {
        ownProcess().stop("INT");
    }

    /** Starts the server again with the same port and data. A running server is stopped first. */
    public void restart() {
        if (process.isRunning()) {
            stop();
        }
        launch();
    }

    /** Pauses the server and all its children with {@code SIGSTOP}. Connections stay open but receive no replies. */
    public void pause() {
        ownProcess().pause();
    }

    /** Resumes the server after {@link #pause}. */
    public void resume() {
        process.resume();
    }

    /**
     * Fills the {@link Builder#smallDisk small disk}. A statement that extends a table then fails. The server crashes
     * if it needs another segment of its log, and may then need a {@link #restart}.
     */
    public void fillDisk() {
        smallDisk().fill();
    }

    /** Releases the space that {@link #fillDisk} took. */
    public void freeDisk() {
        smallDisk().free();
    }

    // --- replication and backups ------------------------------------------------------------------------------------

    /** Starts a streaming standby with this server's settings and waits until it has caught up. */
    public PostgresServer startStandby(Replication replication) {
        return startStandby(replication, port);
    }

    /** Starts a standby that reaches this server through a port, such as that of a proxy. */
    public PostgresServer startStandby(Replication replication, int primaryPort) {
        ownProcess();
        return new PostgresServer(binaries, settings).initialize(standby -> {
            String name = "standby_" + standby.port;
            execute(POSTGRES, "SELECT pg_create_physical_replication_slot('" + name + "', true)");
            BaseBackup.copy(this, data(), standby.data());
            // ALTER SYSTEM on the primary does not apply to the standby.
            Programs.write(standby.data().resolve("postgresql.auto.conf"), "");
            standby.settings.put("cluster_name", name);
            standby.settings.put("primary_slot_name", name);
            standby.settings.put("primary_conninfo", "host=127.0.0.1 user=postgres port=" + primaryPort);
            standby.configureAndLaunch();
            String state = "state = 'streaming'";
            if (replication == Replication.SYNCHRONOUS) {
                execute(POSTGRES, "ALTER SYSTEM SET synchronous_standby_names = '" + name + "'");
                execute(POSTGRES, "SELECT pg_reload_conf()");
                state += " AND sync_state = 'sync'";
            }
            await("SELECT " + state + " FROM pg_stat_replication WHERE application_name = '" + name + "'");
            // The checkpointer tells the sessions that they must wait, and it reads the settings before a checkpoint.
            execute(POSTGRES, "CHECKPOINT");
            standby.awaitReplayOf(this);
        });
    }

    /** Waits until this standby has applied everything that the primary has flushed so far. */
    public void awaitReplayOf(PostgresServer primary) {
        String position = primary.query(POSTGRES, "SELECT pg_current_wal_flush_lsn()");
        await("SELECT pg_last_wal_replay_lsn() >= '" + position + "'");
    }

    /** Turns this standby into a primary and waits until it accepts writes. */
    public void promote() {
        execute(POSTGRES, "SELECT pg_promote(false)");
        await("SELECT NOT pg_is_in_recovery()");
    }

    /**
     * Returns the script that {@code pg_dump} writes for a database. Skips the test if the program is missing.
     *
     * @param options further arguments, such as {@code "--clean"}
     */
    public String dump(String database, String... options) {
        Path script = process.directory().resolve(UUID.randomUUID() + ".sql");
        runClient("pg_dump", database, script, options);
        return Programs.read(script);
    }

    /** Runs a script with {@code psql} and fails at its first error. Skips the test if the program is missing. */
    public void restore(String database, String dump) {
        Path script = process.directory().resolve(UUID.randomUUID() + ".sql");
        Programs.write(script, dump);
        runClient("psql", database, script, "--no-psqlrc", "--set=ON_ERROR_STOP=1");
    }

    /**
     * Runs a client program against this server as the user {@code postgres}. Skips the test if the program is missing.
     *
     * @param command the name of the program, such as {@code pg_restore}, and its arguments with absolute paths
     */
    public void run(List<String> command) {
        List<String> line = new ArrayList<>(List.of(
                binaries.client(command.get(0)).toString(),
                "--host=127.0.0.1",
                "--port=" + port,
                "--username=postgres"));
        line.addAll(command.subList(1, command.size()));
        Programs.run(line);
    }

    private void runClient(String name, String database, Path script, String... options) {
        String target = "postgresql://postgres@127.0.0.1:" + port + "/" + database + "?client_encoding=UTF8";
        List<String> command = Programs.unprivileged(binaries.client(name), "--dbname", target, "--file", script);
        command.addAll(List.of(options));
        Programs.run(command);
    }

    private void await(String condition) {
        Programs.await(condition, () -> "t".equals(query(POSTGRES, condition)));
    }

    // --- process ----------------------------------------------------------------------------------------------------

    private PostgresServer initialize(Consumer<PostgresServer> steps) {
        try {
            steps.accept(this);
            return this;
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private void configureAndLaunch() {
        settings.put("port", Integer.toString(port));
        StringBuilder file = new StringBuilder();
        settings.forEach((name, value) ->
                file.append(name + " = '" + value.replace("\\", "\\\\").replace("'", "''") + "'\n"));
        Programs.write(data().resolve("postgresql.conf"), file.toString());
        Programs.handOver(data());
        launch();
    }

    private void launch() {
        List<String> command = Programs.unprivileged(binaries.bin().resolve(POSTGRES), "-D", serverData());
        process.start(disk == null ? command : disk.enter(command), pid -> {
            List<String> lines = pidFile();
            return lines.size() > 7
                    && lines.get(0).equals(Long.toString(pid))
                    && lines.get(7).startsWith("ready");
        });
    }

    private List<String> pidFile() {
        try {
            return Programs.read(data().resolve("postmaster.pid")).lines().toList();
        } catch (UncheckedIOException e) {
            return List.of();
        }
    }

    /** Returns the data directory as the server sees it. */
    private Path serverData() {
        return process.directory().resolve(disk == null ? "data" : "disk/data");
    }

    /** Returns the data directory as this JVM sees it. */
    Path data() {
        return disk == null ? serverData() : disk.fromOutside(serverData());
    }

    private SmallDisk smallDisk() {
        if (disk == null) {
            throw new IllegalStateException("the server was not built with smallDisk()");
        }
        return disk;
    }

    private ServerProcess ownProcess() {
        if (equals(shared)) {
            throw new IllegalStateException("other tests use the shared server: start another server");
        }
        return process;
    }

    /** Ends the server and deletes its data. Has no effect on the shared server. */
    @Override
    public void close() {
        if (equals(shared)) {
            return;
        }
        process.close();
        if (disk != null) {
            disk.close();
        }
    }

    @Override
    public String toString() {
        return "PostgresServer[" + port + ", " + binaries.version() + "]";
    }

    /** Collects the options of a server. */
    public static final class Builder {

        private final Map<String, String> settings = new LinkedHashMap<>();
        private @Nullable PostgresVersion version;
        private boolean bundled;
        private boolean smallDisk;

        private Builder() {
            setting("listen_addresses", "127.0.0.1");
            setting("unix_socket_directories", "");
            setting("max_connections", "300");
            setting("fsync", "off");
            setting("wal_retrieve_retry_interval", "100ms");
            // A killed server would leave the default kind of segments behind. The reserve serves a full disk.
            setting("dynamic_shared_memory_type", "mmap");
            setting("min_dynamic_shared_memory", "8MB");
        }

        /** Runs the given version instead of any supported version. */
        public Builder version(PostgresVersion version) {
            this.version = version;
            return this;
        }

        /** Runs the newest bundled version, even if a PostgreSQL is installed. */
        public Builder bundled() {
            bundled = true;
            return this;
        }

        /** Makes each commit wait until it is on the disk. */
        public Builder durable() {
            return setting("fsync", "on").setting("synchronous_commit", "on");
        }

        /** Adds a setting to {@code postgresql.conf}. */
        public Builder setting(String name, String value) {
            settings.put(name, value);
            return this;
        }

        /** Keeps the data on a disk of 256 MB that a test can fill. Skips the test where mounting is not permitted. */
        public Builder smallDisk() {
            smallDisk = true;
            return this;
        }

        /** Starts the server and waits until it accepts connections. */
        public PostgresServer start() {
            ServerAccess.require("PostgreSQL");
            PostgresBinaries binaries = bundled
                    ? PostgresBinaries.find("bundled", major -> true, PostgresVersion.NEWEST)
                    : PostgresBinaries.find(version);
            return new PostgresServer(binaries, settings).initialize(server -> {
                if (smallDisk) {
                    server.disk = new SmallDisk(server.process.directory().resolve("disk"));
                }
                Programs.run("cp", "-Rp", binaries.template(), server.data());
                server.configureAndLaunch();
            });
        }
    }
}
