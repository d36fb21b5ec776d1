package io.distsync.backend.redis;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.DistributedSync;
import io.distsync.LoggedEvents;
import io.distsync.SyncService;
import io.distsync.Together;
import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import io.distsync.cache.CacheMode;
import io.distsync.cache.CacheOptions;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.redis.RedisSentinels;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@ServerTest
class RedisHolderReadsTest {

    /** Long enough for a read to overtake the invalidation, and far below the limit of a check. */
    private static final Duration DELAY = Duration.ofMillis(200);

    @RegisterExtension
    final LoggedEvents logged = new LoggedEvents();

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

    @Test
    @FullBuildTest
    @DisplayName("L23: through a failover that keeps the data, holders lose no update")
    void failover() {
        AtomicInteger row = new AtomicInteger();
        Queue<Integer> fromHandles = new ConcurrentLinkedQueue<>();
        Queue<Integer> fromCaches = new ConcurrentLinkedQueue<>();
        AtomicBoolean stopped = new AtomicBoolean();
        try (RedisSentinels sentinels = RedisSentinels.start(Durability.NONE)) {
            var nodes = CompletableFuture.runAsync(() -> Together.run(3, node -> {
                try (SyncBackend backend = RedisPlannedFailoverTest.connect(sentinels);
                        SyncService service =
                                SyncService.builder(backend).timeout(BOUND).build();
                        SyncCaches caches = SyncCaches.using(service);
                        SyncLocks locks = SyncLocks.using(service)) {
                    DistributedSync<Integer> handle =
                            service.sync(Topic.of("count", Integer.class).withInitial(() -> 0));
                    SyncCache<String, Integer> cache = caches.cache(
                            "rows", Integer.class, CacheOptions.defaults().withSettlingTime(Duration.ZERO));
                    IntSupplier read = () -> Objects.requireNonNull(cache.get("row", key -> row.get()));
                    while (!stopped.get()) {
                        locks.runWithLock("lock", BOUND, grant -> {
                            fromHandles.add(handle.put(handle.get() + 1).value());
                            row.set(read.getAsInt() + 1);
                            cache.evict("row");
                            fromCaches.add(read.getAsInt());
                        });
                    }
                }
            }));
            try {
                eventually().until(() -> row.get() > 100);
                RedisSentinels.startStalledFailover(sentinels.sentinels().get(2));
                eventually().until(() -> logged.of("sync.cache.degraded").size() >= 3);
                sentinels.promoteReplica();
                int before = row.get();
                eventually().until(() -> row.get() > before + 100);
            } finally {
                stopped.set(true);
            }
            assertThat(nodes).succeedsWithin(BOUND);
        }

        assertThat(fromHandles).doesNotHaveDuplicates();
        assertThat(fromCaches).doesNotHaveDuplicates();
    }
}
