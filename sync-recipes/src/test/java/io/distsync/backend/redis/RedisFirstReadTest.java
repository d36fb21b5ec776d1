package io.distsync.backend.redis;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.registry.ServiceView;
import io.distsync.registry.SyncRegistry;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Redis counts as unreachable until the first connection, but only a failed attempt ends the wait of a first read. */
@ServerTest
@Timeout(60)
class RedisFirstReadTest {

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFirstReadWaitsForTheOutcomeOfTheFirstConnection(boolean connects) throws Exception {
        try (RedisServer redis = RedisServer.start(RedisServer.Durability.EVERY_SECOND);
                FaultProxy proxy = FaultProxy.to(redis.port())) {
            proxy.hold();
            try (SyncBackend backend = RedisSyncBackend.builder(RedisURI.create("127.0.0.1", proxy.port()))
                            .connectTimeout(Duration.ofSeconds(50))
                            .build();
                    SyncService service = SyncService.builder(backend)
                            .timeout(Duration.ofHours(1))
                            .build();
                    SyncRegistry registry = SyncRegistry.using(service)) {
                ServiceView view = registry.instances("orders");
                Thread reader = new Thread(view::all);
                reader.start();
                eventually().until(() -> reader.getState() == Thread.State.TIMED_WAITING && proxy.connections() > 0);

                if (!connects) {
                    proxy.refuse(true);
                    proxy.cut();
                }
                proxy.release();
                reader.join();

                assertThat(view.isLoaded()).isEqualTo(connects);
            }
        }
    }
}
