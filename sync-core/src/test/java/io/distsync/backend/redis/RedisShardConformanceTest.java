package io.distsync.backend.redis;

import io.distsync.ServiceFixture;
import io.distsync.Shared;
import io.distsync.shard.ShardConformance;
import io.distsync.testsupport.tier.ServerTest;
import org.junit.jupiter.api.extension.RegisterExtension;

@ServerTest
class RedisShardConformanceTest extends ShardConformance {

    @RegisterExtension
    static final Shared<RedisStore> STORE = RedisStore.SHARED;

    @Override
    protected ServiceFixture createStore() {
        return new RedisServiceFixture(STORE.get().fixture());
    }
}
