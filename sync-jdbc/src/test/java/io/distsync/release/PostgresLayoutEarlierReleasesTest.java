package io.distsync.release;

import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Release.Library;
import io.distsync.testsupport.tier.FullBuildTest;
import java.util.List;

/** Runs the cases of {@link PostgresLayoutReleaseTest} for the earlier releases since 0.4.0. */
@FullBuildTest
class PostgresLayoutEarlierReleasesTest extends PostgresLayoutReleaseTest {

    @Override
    List<Release> releases() {
        return Release.supersededSince("0.4.0", Library.JDBC);
    }
}
