package io.distsync.release;

import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Release.Library;
import io.distsync.testsupport.tier.FullBuildTest;
import java.util.List;

/** Runs the cases of {@link KafkaReleaseTest} for the releases after the first. */
@FullBuildTest
class KafkaLaterReleasesTest extends KafkaReleaseTest {

    @Override
    List<Release> releases() {
        return Release.published(Library.CORE).stream().skip(1).toList();
    }
}
