package io.distsync.backend.redis;

import io.distsync.RecipeFairnessTest;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import io.distsync.testsupport.net.CountingProxy;
import io.distsync.testsupport.net.Protocol;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;

/** Unlike a node on a store in memory, a node on Redis learns of waiting nodes only from the replies to its commits. */
@ServerTest
class RedisRecipeFairnessTest extends RecipeFairnessTest {

    private final RedisServer server = RedisServer.start(Durability.NONE);
    private final List<CountingProxy> proxies = new ArrayList<>();

    @AutoClose
    final AutoCloseable network = () -> {
        proxies.forEach(CountingProxy::close);
        server.close();
    };

    @Override
    protected SyncBackend connect(Duration roundTrip) {
        CountingProxy proxy = CountingProxy.to(server.port(), Protocol.REDIS);
        proxies.add(proxy);
        RedisSyncBackend backend = RedisSyncBackend.builder(RedisURI.create("127.0.0.1", proxy.port()))
                .build();
        try (SyncService service =
                SyncService.builder(backend).timeout(Duration.ofSeconds(30)).build()) {
            service.map(Topic.of("connected", String.class)).get("");
        }
        proxy.delay(roundTrip);
        return backend;
    }
}
