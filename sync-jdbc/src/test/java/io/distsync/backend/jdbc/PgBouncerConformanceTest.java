package io.distsync.backend.jdbc;

import io.distsync.backend.BackendFixture;
import io.distsync.testkit.SyncTestKit;
import io.distsync.testsupport.postgres.PgBouncer;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** Runs the test kit behind PgBouncer in transaction mode, where the nodes poll for changes. */
@FullBuildTest
class PgBouncerConformanceTest extends SyncTestKit {

    private static PostgresServer server;
    private static PgBouncer bouncer;
    private static String database;

    @BeforeAll
    static void startServers() {
        server = PostgresServer.start();
        database = server.createDatabase();
        bouncer = PgBouncer.start(server, "server_login_retry = 0");
    }

    @AfterAll
    static void stopServers() {
        if (bouncer != null) {
            bouncer.close();
        }
        server.close();
    }

    @Override
    protected BackendFixture backendFixture() {
        return JdbcFixture.reusing(server, database).through(bouncer.port());
    }
}
