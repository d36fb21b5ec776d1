package io.distsync.release;

import io.distsync.backend.faults.Servers.Mode;
import io.distsync.testsupport.tier.FullBuildTest;

/** Runs the release compatibility suite of turns in Redis mode. */
@FullBuildTest
class RedisTurnReleaseTest extends TurnReleaseConformance {

    RedisTurnReleaseTest() {
        super(Mode.REDIS);
    }
}
