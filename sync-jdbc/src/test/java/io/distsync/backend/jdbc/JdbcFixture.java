package io.distsync.backend.jdbc;

import static io.distsync.testsupport.wait.Waits.eventually;
import static java.util.Objects.requireNonNull;

import io.distsync.backend.BackendFixture;
import io.distsync.backend.Capability;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.jdbc.internal.postgres.PostgresScript;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.version.Limits;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * A store in a schema of its own, with one fault proxy for each client. The functions read the time from a table, so tests
 * can skip long leases and reach exact deadlines.
 */
public final class JdbcFixture implements BackendFixture {

    private static final Duration HEARTBEAT = Duration.ofSeconds(1);
    private static final Duration SWEEP = Duration.ofMillis(50);
    private static final List<String> TABLES =
            List.of("sync_topic", "sync_entry", "sync_log", "sync_fence", "sync_staged");
    private static final AtomicInteger NAMES = new AtomicInteger();

    private final PostgresServer server;
    private final String database;
    private final String schema;
    private final IdentityHashMap<SyncBackend, FaultProxy> proxies = new IdentityHashMap<>();
    private Connection admin;
    private int clientPort;

    /** Creates a new schema in a database of the server. */
    public JdbcFixture(PostgresServer server, String database) {
        this(server, database, "store_" + NAMES.incrementAndGet());
    }

    private JdbcFixture(PostgresServer server, String database, String schema) {
        this.server = server;
        this.clientPort = server.port();
        this.database = database;
        this.schema = schema;
        this.admin = connect();
        if (holds("to_regclass('clock') IS NULL")) {
            execute("CREATE SCHEMA " + schema + ";" + PostgresScript.text()
                    + "CREATE TABLE clock AS SELECT " + System.currentTimeMillis() + "::bigint AS now;"
                    + "CREATE OR REPLACE FUNCTION sync_now() RETURNS bigint LANGUAGE sql AS 'SELECT now FROM " + schema
                    + ".clock'");
        } else {
            execute(forEachTable("DELETE FROM %s WHERE topic <> '';") + "DROP FUNCTION IF EXISTS refuse CASCADE;"
                    + "DELETE FROM sync_place; DELETE FROM sync_surplus; UPDATE sync_topic SET next_epoch = 0;"
                    + "UPDATE sync_store SET dropped_epoch = 0, incarnation = sync_incarnation()");
        }
    }

    /** Empties the schema of the previous call, which is faster than creating one. The previous fixture must be closed. */
    public static JdbcFixture reusing(PostgresServer server, String database) {
        return new JdbcFixture(server, database, "reused");
    }

    /** Makes later clients reach the server through a port, such as that of a pooler. */
    public JdbcFixture through(int port) {
        clientPort = port;
        return this;
    }

    /** Returns the schema of the store. */
    public String schema() {
        return schema;
    }

    /** Returns a builder for a client whose connections pass through a port. */
    public JdbcSyncBackend.Builder builder(int port) {
        PGSimpleDataSource dataSource = new PGSimpleDataSource();
        dataSource.setUrl(PostgresServer.url(port, database));
        dataSource.setPrepareThreshold(0); // so that the proxy sees the text of every statement
        return JdbcSyncBackend.builder(dataSource)
                .schema(schema)
                .heartbeat(HEARTBEAT)
                .sweep(SWEEP);
    }

    @Override
    public SyncBackend open() {
        FaultProxy proxy = FaultProxy.to(clientPort);
        SyncBackend backend = builder(proxy.port()).build();
        proxies.put(backend, proxy);
        return backend;
    }

    @Override
    public Map<Capability, String> lacking() {
        return Map.of(
                Capability.WALL_CLOCK, "PostgreSQL measures leases with the wall clock of its machine",
                Capability.LOSE_STATE, "a database does not lose one table of a transaction",
                Capability.FOREIGN_DATA, "the tables belong to distsync alone",
                Capability.UNKNOWN_LAYOUT, "the layout belongs to the schema, not to a topic; see PostgresSchemaTest");
    }

    @Override
    public Duration sweep() {
        return SWEEP;
    }

    @Override
    public Duration secondLook() {
        return HEARTBEAT.multipliedBy(3);
    }

    @Override
    public long forgottenAfter(long retained) {
        return retained + 128 + Limits.MAX_MUTATIONS;
    }

