package io.distsync.release;

import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Release.Library;
import io.distsync.testsupport.tier.FullBuildTest;
import java.util.List;

/** Runs the cases of {@link RedisReleaseTest} for the releases after the first. */
@FullBuildTest
class RedisLaterReleasesTest extends RedisReleaseTest {

    @Override
    List<Release> releases() {
        return Release.since("7b9415ca", Library.CORE);
    }
}
