package io.distsync.release;

import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Release.Library;
import io.distsync.testsupport.tier.FullBuildTest;
import java.util.List;

/** Runs the cases of {@link PostgresReleaseTest} for the releases since 0.3.0. */
@FullBuildTest
class PostgresLaterReleasesTest extends PostgresReleaseTest {

    @Override
    List<Release> releases() {
        return Release.since("0.3.0", Library.JDBC);
    }
}
