package io.distsync.release;

import io.distsync.backend.faults.PostgresStore;
import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Release.Library;
import io.distsync.testsupport.tier.FullBuildTest;
import java.util.List;

/** Runs the release compatibility suite of jobs and event handlers in PostgreSQL mode. */
@FullBuildTest
class PostgresWorkerReleaseTest extends WorkerReleaseConformance {

    PostgresWorkerReleaseTest() {
        super(PostgresStore.EMPTY);
    }

    @Override
    List<Release> releases() {
        return Release.published(Library.JDBC);
    }
}
