package io.distsync.backend.kafka;

import io.distsync.ServiceFixture;
import io.distsync.Shared;
import io.distsync.backend.redis.RedisServiceFixture;
import io.distsync.semaphore.SemaphoreConformance;
import io.distsync.testsupport.tier.ServerTest;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the semaphore conformance suite in Kafka mode. */
@ServerTest
class KafkaSemaphoreConformanceTest extends SemaphoreConformance {

    @RegisterExtension
    static final Shared<KafkaStore> STORE = KafkaStore.SHARED;

    @Override
    protected ServiceFixture createFixture() {
        return new RedisServiceFixture(STORE.get().fixture());
    }
}
