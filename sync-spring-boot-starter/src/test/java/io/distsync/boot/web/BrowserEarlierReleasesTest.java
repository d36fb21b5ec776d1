package io.distsync.boot.web;

import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Release.Library;
import io.distsync.testsupport.tier.FullBuildTest;
import java.util.List;

/** Runs the cases of {@link BrowserReleaseTest} for the earlier releases since 0.4.0. */
@FullBuildTest
class BrowserEarlierReleasesTest extends BrowserReleaseTest {

    @Override
    List<Release> releases() {
        return Release.supersededSince("0.4.0", Library.STARTER);
    }
}
