package io.distsync.release;

import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Release.Library;
import io.distsync.testsupport.tier.FullBuildTest;
import java.util.List;

/** Runs the cases of {@link PostgresTurnReleaseTest} for the releases before the previous one. */
@FullBuildTest
class PostgresTurnEarlierReleasesTest extends PostgresTurnReleaseTest {

    @Override
    List<Release> releases() {
        return Release.supersededSince("0.3.0", Library.JDBC);
    }
}
