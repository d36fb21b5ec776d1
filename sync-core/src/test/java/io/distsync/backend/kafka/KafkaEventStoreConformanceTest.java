package io.distsync.backend.kafka;

import io.distsync.ServiceFixture;
import io.distsync.Shared;
import io.distsync.backend.redis.RedisServiceFixture;
import io.distsync.event.EventStoreConformance;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import org.junit.jupiter.api.extension.RegisterExtension;

@ServerTest
@FullBuildTest
class KafkaEventStoreConformanceTest extends EventStoreConformance {

    @RegisterExtension
    static final Shared<KafkaStore> STORE = KafkaStore.SHARED;

    @Override
    protected ServiceFixture createFixture() {
        return new RedisServiceFixture(STORE.get().fixture());
    }
}
