package io.distsync.backend.jdbc;

import static io.distsync.testsupport.prerequisite.Prerequisite.FEED_DELAY;
import static io.distsync.testsupport.prerequisite.Prerequisite.FOREIGN_DATA;
import static io.distsync.testsupport.prerequisite.Prerequisite.LOSE_STATE;
import static io.distsync.testsupport.prerequisite.Prerequisite.SHARED_CACHE_LEVEL;
import static io.distsync.testsupport.prerequisite.Prerequisite.UNKNOWN_LAYOUT;
import static io.distsync.testsupport.prerequisite.Prerequisite.WALL_CLOCK;

import io.distsync.backend.BackendFixture;
import io.distsync.testkit.SyncTestKit;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.prerequisite.Lacks;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;

/** Runs the test kit on a server of its own, because some cases restart the server. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Lacks({WALL_CLOCK, LOSE_STATE, FOREIGN_DATA, UNKNOWN_LAYOUT, FEED_DELAY, SHARED_CACHE_LEVEL})
abstract class PostgresKit extends SyncTestKit {

    private PostgresServer server;
    private String database;

    abstract PostgresServer.Builder server();

    @BeforeAll
    void startServer() {
        server = server().start();
        database = server.createDatabase();
    }

    @AfterAll
    void stopServer() {
        server.close();
    }

    @Override
    protected BackendFixture backendFixture() {
        return JdbcFixture.reusing(server, database);
    }
}
