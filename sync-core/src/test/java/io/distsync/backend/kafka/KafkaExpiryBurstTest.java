package io.distsync.backend.kafka;

import io.distsync.backend.redis.ExpiryBurst;
import io.distsync.backend.redis.RedisFixture;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Has its own servers, because the burst leaves a long outbox behind. */
@ServerTest
@FullBuildTest
@Timeout(600)
class KafkaExpiryBurstTest {

    @Test
    @DisplayName("F39: a burst of 100,000 expiries reaches a listener")
    void burstOfFullSize() {
        try (KafkaStore store = new KafkaStore(RedisServer.Durability.NONE);
                RedisFixture fixture = store.fixture()) {
            ExpiryBurst.assertAllArriveAsExpired(fixture, 100_000);
        }
    }
}
