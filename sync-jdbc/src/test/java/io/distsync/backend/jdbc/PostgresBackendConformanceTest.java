package io.distsync.backend.jdbc;

import static io.distsync.testsupport.prerequisite.Prerequisite.FOREIGN_DATA;
import static io.distsync.testsupport.prerequisite.Prerequisite.LOSE_STATE;
import static io.distsync.testsupport.prerequisite.Prerequisite.UNKNOWN_LAYOUT;
import static io.distsync.testsupport.prerequisite.Prerequisite.WALL_CLOCK;

import io.distsync.backend.BackendFixture;
import io.distsync.backend.SyncBackendConformance;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.prerequisite.Lacks;
import io.distsync.testsupport.tier.ServerTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** Runs the suite of the SPI on a server of its own, because some cases restart the server. */
@ServerTest
@Lacks({WALL_CLOCK, LOSE_STATE, FOREIGN_DATA, UNKNOWN_LAYOUT})
class PostgresBackendConformanceTest extends SyncBackendConformance {

    private static PostgresServer server;
    private static String database;

    @BeforeAll
    static void start() {
        server = PostgresServer.start();
        database = server.createDatabase();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Override
    protected BackendFixture fixture() {
        return JdbcFixture.reusing(server, database);
    }
}
