package io.distsync.backend.redis;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.LeaseOptions;
import io.distsync.MapReplica;
import io.distsync.Shared;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Change;
import io.distsync.backend.FeedState;
import io.distsync.backend.Scope;
import io.distsync.backend.SyncBackend;
import io.distsync.cache.CacheMode;
import io.distsync.cache.CacheOptions;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import io.distsync.error.NotAppliedException;
import io.distsync.internal.backend.VersionEncoding;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.Machine;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.SlotHash;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests a server that serves reads but refuses writes, and the healthy servers that resemble it. */
@ServerTest
class RedisWriteRefusalTest {

    @RegisterExtension
    static final Shared<RedisStore> STORE = RedisStore.SHARED;

    private static final Duration RARELY = Duration.ofMinutes(1);
    private static final Duration LONGER_THAN_A_SNAPSHOT = Duration.ofSeconds(10);
    private static final LeaseOptions BRIEFLY = LeaseOptions.ttl(Duration.ofMillis(100));
    private static final CacheOptions PRICES = CacheOptions.defaults()
            .withTimeToLive(Duration.ofDays(1))
            .withSettlingTime(Duration.ZERO)
            .withMaxStale(Duration.ofMillis(200));

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final IdentityHashMap<SyncBackend, SyncService> services = new IdentityHashMap<>();
    private final Warnings warnings = closeLater(new Warnings());
    private final RedisServer server = closeLater(RedisServer.start(Durability.NONE, "maxmemory-policy volatile-lru"));

    /** The error codes with which a server refuses all writes. */
    enum Refusal {
        MISCONF,
        NOREPLICAS;

        void begin(RedisServer server) {
            if (this == MISCONF) {
                server.breakDisk();
            } else {
                Machine.assume(!info(server, "server").contains("redis_version:6."), "Redis is older than 7.0");
                server.call("CONFIG", "SET", "min-replicas-to-write", "1");
            }
        }

        void end(RedisServer server) {
            if (this == MISCONF) {
                server.repairDisk();
            } else {
                server.call("CONFIG", "SET", "min-replicas-to-write", "0");
            }
        }
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    // --- caches -----------------------------------------------------------------------------------------------------

    @ParameterizedTest
    @EnumSource
    @DisplayName("N5: a server that refuses evictions is an outage of the caches")
    void refusedEvictionLeavesNoOldValue(Refusal refusal) {
        SyncCache<String, Integer> writer = cache(connect(builder()));
        SyncBackend backend = connect(builder());
        SyncCache<String, Integer> reader = cache(backend);
        assertThat(reader.get("tea", key -> 1)).isOne();
        refusal.begin(server);

        writer.evict("tea");

        eventually().untilAsserted(() -> assertThat(reader.mode()).isEqualTo(CacheMode.LOCAL_ONLY));
        eventually().untilAsserted(() -> assertThat(reader.get("tea", key -> 2)).isEqualTo(2));
        assertThat(backend.info().details().get("problem")).contains("refuses writes", refusal.name());

        refusal.end(server);
        eventually().until(() -> reader.mode() == CacheMode.NORMAL && writer.mode() == CacheMode.NORMAL);
        assertThat(reader.get("tea", key -> 2)).isEqualTo(2);
        assertThat(backend.info().details()).doesNotContainKey("problem");
        assertThat(warnings.containing("refuses writes"))
                .as("one for each node")
                .hasSize(2);
    }

    @Test
    void storedValueIsNotUsedBeforeAHeartbeatHasNoticed() {
        SyncCache<String, Integer> writer = cache(connect(builder()));
        writer.put("tea", 1);
        SyncCache<String, Integer> reader = cache(connect(builder().heartbeat(RARELY)));
        server.breakDisk();

        writer.evict("tea");

        assertThat(reader.get("tea", key -> 2)).isEqualTo(2);
    }

    @Test
    @FullBuildTest
    void cachesSendNoScriptsAndOpenNoConnectionsDuringARefusal() {
        FaultProxy proxy = closeLater(FaultProxy.to(server.port()));
        SyncCache<String, Integer> cache = cache(
                connect(builder(RedisURI.create("127.0.0.1", proxy.port())).withoutSweeps()));
        int connections = proxy.accepted();
        server.breakDisk();
        eventually().until(() -> cache.mode() == CacheMode.LOCAL_ONLY);
        awaitProbe();
        long scripts = count("cmdstat_evalsha:calls");

        IntStream.range(0, 100).forEach(key -> cache.evict("key" + key));
        awaitProbe();

        assertThat(count("cmdstat_evalsha:calls")).isEqualTo(scripts);
        assertThat(proxy.accepted()).isEqualTo(connections);
    }

    private void awaitProbe() {
        long before = count("cmdstat_hdel:.*rejected_calls");
        eventually().until(() -> count("cmdstat_hdel:.*rejected_calls") > before);
    }

    // --- views ------------------------------------------------------------------------------------------------------

