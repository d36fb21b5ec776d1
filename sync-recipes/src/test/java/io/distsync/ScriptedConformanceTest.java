package io.distsync;

import static io.distsync.testsupport.prerequisite.Prerequisite.ADMIN;
import static io.distsync.testsupport.prerequisite.Prerequisite.DEFAULT_PAYLOAD_LIMIT;
import static io.distsync.testsupport.prerequisite.Prerequisite.SHARED_CACHE_LEVEL;
import static io.distsync.testsupport.prerequisite.Prerequisite.SHARED_FEED;
import static io.distsync.testsupport.prerequisite.Prerequisite.TURNS;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.BackendFixture;
import io.distsync.config.ConfigChange;
import io.distsync.config.ConfigDocument;
import io.distsync.config.SyncConfig;
import io.distsync.testkit.CoreTestKit;
import io.distsync.testkit.SyncTestKit;
import io.distsync.testsupport.prerequisite.Lacks;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.testsupport.tier.WithoutSuites;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Runs the test kit on a {@link ScriptedBackend}, which serializes payloads, delays feeds and breaks connections. */
@WithoutSuites({
    CoreTestKit.Backend.class,
    SyncTestKit.Elections.class,
    SyncTestKit.Registry.class,
    SyncTestKit.FirstReads.class,
    SyncTestKit.HolderReads.class,
    SyncTestKit.Events.class,
    SyncTestKit.Shards.class,
    SyncTestKit.Jobs.class
})
@SlowTest
@Lacks({ADMIN, TURNS, SHARED_FEED, SHARED_CACHE_LEVEL, DEFAULT_PAYLOAD_LIMIT})
class ScriptedConformanceTest extends SyncTestKit {

    @Override
    protected BackendFixture backendFixture() {
        throw new UnsupportedOperationException("the suite of the SPI does not run on this store");
    }

    @Override
    protected ServiceFixture serviceFixture() {
        return new ScriptedFixture();
    }

    @Nested
    @FullBuildTest
    class Caches extends SyncTestKit.Caches {}

    @Nested
    class Configuration extends SyncTestKit.Configuration {

        @Test
        void writeAfterAReadOrAWriteNeedsNoRead() {
            try (ServiceFixture fixture = createFixture()) {
                ScriptedBackend backend = (ScriptedBackend) fixture.connect();
                try (SyncService service =
                                fixture.configure(SyncService.builder(backend)).build();
                        SyncConfig config =
                                SyncConfig.builder(service, "orders").build()) {
                    ConfigDocument empty = config.read("default");
                    int reads = backend.reads();

                    ConfigDocument first =
                            config.write(ConfigChange.of(empty).set("a", "1")).document();
                    config.write(ConfigChange.of(first).set("b", "2"));

                    assertThat(backend.reads()).isEqualTo(reads);
                    assertThat(config.read("default").values()).containsOnlyKeys("a", "b");
                }
            }
        }
    }

    @Nested
    @FullBuildTest
    class Locks extends SyncTestKit.Locks {}

    @Nested
    @FullBuildTest
    class Semaphores extends SyncTestKit.Semaphores {}

    @Nested
    @FullBuildTest
    class Counters extends SyncTestKit.Counters {}
}
