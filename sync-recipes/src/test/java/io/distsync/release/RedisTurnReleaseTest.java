package io.distsync.release;

import io.distsync.backend.faults.Servers.Mode;

/** Runs the release compatibility suite of turns in Redis mode. */
class RedisTurnReleaseTest extends TurnReleaseConformance {

    RedisTurnReleaseTest() {
        super(Mode.REDIS);
    }
}
