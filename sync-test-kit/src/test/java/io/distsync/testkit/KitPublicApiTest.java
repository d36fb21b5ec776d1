package io.distsync.testkit;

import io.distsync.ServiceFixture;
import io.distsync.backend.BackendFixture;
import io.distsync.backend.Capability;
import io.distsync.cache.CacheFixture;
import io.distsync.testsupport.api.ApiFile;
import io.distsync.testsupport.api.PublicApi;
import java.util.Set;
import org.junit.jupiter.api.Test;

class KitPublicApiTest {

    /** The other types are the suites and their helpers, which change with the guarantees. */
    private static final Set<Class<?>> FOR_USERS = Set.of(
            SyncTestKit.class,
            BackendFixture.class,
            Capability.class,
            ServiceFixture.class,
            ServiceFixture.Capability.class,
            CacheFixture.class);

    @Test
    void everythingRecordedIsStillThere() {
        ApiFile.of("sync-test-kit").verify(PublicApi.ofModule(SyncTestKit.class, FOR_USERS::contains));
    }
}
