package io.distsync.backend.faults;

import io.distsync.backend.faults.Release.Library;
import io.distsync.testsupport.tier.FullBuildTest;
import java.util.List;

/** Runs the cases of {@link RaftDirectoryReleaseTest} for the releases since 0.3.0. */
@FullBuildTest
class RaftDirectoryLaterReleasesTest extends RaftDirectoryReleaseTest {

    @Override
    List<Release> releases() {
        return Release.since("0.3.0", Library.RAFT);
    }
}
