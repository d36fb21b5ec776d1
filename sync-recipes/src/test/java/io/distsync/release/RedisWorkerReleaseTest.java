package io.distsync.release;

import io.distsync.backend.faults.Servers.Mode;

/** Runs the release compatibility suite of jobs and event handlers in Redis mode. */
class RedisWorkerReleaseTest extends WorkerReleaseConformance {

    RedisWorkerReleaseTest() {
        super(Mode.REDIS);
    }
}
