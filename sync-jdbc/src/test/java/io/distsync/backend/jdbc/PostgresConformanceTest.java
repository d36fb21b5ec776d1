package io.distsync.backend.jdbc;

import io.distsync.testkit.CoreTestKit;
import io.distsync.testkit.SyncTestKit;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.SampledTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.testsupport.tier.WithoutSuites;
import org.junit.jupiter.api.Nested;

/**
 * Runs the test kit on the PostgreSQL of the build, beside {@link PostgresBackendConformanceTest} in another JVM.
 * The system property {@code sync.test.postgres.bundled-kit} selects the bundled server for this class alone.
 */
@ServerTest
@WithoutSuites(CoreTestKit.Backend.class)
class PostgresConformanceTest extends PostgresKit {

    @Override
    PostgresServer.Builder server() {
        PostgresServer.Builder server = PostgresServer.builder();
        return Boolean.getBoolean("sync.test.postgres.bundled-kit") ? server.bundled() : server;
    }

    @Nested
    @SampledTest
    class Service extends CoreTestKit.Service {}

    @Nested
    @FullBuildTest
    class Semaphores extends SyncTestKit.Semaphores {}

    @Nested
    @FullBuildTest
    class Elections extends SyncTestKit.Elections {}

    @Nested
    @FullBuildTest
    class Registry extends SyncTestKit.Registry {}

    @Nested
    @FullBuildTest
    class Configuration extends SyncTestKit.Configuration {}

    @Nested
    @FullBuildTest
    class Shards extends SyncTestKit.Shards {}

    @Nested
    @FullBuildTest
    class Jobs extends SyncTestKit.Jobs {}

    @Nested
    @FullBuildTest
    class CoordinationInventory extends SyncTestKit.CoordinationInventory {}

    @Nested
    @FullBuildTest
    class Events extends SyncTestKit.Events {}

    @Nested
    @FullBuildTest
    class Counters extends SyncTestKit.Counters {}
}
