package io.distsync.backend.jdbc;

import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.ServerTest;

/** Runs the test kit on the PostgreSQL of the build. */
@ServerTest
class PostgresConformanceTest extends PostgresKit {

    @Override
    PostgresServer.Builder server() {
        return PostgresServer.builder();
    }
}
