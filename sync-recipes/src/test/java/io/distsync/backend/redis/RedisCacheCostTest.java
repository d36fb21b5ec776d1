package io.distsync.backend.redis;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.Shared;
import io.distsync.SyncService;
import io.distsync.backend.redis.internal.cache.CacheNames;
import io.distsync.cache.CacheMode;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import io.distsync.testsupport.redis.RedisSentinels;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Counts the scripts of operations that concern all stripes. */
@ServerTest
class RedisCacheCostTest {

    @RegisterExtension
    static final Shared<RedisStore> STORE = RedisStore.SHARED;

    private static final Duration RARELY = Duration.ofMinutes(1);
    private static final List<Integer> KEYS = IntStream.range(0, 1_000).boxed().toList();

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final RedisServer server = closeLater(RedisServer.start(Durability.NONE));
    private final RedisURI uri = RedisURI.create(server.uri());

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    @Test
    void aHeartbeatVerifiesItsStripesWithOneScript() {
        cache(uri, Duration.ofMillis(250));
        server.call("CONFIG", "RESETSTAT");

        eventually().until(() -> calls(statistics(server), "hmget") >= CacheNames.STRIPES);

        String statistics = statistics(server);
        assertThat(calls(statistics, "eval|evalsha")).isLessThan(calls(statistics, "hmget") / 16);
    }

    @Test
    void aClearIsOneScript() {
        assertClearIsOneScript(uri, server);
    }

    @Test
    @FullBuildTest
    void aClearBehindSentinelsIsOneScript() {
        RedisSentinels sentinels = closeLater(RedisSentinels.start(Durability.NONE));
        int port = sentinels.sentinels().get(0).port();

        assertClearIsOneScript(
                RedisURI.Builder.sentinel("127.0.0.1", port, RedisSentinels.MASTER)
                        .build(),
                sentinels.master());
    }

    private void assertClearIsOneScript(RedisURI address, RedisServer primary) {
        SyncCache<Integer, String> writer = cache(address, RARELY);
        SyncCache<Integer, String> reader = cache(address, RARELY);
        KEYS.forEach(key -> reader.put(key, "old"));
        writer.evict(0);
        primary.call("CONFIG", "RESETSTAT");

        writer.clear();

        assertThat(calls(statistics(primary), "eval|evalsha")).isOne();
        eventually().until(() -> hits(reader) == 0);
    }

    @Test
    void aDamagedStripeDoesNotAffectTheOthers() {
        SyncCache<Integer, String> cache = cache(uri, RARELY);
        KEYS.forEach(key -> cache.put(key, "old"));
        String damaged = new String(new CacheNames("", 0).stripe(0), StandardCharsets.US_ASCII);
        assertThat(server.call("DEL", damaged)).isEqualTo(1L);
        server.call("LPUSH", damaged, "a list");

        cache.clear();

        assertThat(cache.statistics().pendingInvalidations()).isOne();
        SyncCache<Integer, String> later = open(uri, RARELY);
        assertThat(hits(later)).isZero();
        later.put(1, "new");
        eventually()
                .until(() -> "new".equals(later.getIfPresent(1))
                        && later.statistics().memoryHits() > 0);
        server.call("DEL", damaged);
    }

    private static long hits(SyncCache<Integer, String> cache) {
        return KEYS.stream().filter(key -> cache.getIfPresent(key) != null).count();
    }

    private static String statistics(RedisServer server) {
        return String.valueOf(server.call("INFO", "commandstats"));
    }

    private static long calls(String statistics, String commands) {
        return Pattern.compile("cmdstat_(?:" + commands + "):calls=(\\d+)")
                .matcher(statistics)
                .results()
                .mapToLong(found -> Long.parseLong(found.group(1)))
                .sum();
    }

    private SyncCache<Integer, String> cache(RedisURI address, Duration heartbeat) {
        SyncCache<Integer, String> cache = open(address, heartbeat);
        eventually().until(() -> cache.mode() == CacheMode.NORMAL);
        return cache;
    }

    /** Opens a cache on a separate store, which sends no other scripts. */
    private SyncCache<Integer, String> open(RedisURI address, Duration heartbeat) {
        SyncCaches.Builder builder = SyncCaches.builder(closeLater(SyncService.local()))
                .store(RedisSyncBackend.builder(STORE.get().driver(), address)
                        .heartbeat(heartbeat)
                        .buildCacheStore());
        return closeLater(builder.build()).cache("c", String.class);
    }

    private <R extends AutoCloseable> R closeLater(R resource) {
        resources.push(resource);
        return resource;
    }
}
