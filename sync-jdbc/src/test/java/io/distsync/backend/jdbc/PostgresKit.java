package io.distsync.backend.jdbc;

import io.distsync.backend.BackendFixture;
import io.distsync.testkit.SyncTestKit;
import io.distsync.testsupport.postgres.PostgresServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;

/** Runs the test kit on a server of its own, because some cases restart the server. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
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
