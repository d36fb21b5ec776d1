package io.distsync.release;

import io.distsync.testsupport.tier.FullBuildTest;
import java.util.List;

/** Runs the cases of {@link RedisApplicationDataTest} for the later releases, and for a rollback. */
@FullBuildTest
class RedisLaterApplicationDataTest extends RedisApplicationDataTest {

    @Override
    List<Succession> successions() {
        return Succession.since("0.2.0");
    }
}
