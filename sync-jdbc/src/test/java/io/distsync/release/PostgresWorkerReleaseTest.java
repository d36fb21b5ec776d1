package io.distsync.release;

import io.distsync.backend.faults.PostgresStore;
import io.distsync.testsupport.tier.FullBuildTest;

/** Runs the release compatibility suite of jobs and event handlers in PostgreSQL mode. */
@FullBuildTest
class PostgresWorkerReleaseTest extends WorkerReleaseConformance {

    PostgresWorkerReleaseTest() {
        super(PostgresStore.EMPTY);
    }
}
