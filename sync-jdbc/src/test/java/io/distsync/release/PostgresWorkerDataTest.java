package io.distsync.release;

import io.distsync.backend.faults.PostgresStore;
import io.distsync.testsupport.tier.FullBuildTest;
import java.util.List;

/** Opens the jobs and event handlers of each release in PostgreSQL mode. */
@FullBuildTest
class PostgresWorkerDataTest extends WorkerDataConformance {

    PostgresWorkerDataTest() {
        super(PostgresStore.EMPTY);
    }

    @Override
    List<Succession> successions() {
        return Succession.since("0.2.0");
    }
}
