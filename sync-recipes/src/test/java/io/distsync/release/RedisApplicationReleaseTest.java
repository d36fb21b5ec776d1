package io.distsync.release;

import io.distsync.backend.faults.Servers.Mode;

/** Runs the release compatibility suite of event stores, shards, configuration and caches in Redis mode. */
class RedisApplicationReleaseTest extends ApplicationReleaseConformance {

    RedisApplicationReleaseTest() {
        super(Mode.REDIS);
    }
}
