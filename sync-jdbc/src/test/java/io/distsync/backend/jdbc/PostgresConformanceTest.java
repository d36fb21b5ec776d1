package io.distsync.backend.jdbc;

import io.distsync.backend.BackendFixture;
import io.distsync.testkit.SyncTestKit;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.ServerTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** Runs the test kit on the PostgreSQL of the build. */
@ServerTest
class PostgresConformanceTest extends SyncTestKit {

    private static PostgresServer server;
    private static String database;

    @BeforeAll
    static void startServer() {
        server = PostgresServer.start();
        database = server.createDatabase();
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @Override
    protected BackendFixture backendFixture() {
        return new JdbcFixture(server, database);
    }
}
