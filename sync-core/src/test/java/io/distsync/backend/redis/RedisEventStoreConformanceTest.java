package io.distsync.backend.redis;

import io.distsync.ServiceFixture;
import io.distsync.Shared;
import io.distsync.event.EventStoreConformance;
import io.distsync.testsupport.tier.ServerTest;
import org.junit.jupiter.api.extension.RegisterExtension;

@ServerTest
class RedisEventStoreConformanceTest extends EventStoreConformance {

    @RegisterExtension
    static final Shared<RedisStore> STORE = RedisStore.SHARED;

    @Override
    protected ServiceFixture createFixture() {
        return new RedisServiceFixture(STORE.get().fixture());
    }
}