    /** The node that sweeps starts during the refusal, so no sweep can precede it. It first follows the log, which expires nothing. */
    @ParameterizedTest
    @EnumSource
    @DisplayName("S11: subscriptions are stale until the server can record an expiry")
    void overdueExpiryMakesOnlyItsTopicStale(Refusal refusal) {
        SyncBackend writer = connect(builder().withoutSweeps());
        map(writer, "sessions").put("ann", "online", BRIEFLY);
        map(writer, "settings").put("theme", "dark");
        refusal.begin(server);
        SyncBackend backend = connect(builder());
        RecordingSubscription expiring = follow(backend, "sessions");
        RecordingSubscription lasting = follow(backend, "settings");

        eventually().until(() -> expiring.isStale() && lasting.isCurrent());
        assertThat(expiring.changes()).isEmpty();
        assertThat(lasting.wasLost()).isFalse();
        assertThat(backend.info().details().get("problem")).contains("refuses writes", refusal.name());

        refusal.end(server);
        eventually().until(() -> expiring.isCurrent() && expiring.changes().size() == 1);
        assertThat(expiring.changes().get(0).cause()).isEqualTo(Change.Cause.EXPIRED);
    }

    @Test
    @FullBuildTest
    void moreOverdueTopicsThanASweepListsAreAllStale() {
        SyncBackend writer = connect(builder().withoutSweeps());
        List<String> topics =
                IntStream.range(0, 120).mapToObj(i -> "sessions" + i).toList();
        topics.forEach(topic -> map(writer, topic).put("ann", "online", BRIEFLY));
        server.breakDisk();
        SyncBackend backend = connect(builder());
        List<RecordingSubscription> all =
                topics.stream().map(topic -> follow(backend, topic)).toList();

        eventually().until(() -> all.stream().allMatch(RecordingSubscription::isStale));

        server.repairDisk();
        eventually()
                .until(() -> all.stream()
                        .allMatch(each -> each.isCurrent() && each.changes().size() == 1));
    }

    @Test
    @FullBuildTest
    void viewAndCacheOnAClusterWaitForTheirPrimary() {
        RedisCluster cluster = closeLater(RedisCluster.start(2, Durability.NONE));
        cluster.assumeShardedChannels();
        RedisServer primary = cluster.initialMaster(SlotHash.getSlot("sessions"));
        RedisURI seed = RedisURI.create(primary.uri());
        SyncBackend backend = connect(RedisSyncBackend.builder(closeLater(RedisClusterClient.create(seed)), seed));
        SyncCache<String, Integer> cache = cache(backend);
        SyncMap<String> sessions = map(backend, "sessions");
        sessions.put("ann", "online", LeaseOptions.ttl(LONGER_THAN_A_SNAPSHOT));
        MapReplica<String> view = closeLater(sessions.replica());
        primary.breakDisk();

        eventually().until(() -> view.status().state() == FeedState.STALE && cache.mode() == CacheMode.LOCAL_ONLY);
        assertThat(view.get("ann")).isPresent();

        primary.repairDisk();
        eventually().until(() -> view.status().isCurrent() && view.size() == 0 && cache.mode() == CacheMode.NORMAL);
        assertThat(warnings.containing("refuses writes")).hasSize(1);
    }

    // --- healthy servers --------------------------------------------------------------------------------------------

    @Test
    @DisplayName("N18: a full server is no outage, and stays within its memory")
    void fullServerIsNoOutage() {
        server.call("CONFIG", "SET", "maxmemory-policy", "noeviction");
        assertHealthy(RedisURI.create(server.uri()), () -> server.call("CONFIG", "SET", "maxmemory", "1"));

        assertThat((List<?>) server.call("KEYS", "*#coffee")).isEmpty();
    }

    @Test
    void fullServerIsAProblemAndItsWritesAreNotApplied() {
        server.call("CONFIG", "SET", "maxmemory-policy", "noeviction");
        SyncBackend backend = connect(builder());
        SyncService service = closeLater(
                SyncService.builder(backend).timeout(Duration.ofSeconds(2)).build());
        Topic<String> topic = Topic.of("notes", String.class);
        service.send(topic, "a");
        server.call("CONFIG", "SET", "maxmemory", "1");

        eventually()
                .untilAsserted(() ->
                        assertThat(backend.info().details().get("problem")).contains("is full"));
        assertThatThrownBy(() -> service.send(topic, "b"))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContainingAll("not applied", "OOM")
                .hasMessageNotContainingAny("no outcome", "not sent");

        server.call("CONFIG", "SET", "maxmemory", "0");
        eventually().until(() -> !backend.info().details().containsKey("problem"));
    }

    @Test
    void refusedWriteIsNotAppliedAlthoughItsLastRetryOutlastsTheTimeout() {
        server.call("CONFIG", "SET", "maxmemory-policy", "noeviction");
        FaultProxy proxy = closeLater(FaultProxy.to(server.port()));
        SyncBackend backend = connect(builder(RedisURI.create("127.0.0.1", proxy.port())));
        map(backend, "first").put("key", "a");
        server.call("CONFIG", "SET", "maxmemory", "1");
        proxy.delay(Duration.ofMillis(50));

        List<CompletableFuture<?>> writes = IntStream.range(0, 30)
                .<CompletableFuture<?>>mapToObj(i -> map(backend, "notes" + i).putAsync("key", "a"))
                .toList();

        assertThat(writes)
                .allSatisfy(write -> assertThatThrownBy(write::join).hasCauseInstanceOf(NotAppliedException.class));
    }

