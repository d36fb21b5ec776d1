package io.distsync.soak;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.postgres.PostgresServer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** A PostgreSQL server that forces each commit to the disk. */
final class PostgresStore implements Store {

    private static final Duration PAUSE = Duration.ofMillis(50);

    private static final String SESSIONS = "FROM pg_stat_activity WHERE datname = current_database()"
            + " AND backend_type = 'client backend' AND pid <> pg_backend_pid()";

    private static final String ROWS = Stream.of("topic", "entry", "log", "fence", "eviction", "staged", "stream_lock")
            .map(table -> "(SELECT count(*) FROM sync_" + table + ")")
            .collect(Collectors.joining(" + ", "SELECT ", ""));

    private static final String TABLE_BYTES =
            "SELECT sum(pg_total_relation_size(oid)) FROM pg_class WHERE relkind = 'r' AND relname LIKE 'sync%'";

    private final String database;
    private volatile PostgresServer server;

    /** The proxies also stand for an address that follows the primary. */
    private final List<FaultProxy> proxies;

    /** A crash resets the timer and the statistics of autovacuum, so it must run more often than the server crashes. */
    PostgresStore() {
        server = PostgresServer.builder()
                .durable()
                .setting("autovacuum_naptime", "10s")
                .start();
        database = server.createDatabase();
        proxies = Store.proxiesTo(server.port());
    }

    @Override
    public String description() {
        return "PostgreSQL " + server.majorVersion();
    }

    @Override
    public List<FaultProxy> proxies() {
        return proxies;
    }

    @Override
    public SyncBackend connect(int slot) {
        return JdbcSyncBackend.builder(database(slot))
                .heartbeat(HEARTBEAT)
                .sweep(SWEEP)
                .build();
    }

    @Override
    public DataSource database(int slot) {
        return PostgresServer.dataSource(proxies.get(slot).port(), database);
    }

    @Override
    public void addTo(Disruptions disruptions) {
        disruptions.fault(
                "PostgreSQL ends sessions",
                () -> number("SELECT count(pg_terminate_backend(pid)) " + SESSIONS + " AND pid % 2 = 0"));
        disruptions.fault("PostgreSQL is paused", () -> {
            server.pause();
            disruptions.pauseAbout(6_000);
            server.resume();
        });
        disruptions.fault("PostgreSQL is killed", () -> {
            server.kill();
            disruptions.pauseAbout(3_000);
            server.restart();
        });
        disruptions.procedure("restart of PostgreSQL", () -> server.restart());
        disruptions.procedure("switchover to a standby", this::switchOver);
    }

    private void switchOver() {
        try (PostgresServer old = server) {
            PostgresServer standby = old.startStandby(PostgresServer.Replication.ASYNCHRONOUS);
            old.stop();
            standby.promote();
            server = standby;
            proxies.forEach(proxy -> proxy.retarget(standby.port()));
        }
    }

    @Override
    public Map<Resource, Long> measure() {
        return Map.of(
                Resource.CONNECTIONS, number("SELECT count(*) " + SESSIONS),
                Resource.ROWS, number(ROWS),
                Resource.DISK, number(TABLE_BYTES));
    }

    @Override
    public List<String> leaks() {
        return Stream.of(
                        number("SELECT count(*) " + SESSIONS) + " connections to PostgreSQL",
                        number("SELECT count(*) FROM sync_entry WHERE deadline IS NOT NULL AND topic NOT IN ('"
                                        + String.join("', '", Names.LONG_LEASE_TOPICS) + "')")
                                + " leases")
                .filter(leak -> !leak.startsWith("0 "))
                .toList();
    }

    /** Retries while the server is unavailable. */
    private long number(String sql) {
        long end = System.nanoTime() + RunContext.TIMEOUT.toNanos();
        while (true) {
            try {
                return Long.parseLong(Objects.requireNonNull(server.query(database, sql)));
            } catch (IllegalStateException e) {
                if (System.nanoTime() - end > 0) {
                    throw e;
                }
            }
            RunContext.pause(PAUSE);
        }
    }

    @Override
    public void close() {
        proxies.forEach(FaultProxy::close);
        server.close();
    }
}
