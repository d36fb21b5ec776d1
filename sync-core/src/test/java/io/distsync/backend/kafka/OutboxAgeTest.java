package io.distsync.backend.kafka;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.redis.RedisFixture;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import io.lettuce.core.RedisClient;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@ServerTest
class OutboxAgeTest {

    @Test
    @DisplayName("F51: a commit that has waited for 30 seconds is a problem, even if its sender keeps it")
    void oldCommitIsReportedUntilItIsConfirmed() {
        try (RedisServer redis = RedisServer.start(RedisServer.Durability.NONE);
                RedisClient driver = RedisFixture.driver();
                RedisFixture fixture = new RedisFixture(
                        redis,
                        driver,
                        store -> store.broadcaster(new UnavailableBroadcaster()).build());
                RedisSyncBackend backend = (RedisSyncBackend) fixture.open();
                SyncService node = SyncService.builder(backend)
                        .timeout(Duration.ofMinutes(1))
                        .build()) {
            Version version = node.send(Topic.of("number", Integer.class), 1).version();
            eventually().until(() -> backend.outbox().waiting() == 1);
            assertThat(backend.outbox().problem()).isNull();

            fixture.advance(Duration.ofSeconds(30));
            backend.outbox().keep("number", version);
            eventually()
                    .untilAsserted(() -> assertThat(backend.outbox().problem()).contains("has waited in the outbox"));

            backend.outbox().confirm("number", version);
            eventually().until(() -> backend.outbox().problem() == null);
        }
    }
}
