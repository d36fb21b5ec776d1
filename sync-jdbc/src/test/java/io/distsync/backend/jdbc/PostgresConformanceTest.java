package io.distsync.backend.jdbc;

import io.distsync.testkit.SyncTestKit;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.testsupport.tier.WithoutSuites;
import org.junit.jupiter.api.Nested;

/**
 * Runs the test kit on the PostgreSQL of the build, beside {@link PostgresBackendConformanceTest} in another JVM.
 * Each case opens new sessions, which must compile the functions again. The default build therefore
 * leaves the larger recipes to {@code .ci/run}.
 */
@ServerTest
@WithoutSuites(SyncTestKit.Backend.class)
class PostgresConformanceTest extends PostgresKit {

    @Override
    PostgresServer.Builder server() {
        return PostgresServer.builder();
    }

    @Nested
    @FullBuildTest
    class Semaphores extends SyncTestKit.Semaphores {}

    @Nested
    @FullBuildTest
    class Registry extends SyncTestKit.Registry {}

    @Nested
    @FullBuildTest
    class Configuration extends SyncTestKit.Configuration {}

    @Nested
    @FullBuildTest
    class Events extends SyncTestKit.Events {}

    @Nested
    @FullBuildTest
    class Shards extends SyncTestKit.Shards {}

    @Nested
    @FullBuildTest
    class Jobs extends SyncTestKit.Jobs {}
}