    @Override
    public void advance(Duration time) {
        execute("UPDATE clock SET now = now + " + time.toMillis());
        eventually()
                .pollDelay(Duration.ZERO)
                .until(() -> !holds("needs_sweep FROM sync_heartbeat('{}')") || hasPostponedExpiry());
    }

    /** No sweep expires the entries of a topic that is being loaded. */
    private boolean hasPostponedExpiry() {
        return holds("EXISTS (SELECT FROM sync_topic JOIN sync_entry USING (topic)"
                + " WHERE loaded_parts IS NOT NULL AND deadline <= sync_now())");
    }

    @Override
    public void cut(SyncBackend client) {
        proxy(client).refuse(true);
        proxy(client).cut();
    }

    @Override
    public void silence(SyncBackend client) {
        proxy(client).hold();
    }

    @Override
    public void heal(SyncBackend client) {
        proxy(client).refuse(false);
        proxy(client).release();
        awaitReconnect(client);
    }

    @Override
    public void loseNextReply(SyncBackend client) {
        proxy(client).loseRepliesTo(".sync_commit", 1);
    }

    /** A sequence counts the attempts, because a rollback does not reset it. */
    @Override
    public void refuseNext(SyncBackend client) {
        execute("""
                DROP SEQUENCE IF EXISTS attempts;
                CREATE SEQUENCE attempts;
                CREATE OR REPLACE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$
                BEGIN
                    IF nextval('attempts') = 1 THEN
                        RAISE deadlock_detected;
                    END IF;
                    RETURN NEW;
                END $$;
                CREATE OR REPLACE TRIGGER refuse BEFORE INSERT ON sync_log FOR EACH ROW EXECUTE FUNCTION refuse()""");
    }

    @Override
    public void restart() {
        closeAdmin();
        server.restart();
        admin = connect();
        if (clientPort != server.port()) {
            // A pooler keeps the connections of its clients. A client aborts them, with their commits, when it finds
            // the new server.
            proxies.values().forEach(FaultProxy::cut);
        }
        proxies.keySet().forEach(JdbcFixture::awaitReconnect);
    }

    /** Restores the rows in place, which keeps the incarnation. The clients must detect the rewind by themselves. */
    @Override
    public Runnable remember() {
        String saved = "saved_" + NAMES.incrementAndGet() + "_";
        execute("BEGIN ISOLATION LEVEL REPEATABLE READ;" + forEachTable("CREATE TABLE " + saved + "%1$s AS TABLE %1$s;")
                + "COMMIT");
        return () -> execute(forEachTable("DELETE FROM %1$s; INSERT INTO %1$s TABLE " + saved + "%1$s;"));
    }

    @Override
    public void loseLog(String topic) {
        execute("DELETE FROM sync_log WHERE topic = '" + Limits.checkTopic(topic) + "'");
    }

    @Override
    public void loseTopic(String topic) {
        execute(forEachTable("DELETE FROM %s WHERE topic = '" + Limits.checkTopic(topic) + "';")
                + "UPDATE clock SET now = now + 1");
    }

    /** Makes every session plan its statements again. */
    @Override
    public void flushCaches() {
        execute("ANALYZE " + String.join(", ", TABLES));
    }

    @Override
    public void close() {
        proxies.keySet().forEach(SyncBackend::close);
        proxies.values().forEach(FaultProxy::close);
        closeAdmin();
    }

    /** Runs statements in the schema of the store. */
    public void execute(String sql) {
        try (Statement statement = admin.createStatement()) {
            statement.setEscapeProcessing(false);
            statement.execute(sql);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Selects a boolean in the schema of the store. */
    public boolean holds(String condition) {
        try (Statement statement = admin.createStatement();
                ResultSet row = statement.executeQuery("SELECT " + condition)) {
            return row.next() && row.getBoolean(1);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Opens a connection to the schema of the store. The caller closes it. */
    public Connection connect() {
        try {
            return DriverManager.getConnection(server.url(database) + "&currentSchema=" + schema);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private void closeAdmin() {
        try {
            admin.close();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String forEachTable(String template) {
        return TABLES.stream()
                .map(table -> template.replace("%1$s", table).replace("%s", table))
                .collect(Collectors.joining());
    }

    private static void awaitReconnect(SyncBackend client) {
        eventually()
                .pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .until(() -> client.read("probe", Selection.none())
                                        .toCompletableFuture()
                                        .get()
                                != null
                        && client.info().unreachableSince() == null);
    }

    private FaultProxy proxy(SyncBackend client) {
        return requireNonNull(proxies.get(client));
    }
}
