package io.distsync.backend.jdbc;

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
