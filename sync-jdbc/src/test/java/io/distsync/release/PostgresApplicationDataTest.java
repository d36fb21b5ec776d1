package io.distsync.release;

import static io.distsync.testsupport.prerequisite.Prerequisite.SHARED_CACHE_LEVEL;

import io.distsync.backend.faults.PostgresStore;
import io.distsync.testsupport.prerequisite.Lacks;
import io.distsync.testsupport.tier.FullBuildTest;
import java.util.List;

/** Opens the event stores, shards and configuration of each release in PostgreSQL mode. */
@FullBuildTest
@Lacks(SHARED_CACHE_LEVEL)
class PostgresApplicationDataTest extends ApplicationDataConformance {

    PostgresApplicationDataTest() {
        super(PostgresStore.EMPTY);
    }

    @Override
    List<Succession> successions() {
        return Succession.since("0.2.0");
    }
}
