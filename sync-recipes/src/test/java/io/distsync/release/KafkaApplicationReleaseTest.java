package io.distsync.release;

import io.distsync.backend.faults.Servers.Mode;
import io.distsync.testsupport.tier.FullBuildTest;

/** Runs the release compatibility suite of event stores, shards, configuration and caches in Kafka mode. */
@FullBuildTest
class KafkaApplicationReleaseTest extends ApplicationReleaseConformance {

    KafkaApplicationReleaseTest() {
        super(Mode.KAFKA);
    }
}
