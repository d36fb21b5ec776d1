package io.distsync.benchmarks.map;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.testsupport.net.CountingProxy;
import io.distsync.testsupport.net.Protocol;
import io.distsync.testsupport.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Map;
import java.util.function.BiConsumer;

/** The server of PostgreSQL mode. It flushes each commit to the disk. */
final class PostgresServers implements Servers {

    private static final String DATABASE = "postgres";

    private final Fixture fixture;
    private final PostgresServer postgres;
    private final CountingProxy proxy;
    private final Connection direct;
    private final Connection delayed;

    PostgresServers(Fixture fixture) {
        this.fixture = fixture;
        postgres = fixture.own(PostgresServer.builder().durable().start());
        postgres.execute(DATABASE, "CREATE TABLE plain (key text PRIMARY KEY, value bytea NOT NULL)");
        proxy = fixture.own(CountingProxy.to(postgres.port(), Protocol.POSTGRES));
        proxy.delay(DELAY);
        direct = open(postgres.port());
        delayed = open(proxy.port());
    }

    private Connection open(int port) {
        return fixture.own(
                Checks.unchecked(() -> PostgresServer.dataSource(port, DATABASE).getConnection()));
    }

    @Override
    public SyncBackend writer() {
        return connect(postgres.port());
    }

    @Override
    public SyncBackend reader() {
        return connect(proxy.port());
    }

    private SyncBackend connect(int port) {
        JdbcSyncBackend backend = fixture.own(JdbcSyncBackend.builder(PostgresServer.dataSource(port, DATABASE))
                .timeout(Checks.TIMEOUT)
                .build());
        backend.connect();
        Checks.eventually(
                "the backend receives notifications",
                () -> "notifications".equals(backend.info().details().get("feed")));
        return backend;
    }

    @Override
    public long bytesReceived() {
        return proxy.traffic().bytesReceived();
    }

    @Override
    public void storePlain(Map<String, byte[]> entries) {
        try (PreparedStatement insert =
                direct.prepareStatement("INSERT INTO plain SELECT * FROM unnest(?::text[], ?::bytea[])")) {
            insert.setObject(1, entries.keySet().toArray(String[]::new));
            insert.setObject(2, entries.values().toArray(byte[][]::new));
            insert.execute();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public String scanName() {
        return "SELECT";
    }

    @Override
    public void scanPlain(BiConsumer<String, byte[]> receiver) {
        try (PreparedStatement select = delayed.prepareStatement("SELECT key, value FROM plain")) {
            delayed.setAutoCommit(false); // The driver reads pages only in a transaction.
            select.setFetchSize(PAGE_SIZE);
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                    receiver.accept(rows.getString(1), rows.getBytes(2));
                }
            }
            delayed.commit();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
