package io.distsync.backend.jdbc;

import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.postgres.PostgresVersion;
import io.distsync.testsupport.tier.FullBuildTest;

/** Runs the test kit on the oldest supported PostgreSQL. */
@FullBuildTest
class OldestPostgresConformanceTest extends PostgresKit {

    @Override
    PostgresServer.Builder server() {
        return PostgresServer.builder().version(PostgresVersion.OLDEST);
    }
}
