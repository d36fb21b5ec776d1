package io.distsync.release;

import io.distsync.backend.faults.Servers.Mode;
import io.distsync.testsupport.tier.FullBuildTest;
import java.util.List;

/** Opens the event stores, shards, configuration and caches of each release in Kafka mode. */
@FullBuildTest
class KafkaApplicationDataTest extends ApplicationDataConformance {

    KafkaApplicationDataTest() {
        super(Mode.KAFKA);
    }

    @Override
    List<Succession> successions() {
        return Succession.since("7b9415ca");
    }
}