    @Test
    void serverThatEvictsCachesIsNotFull() {
        SyncBackend backend = connect(builder());
        SyncMap<String> notes = map(backend, "notes");
        server.call("CONFIG", "SET", "maxmemory", "8mb");

        for (int i = 0; i < 300; i++) {
            server.call("SET", "cached" + i, "x".repeat(50_000), "EX", "3600");
            notes.put("key", "" + i);
            assertThat(backend.info().details()).doesNotContainKey("problem");
        }
        assertThat(info(server, "stats")).doesNotContain("evicted_keys:0");
    }

    @Test
    void releasedPermissionsSuffice() {
        Machine.assume(!info(server, "server").contains("redis_version:6."), "Redis is older than 7.0");
        String user = "ACL SETUSER shop on nopass " + RedisAclTest.RELEASED_PERMISSIONS
                + " ~shop:cache:* +incr +incrby +psetex +pttl +del";
        server.call(user.split("\\s+", -1));

        assertHealthy(RedisURI.create("redis://shop:any@127.0.0.1:" + server.port()), () -> {});
    }

    @Test
    @FullBuildTest
    void distantServerIsNoOutage() {
        FaultProxy proxy = closeLater(FaultProxy.to(server.port()));

        assertHealthy(RedisURI.create("127.0.0.1", proxy.port()), () -> proxy.delay(Duration.ofMillis(150)));
    }

    /** Lets an entry expire, an eviction arrive and a heartbeat pass after the given change. */
    private void assertHealthy(RedisURI uri, Runnable change) {
        SyncBackend backend = connect(builder(uri).prefix("shop:"));
        SyncCache<String, Integer> reader = cache(backend);
        SyncCache<String, Integer> writer = cache(connect(builder(uri).prefix("shop:")));
        RecordingSubscription sessions = closeLater(RecordingSubscription.follow(backend, "sessions", Scope.entries()));
        eventually().until(sessions::isCurrent);
        writer.put("tea", 1);
        assertThat(reader.get("tea", key -> 0)).isOne();
        map(backend, "sessions").put("ann", "online", LeaseOptions.ttl(Duration.ofSeconds(1)));
        change.run();

        assertThat(reader.get("coffee", key -> 3)).isEqualTo(3);
        writer.evict("tea");

        eventually().untilAsserted(() -> assertThat(reader.get("tea", key -> 2)).isEqualTo(2));
        eventually().until(() -> sessions.changes().size() == 2);
        assertThat(sessions.wasLost()).isFalse();
        assertThat(List.of(reader.mode(), writer.mode())).containsOnly(CacheMode.NORMAL);
        assertThat(backend.info().details().getOrDefault("problem", "")).doesNotContain("refuses writes");
        assertThat(warnings.all()).allMatch(line -> line.startsWith("Caches share Redis"));
    }

    // --- nodes ------------------------------------------------------------------------------------------------------

    private RedisSyncBackend.Builder builder() {
        return builder(RedisURI.create(server.uri()));
    }

    private static RedisSyncBackend.Builder builder(RedisURI uri) {
        return RedisSyncBackend.builder(STORE.get().driver(), uri);
    }

    private SyncBackend connect(RedisSyncBackend.Builder builder) {
        return closeLater(builder.build());
    }

    private SyncCache<String, Integer> cache(SyncBackend backend) {
        SyncCache<String, Integer> cache = closeLater(SyncCaches.using(closeLater(SyncService.using(backend))))
                .cache("prices", Integer.class, PRICES);
        eventually().until(() -> cache.mode() == CacheMode.NORMAL);
        return cache;
    }

    private SyncMap<String> map(SyncBackend backend, String topic) {
        SyncService service = services.computeIfAbsent(backend, absent -> closeLater(SyncService.using(backend)));
        return service.map(Topic.of(topic, String.class));
    }

    private RecordingSubscription follow(SyncBackend backend, String topic) {
        Version head = VersionEncoding.parse(String.valueOf(server.call("HGET", "kv:{" + topic + "}", "head"))
                .getBytes(StandardCharsets.US_ASCII));
        RecordingSubscription recorder = new RecordingSubscription();
        closeLater(backend.follow(topic, head, Scope.entries(), recorder));
        return recorder;
    }

    private long count(String statistic) {
        return Pattern.compile(statistic + "=(\\d+)")
                .matcher(info(server, "commandstats"))
                .results()
                .mapToLong(found -> Long.parseLong(found.group(1)))
                .sum();
    }

    private static String info(RedisServer server, String section) {
        return String.valueOf(server.call("INFO", section));
    }

    private <R extends AutoCloseable> R closeLater(R resource) {
        resources.push(resource);
        return resource;
    }
}
