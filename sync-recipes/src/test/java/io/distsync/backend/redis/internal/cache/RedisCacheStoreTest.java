package io.distsync.backend.redis.internal.cache;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distsync.NothingLeftBehind;
import io.distsync.Shared;
import io.distsync.SyncService;
import io.distsync.backend.CacheStore;
import io.distsync.backend.CacheStore.Address;
import io.distsync.backend.redis.RedisStore;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.backend.redis.SlotMigration;
import io.distsync.cache.CacheMode;
import io.distsync.cache.CacheOptions;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.SlotHash;
import io.lettuce.core.codec.ByteArrayCodec;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Checks caches against the events and deployments that only Redis has. */
@ServerTest
@FullBuildTest
class RedisCacheStoreTest {

    @RegisterExtension
    static final Shared<RedisStore> STORE = RedisStore.SHARED;

    private static final Duration HEARTBEAT = Duration.ofSeconds(10);
    private static final CacheOptions OPTIONS = CacheOptions.defaults().withSettlingTime(Duration.ZERO);

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final RedisServer server = closeLater(RedisServer.start(Durability.NONE));

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    @Test
    @DisplayName("N15: a failover that loses an invalidation does not revive the entry")
    void failOver() {
        RedisServer replica = closeLater(RedisServer.start(Durability.NONE));
        server.call("CONFIG", "SET", "repl-diskless-sync-delay", "0");
        replica.call("REPLICAOF", "127.0.0.1", Integer.toString(server.port()));
        eventually()
                .until(() -> String.valueOf(replica.call("INFO", "replication")).contains("master_link_status:up"));
        FaultProxy address = closeLater(FaultProxy.to(server.port()));
        SyncCache<String, String> reader = cache(redis(address.port()));
        reader.put("key", "old");
        eventually().until(() -> !entries(replica).isEmpty());
        replica.call("REPLICAOF", "NO", "ONE");
        address.refuse(true);
        address.cut();
        eventually().until(() -> reader.mode() == CacheMode.LOCAL_ONLY);

        cache(redis(server.port())).evict("key");
        server.kill();
        address.retarget(replica.port());
        address.refuse(false);

        eventually().until(() -> reader.mode() == CacheMode.NORMAL);
        assertThat(reader.getIfPresent("key")).isNull();
    }

    @Test
    void aPutThatArrivesAfterItsFailureDoesNotReplaceANewerValue() {
        FaultProxy proxy = closeLater(FaultProxy.to(server.port()));
        SyncCache<String, String> cache = cache(redis(proxy.port()));
        server.call("CONFIG", "SET", "slowlog-max-len", "100000");
        server.call("CONFIG", "SET", "slowlog-log-slower-than", "0");
        proxy.loseRepliesTo("delayed", 1);
        cache.put("key", "delayed");
        Runnable delayedPut = loggedScriptCall("delayed");
        eventually().until(() -> cache.mode() == CacheMode.NORMAL);
        cache.put("key", "newer");

        delayedPut.run();

        assertThat(cache(redis(server.port())).getIfPresent("key")).isNull();
    }

    @Test
    void aPutThatArrivesAfterItsFailureDoesNotUndoAClear() {
        FaultProxy proxy = closeLater(FaultProxy.to(server.port()));
        CacheStore store = closeLater(redis(proxy.port()).buildCacheStore());
        open(SyncCaches.builder(closeLater(SyncService.local())).store(store));
        Address key = new Address("c", 1, "key");
        server.call("CONFIG", "SET", "slowlog-max-len", "100000");
        server.call("CONFIG", "SET", "slowlog-log-slower-than", "0");
        proxy.loseRepliesTo("delayed", 1);
        assertThat(store.put(key, "delayed".getBytes(StandardCharsets.US_ASCII), Duration.ofHours(1)))
                .failsWithin(BOUND);
        Runnable delayedPut = loggedScriptCall("delayed");
        eventually()
                .ignoreExceptions()
                .until(() -> store.clearStripes("c", List.of(0, 1, 2), Duration.ZERO)
                        .get(1)
                        .toCompletableFuture()
                        .join()
                        .granted());

        delayedPut.run();

        assertThat(store.read(key, null).toCompletableFuture().join().value()).isNull();
    }

    /** Returns an action that repeats the logged write of a value. */
    private Runnable loggedScriptCall(String value) {
        var commands = closeLater(STORE.get().driver().connect(ByteArrayCodec.INSTANCE, RedisURI.create(server.uri())))
                .sync();
        byte[][] call = commands.slowlogGet(100_000).stream()
                .map(entry -> ((List<?>) ((List<?>) entry).get(3))
                        .stream().map(byte[].class::cast).toArray(byte[][]::new))
                .filter(words -> text(words[0]).equals("EVALSHA")
                        && text(words[words.length - 1]).contains(value))
                .findFirst()
                .orElseThrow();
        return () -> commands.evalsha(
                text(call[1]), ScriptOutputType.INTEGER, new byte[][] {call[3], call[4]}, call[5], call[6]);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    @Test
    void aPutThatExpectsAPositionBeforeAClearIsStored() {
        SyncCache<String, String> cache = cache(redis(server.port()));
        server.call("CONFIG", "SET", "slowlog-log-slower-than", "0");
        cache.put("key", "overtaken");
        Runnable put = loggedScriptCall("overtaken");
        cache.clear();

        put.run();

        assertThat(cache.getIfPresent("key")).isEqualTo("overtaken");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ":floors"})
    void anEvictedStripeDoesNotReviveClearedEntries(String suffix) {
        SyncCache<String, String> cache = cache(redis(server.port()));
        cache.put("key", "old");
        cache.clear();
        String entry = entries(server).get(0);

        server.call("DEL", entry.substring(0, entry.indexOf('}') + 1) + suffix);

        assertThat(cache.getIfPresent("key")).isNull();
    }

