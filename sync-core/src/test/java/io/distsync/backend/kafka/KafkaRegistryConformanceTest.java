package io.distsync.backend.kafka;

import io.distsync.ServiceFixture;
import io.distsync.Shared;
import io.distsync.backend.redis.RedisFixture;
import io.distsync.backend.redis.RedisServiceFixture;
import io.distsync.registry.RegistryConformance;
import io.distsync.testsupport.tier.ServerTest;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the registry conformance suite in Kafka mode. */
@ServerTest
class KafkaRegistryConformanceTest extends RegistryConformance {

    @RegisterExtension
    static final Shared<KafkaStore> STORE = KafkaStore.SHARED;

    private @Nullable RedisFixture fixture;

    @Override
    protected ServiceFixture createFixture() {
        RedisFixture created = STORE.get().fixture();
        fixture = created;
        return new RedisServiceFixture(created);
    }

    @Override
    protected void loseEverything(String topic) {
        Objects.requireNonNull(fixture).loseTopic(topic);
    }
}
