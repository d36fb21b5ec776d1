package io.distsync.benchmarks.postgres;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.distsync.SyncService;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.benchmarks.fleet.Fleet;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.net.Protocol;
import io.distsync.testsupport.postgres.PostgresServer;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The database of one contender. Its server flushes each commit to the disk. Contenders do not share a database,
 * because a notification wakes every listener of its database.
 *
 * @param fixture closes the clients
 * @param connections opens a new connection for each request
 * @param poolSize the largest number of connections in an application's pool
 * @param poolIdle the number of connections that this pool opens in advance
 */
record Database(Fixture fixture, DataSource connections, int poolSize, int poolIdle) {

    private static final int POOL_SIZE = 10;

    /** The connections of a server that the pools leave free. */
    private static final int UNPOOLED = 10;

    private static @Nullable PostgresServer server;

    /** Creates an empty database. Unless the delay is zero, a proxy adds it to each reply and each notification. */
    static Database create(Fixture fixture, Duration delay) {
        PostgresServer postgres = server();
        String name = postgres.createDatabase();
        // Otherwise, the server would vacuum these tables during the next comparison.
        fixture.onClose(() -> postgres.execute("postgres", "DROP DATABASE " + name + " WITH (FORCE)"));
        if (delay.isZero()) {
            return new Database(fixture, postgres.dataSource(name), POOL_SIZE, POOL_SIZE);
        }
        FaultProxy proxy = fixture.own(FaultProxy.to(postgres.port()));
        proxy.delay(delay);
        return new Database(fixture, PostgresServer.dataSource(proxy.port(), name), POOL_SIZE, POOL_SIZE);
    }

    /**
     * Starts a server for this contender alone, and returns the access for each new node. The pools fit into the server's limit.
     *
     * @param maxConnections that limit for up to 30 nodes. Each further node adds three connections
     */
    static Supplier<Database> startFor(Fleet fleet, int maxConnections) {
        int pooled = maxConnections - UNPOOLED + 3 * Math.max(0, fleet.size() - 30);
        PostgresServer postgres = fleet.own(PostgresServer.builder()
                .durable()
                .setting("max_connections", String.valueOf(pooled + UNPOOLED))
                .start());
        return () -> new Database(
                fleet,
                PostgresServer.dataSource(fleet.route(postgres.port(), Protocol.POSTGRES), "postgres"),
                Math.min(POOL_SIZE, pooled / fleet.size()),
                0);
    }

    /** The first call starts the server, which ends with the JVM. */
    private static synchronized PostgresServer server() {
        if (server == null) {
            server = PostgresServer.builder().durable().start();
        }
        return server;
    }

    /** Returns a backend that receives notifications. It has the default settings, except for a longer timeout. */
    JdbcSyncBackend backend() {
        JdbcSyncBackend backend = fixture.own(
                JdbcSyncBackend.builder(connections).timeout(Checks.TIMEOUT).build());
        backend.connect();
        Checks.eventually(
                "the backend receives notifications",
                () -> "notifications".equals(backend.info().details().get("feed")));
        return backend;
    }

    /** Returns a service on a new backend. */
    SyncService service() {
        return fixture.service(backend());
    }

    /** Runs SQL on a new connection. */
    void execute(String sql) {
        new Pool(connections).run(connection -> Pool.execute(connection, sql));
    }

    /** Runs the statements that create an application's tables, and returns that application's pool. */
    Pool pool(String... tables) {
        HikariConfig config = new HikariConfig();
        config.setDataSource(connections);
        config.setMaximumPoolSize(poolSize);
        config.setMinimumIdle(poolIdle);
        config.setConnectionTimeout(Checks.TIMEOUT.toMillis());
        Pool pool = new Pool(fixture.own(new HikariDataSource(config)));
        Stream.of(tables).forEach(table -> pool.run(connection -> Pool.execute(connection, table)));
        return pool;
    }
}
