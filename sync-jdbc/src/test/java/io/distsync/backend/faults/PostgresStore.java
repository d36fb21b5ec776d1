package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.eventually;
import static java.util.Objects.requireNonNull;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.postgres.PostgresServer.Replication;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.postgresql.PGConnection;
import org.postgresql.ds.PGSimpleDataSource;

/** A PostgreSQL server with {@code fsync} on, and the tables in its database {@code postgres}. */
public record PostgresStore(PostgresServer server) implements Store {

    static final Kind KIND = durability -> launch();

    /** Starts a server without tables and without {@code fsync}. The first node creates the tables. */
    public static final Kind EMPTY = durability -> new PostgresStore(PostgresServer.start());

    private static final String DATABASE = "postgres";
    private static final String OTHER_SESSIONS =
            " FROM pg_stat_activity WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()";

    /** Opens the backends of child processes. */
    static final class JdbcConnector implements Connector {

        @Override
        public SyncBackend open(int port) {
            return builder(port).build();
        }
    }

    static PostgresStore launch() {
        return launch(PostgresServer.builder());
    }

    static PostgresStore launch(PostgresServer.Builder server) {
        PostgresStore store = new PostgresStore(server.durable().start());
        try (JdbcSyncBackend first = builder(store.port()).withoutSweeps().build()) {
            first.connect();
        }
        return store;
    }

    static JdbcSyncBackend.Builder builder(int port) {
        return JdbcSyncBackend.builder(dataSource(port)).sweep(Servers.SWEEP);
    }

    static DataSource dataSource(int port) {
        return PostgresServer.dataSource(port, DATABASE);
    }

    /** Describes the backend of a node in a {@link FaultRun}. Its attempts time out within an outage. */
    static NodeBackend node(DataSource dataSource) {
        return new JdbcNodeBackend(dataSource);
    }

    private record JdbcNodeBackend(DataSource dataSource) implements NodeBackend {

        @Override
        public SyncBackend open() {
            return JdbcSyncBackend.builder(dataSource)
                    .heartbeat(Duration.ofMillis(250))
                    .timeout(Duration.ofSeconds(1))
                    .build();
        }
    }

    /** Returns a data source that connects to the primary among two servers. */
    static DataSource primaryAmong(int firstPort, int secondPort) {
        PGSimpleDataSource dataSource = new PGSimpleDataSource();
        dataSource.setUrl(PostgresServer.url(firstPort, DATABASE)
                        .replace("/" + DATABASE + "?", ",127.0.0.1:" + secondPort + "/" + DATABASE + "?")
                + "&targetServerType=primary");
        return dataSource;
    }

    /** Opens a connection that is not in auto-commit mode. */
    static Connection begin(int port) throws SQLException {
        Connection connection = dataSource(port).getConnection();
        connection.setAutoCommit(false);
        return connection;
    }

    /** Starts a standby that reaches this server through a port. */
    PostgresStore startStandby(Replication replication, int primaryPort) {
        return new PostgresStore(server.startStandby(replication, primaryPort));
    }

    void execute(String sql) {
        server.execute(DATABASE, sql);
    }

    long number(String query) {
        return Long.parseLong(requireNonNull(server.query(DATABASE, query)));
    }

    /** Returns the lines that an aggregate query produces. */
    List<String> lines(String query) {
        String text = server.query(DATABASE, query);
        return text == null ? List.of() : text.lines().toList();
    }

    /** Counts the other sessions that meet a condition on {@code pg_stat_activity}. */
    long sessions(String condition) {
        return number("SELECT count(*)" + OTHER_SESSIONS + " AND " + condition);
    }

    /** Calls a function such as {@code pg_terminate_backend} for the sessions that meet a condition, and counts them. */
    long signal(String function, String condition) {
        return number("SELECT count(*) FILTER (WHERE " + function + "(pid))" + OTHER_SESSIONS + " AND " + condition);
    }

    /** Kills the process of one session. The server ends all other sessions and recovers, but keeps its start time. */
    void crashSession() {
        long recoveries = logged("ready to accept connections");
        try (Connection victim = dataSource(port()).getConnection()) {
            int pid = victim.unwrap(PGConnection.class).getBackendPID();
            ProcessHandle.current()
                    .descendants()
                    .filter(process -> process.pid() == pid)
                    .findAny()
                    .orElseThrow()
                    .destroyForcibly();
            eventually().until(() -> logged("ready to accept connections") > recoveries);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Counts the occurrences of a text in the log of the server. */
    long logged(String text) {
        return Pattern.compile(text, Pattern.LITERAL)
                .matcher(server.log())
                .results()
                .count();
    }

    @Override
    public int port() {
        return server.port();
    }

    @Override
    public void kill() {
        server.kill();
    }

    @Override
    public void start() {
        server.restart();
    }

    @Override
    public void pause() {
        server.pause();
    }

    @Override
    public void resume() {
        server.resume();
    }

    @Override
    public List<String> clients() {
        return lines("SELECT string_agg(concat_ws(' ', pid, state, wait_event, query), E'\\n')" + OTHER_SESSIONS);
    }

    @Override
    public List<String> arguments(String... before) {
        return Stream.concat(
                        Stream.of(before), Stream.of(String.valueOf(port()), CONNECTOR + JdbcConnector.class.getName()))
                .toList();
    }

    @Override
    public void close() {
        server.close();
    }
}
