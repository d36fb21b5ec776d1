package io.distsync.backend.redis;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.cache.CacheMode;
import io.distsync.cache.CacheOptions;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@ServerTest
class RedisHolderReadsTest {

    /** Long enough for a read to overtake the invalidation, and far below the limit of a check. */
    private static final Duration DELAY = Duration.ofMillis(200);

    @Test
    @DisplayName("L22: the first read of a holder waits for the invalidations in transit")
    void cacheWaitsForItsOwnConnection() {
        try (RedisServer server = RedisServer.start(Durability.NONE);
                FaultProxy proxy = FaultProxy.to(server.port());
                SyncBackend near = RedisSyncBackend.builder(RedisURI.create("127.0.0.1", server.port()))
                        .build();
                SyncBackend far = RedisSyncBackend.builder(RedisURI.create("127.0.0.1", proxy.port()))
                        .build();
                SyncService writer = SyncService.builder(near).build();
                SyncService reader = SyncService.builder(far).timeout(BOUND).build();
                SyncCaches there = SyncCaches.using(writer);
                SyncCaches here = SyncCaches.using(reader);
                SyncLocks locks = SyncLocks.using(reader)) {
            SyncCache<String, String> written = there.cache("names", String.class, CacheOptions.defaults());
            SyncCache<String, String> read = here.cache("names", String.class, CacheOptions.defaults());
            eventually().until(() -> read.mode() == CacheMode.NORMAL && written.mode() == CacheMode.NORMAL);
            read.put("key", "old");

            locks.runWithLock("lock", BOUND, grant -> {
                proxy.delay(DELAY);
                written.put("key", "new");
                assertThat(read.getIfPresent("key")).isEqualTo("new");
            });
        }
    }
}
