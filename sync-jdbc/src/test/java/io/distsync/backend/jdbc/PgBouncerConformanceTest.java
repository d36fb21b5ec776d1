package io.distsync.backend.jdbc;

import static io.distsync.testsupport.prerequisite.Prerequisite.FEED_DELAY;
import static io.distsync.testsupport.prerequisite.Prerequisite.FOREIGN_DATA;
import static io.distsync.testsupport.prerequisite.Prerequisite.LOSE_STATE;
import static io.distsync.testsupport.prerequisite.Prerequisite.SHARED_CACHE_LEVEL;
import static io.distsync.testsupport.prerequisite.Prerequisite.UNKNOWN_LAYOUT;
import static io.distsync.testsupport.prerequisite.Prerequisite.WALL_CLOCK;

import io.distsync.backend.BackendFixture;
import io.distsync.testkit.SyncTestKit;
import io.distsync.testsupport.postgres.PgBouncer;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.prerequisite.Lacks;
import io.distsync.testsupport.tier.FullBuildTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** Runs the test kit behind PgBouncer in transaction mode, where the nodes poll for changes. */
@FullBuildTest
@Lacks({WALL_CLOCK, LOSE_STATE, FOREIGN_DATA, UNKNOWN_LAYOUT, FEED_DELAY, SHARED_CACHE_LEVEL})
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
