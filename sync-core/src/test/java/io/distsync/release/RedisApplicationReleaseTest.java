package io.distsync.release;

import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Servers.Mode;
import java.util.List;

/** Runs the release compatibility suite of event stores, shards, configuration and caches in Redis mode, for the first release that has them. */
class RedisApplicationReleaseTest extends ApplicationReleaseConformance {

    RedisApplicationReleaseTest() {
        super(Mode.REDIS);
    }

    @Override
    List<Release> releases() {
        return super.releases().subList(0, 1);
    }
}
