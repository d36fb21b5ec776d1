package io.distsync.release;

import io.distsync.testsupport.tier.FullBuildTest;
import java.util.List;

/** Runs the cases of {@link RedisTopicDataTest} for the later releases, and for a rollback. */
@FullBuildTest
class RedisLaterTopicDataTest extends RedisTopicDataTest {

    @Override
    List<Succession> successions() {
        return Succession.since("7b9415ca");
    }
}
