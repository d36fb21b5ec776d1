package io.distsync.backend.kafka;

import io.distsync.ServiceFixture;
import io.distsync.Shared;
import io.distsync.backend.redis.RedisServiceFixture;
import io.distsync.config.ConfigConformance;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the configuration conformance suite in Kafka mode. */
@ServerTest
@FullBuildTest
class KafkaConfigConformanceTest extends ConfigConformance {

    @RegisterExtension
    static final Shared<KafkaStore> STORE = KafkaStore.SHARED;

    @Override
    protected ServiceFixture createFixture() {
        return new RedisServiceFixture(STORE.get().fixture());
    }
}
