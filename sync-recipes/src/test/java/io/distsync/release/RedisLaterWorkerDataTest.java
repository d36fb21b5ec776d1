package io.distsync.release;

import io.distsync.testsupport.tier.FullBuildTest;
import java.util.List;

/** Runs the cases of {@link RedisWorkerDataTest} for the later releases, and for a rollback. */
@FullBuildTest
class RedisLaterWorkerDataTest extends RedisWorkerDataTest {

    @Override
    List<Succession> successions() {
        return Succession.since("0.3.0");
    }
}