    @Test
    void writesContinueAfterAFlushOfDataAndScripts() {
        SyncCache<String, String> writer = cache(redis(server.port()));
        SyncCache<String, String> reader = cache(redis(server.port()));
        writer.put("key", "old");
        assertThat(reader.getIfPresent("key")).isEqualTo("old");

        server.call("FLUSHALL");
        server.call("SCRIPT", "FLUSH");
        writer.put("key", "new");

        eventually().until(() -> "new".equals(reader.getIfPresent("key")));
    }

    @Test
    void evictionTakesEffectAfterTheLossOfItsStripe() {
        SyncCache<String, String> cache = cache(redis(server.port()));
        cache.put("key", "outdated");
        String entry = entries(server).get(0);
        assertThat(server.call("DEL", entry.substring(0, entry.indexOf('}') + 1)))
                .isEqualTo(1L);

        cache.evict("key");

        assertThat(String.valueOf(server.call("GET", entry))).doesNotContain("outdated");
    }

    @Test
    void aFillIsNotBroadcast() {
        cache(redis(server.port())).get("key", key -> "value");

        assertThat(entries(server)).hasSize(1);
        assertThat(String.valueOf(server.call("INFO", "commandstats"))).doesNotContain("cmdstat_publish");
    }

    @Test
    void cachesStartWhileRedisIsDown() {
        server.kill();
        SyncService service =
                closeLater(SyncService.using(closeLater(redis(server.port()).build())));
        SyncCache<String, String> cache = closeLater(SyncCaches.using(service)).cache("c", String.class);

        assertThat(cache.mode()).isEqualTo(CacheMode.LOCAL_ONLY);
        assertThat(cache.get("key", key -> "value")).isEqualTo("value");
        server.start();
        eventually().until(() -> cache.mode() == CacheMode.NORMAL);
    }

    @Test
    void onlyASharedRedisWithAnUnsuitablePolicyCausesAWarning() {
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        Logger log = (Logger) LoggerFactory.getLogger(CacheFeed.class);
        logged.start();
        log.addAppender(logged);
        log.setLevel(ch.qos.logback.classic.Level.WARN);
        resources.push(() -> log.setLevel(null));
        resources.push(() -> log.detachAppender(logged));

        separateCache();
        server.call("CONFIG", "SET", "maxmemory-policy", "volatile-lfu");
        cache(redis(server.port()));
        server.call("CONFIG", "SET", "maxmemory-policy", "volatile-ttl");
        cache(redis(server.port()));

        assertThat(logged.list).singleElement().asString().contains("maxmemory-policy volatile-ttl");
    }

    @Test
    void aSeparateRedisConnectsTheCachesOfUnrelatedServices() {
        SyncCache<String, String> writer = separateCache();
        SyncCache<String, String> reader = separateCache();

        writer.put("key", "value");
        assertThat(reader.getIfPresent("key")).isEqualTo("value");
        writer.clear();

        eventually().until(() -> reader.getIfPresent("key") == null);
    }

    @Test
    void entriesSpreadOverAClusterAndFollowAMigratingSlot() {
        RedisCluster cluster = closeLater(RedisCluster.start(3, Durability.NONE));
        cluster.assumeShardedChannels();
        RedisClusterClient driver =
                closeLater(RedisClusterClient.create(cluster.masters().get(0).uri()));
        RedisSyncBackend.Builder builder = RedisSyncBackend.builder(driver, RedisURI.create("127.0.0.1", 0))
                .heartbeat(HEARTBEAT);
        SyncCache<String, String> writer = cache(builder);
        SyncCache<String, String> reader = cache(RedisSyncBackend.builder(driver, RedisURI.create("127.0.0.1", 0))
                .heartbeat(HEARTBEAT));
        IntStream.range(0, 300).forEach(i -> reader.put("{same}" + i, "old"));
        assertThat(cluster.masters())
                .allSatisfy(master -> assertThat(entries(master)).hasSizeBetween(70, 130));
        String entry = entries(cluster.masters().get(0)).get(0);
        String key = entry.substring(entry.indexOf('#') + 1);
        SlotMigration migration = new SlotMigration(cluster, SlotHash.getSlot(entry));

        migration.begin();
        migration.moveKey();
        writer.evict(key);
        migration.finish();

        eventually().until(() -> reader.getIfPresent(key) == null && reader.mode() == CacheMode.NORMAL);
        eventually().until(() -> {
            writer.put(key, "new");
            return "new".equals(reader.getIfPresent(key));
        });
    }

    private static RedisSyncBackend.Builder redis(int port) {
        return RedisSyncBackend.builder(STORE.get().driver(), RedisURI.create("127.0.0.1", port))
                .heartbeat(HEARTBEAT);
    }

    private SyncCache<String, String> cache(RedisSyncBackend.Builder redis) {
        return open(SyncCaches.builder(closeLater(SyncService.using(closeLater(redis.build())))));
    }

    private SyncCache<String, String> separateCache() {
        return open(SyncCaches.builder(closeLater(SyncService.local()))
                .store(redis(server.port()).buildCacheStore()));
    }

    private SyncCache<String, String> open(SyncCaches.Builder builder) {
        SyncCache<String, String> cache = closeLater(builder.build()).cache("c", String.class, OPTIONS);
        eventually().until(() -> cache.mode() == CacheMode.NORMAL);
        return cache;
    }

    private static List<String> entries(RedisServer server) {
        return ((List<?>) Objects.requireNonNull(server.call("KEYS", "cache:*#*")))
                .stream().map(String::valueOf).toList();
    }

    private <R extends AutoCloseable> R closeLater(R resource) {
        resources.push(resource);
        return resource;
    }
}
