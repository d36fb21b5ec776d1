package io.distsync.backend.kafka;

import io.distsync.ServiceFixture;
import io.distsync.Shared;
import io.distsync.backend.redis.RedisServiceFixture;
import io.distsync.shard.ShardConformance;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the shard conformance suite in Kafka mode. */
@ServerTest
@FullBuildTest
class KafkaShardConformanceTest extends ShardConformance {

    @RegisterExtension
    static final Shared<KafkaStore> STORE = KafkaStore.SHARED;

    @Override
    protected ServiceFixture createStore() {
        return new RedisServiceFixture(STORE.get().fixture());
    }
}
