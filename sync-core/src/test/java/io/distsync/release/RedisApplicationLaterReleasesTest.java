package io.distsync.release;

import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Release.Library;
import io.distsync.testsupport.tier.FullBuildTest;
import java.util.List;

/** Runs the cases of {@link RedisApplicationReleaseTest} for the releases since 0.2.0. */
@FullBuildTest
class RedisApplicationLaterReleasesTest extends RedisApplicationReleaseTest {

    @Override
    List<Release> releases() {
        return Release.since("0.2.0", Library.CORE);
    }
}
