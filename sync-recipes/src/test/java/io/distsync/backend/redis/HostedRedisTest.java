package io.distsync.backend.redis;

import static io.distsync.backend.Answers.answer;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.CasResult;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Entry;
import io.distsync.backend.Payload;
import io.distsync.backend.RecipePass;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicFilter;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.TopicPart;
import io.distsync.backend.Turns;
import io.distsync.backend.redis.RedisRelay.Restriction;
import io.distsync.backend.redis.internal.script.Sharding;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.Machine;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the backend on imitations of hosted services. */
@ServerTest
class HostedRedisTest extends RedisTestCase {

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<RedisServer> shards = new ArrayList<>();

    @BeforeEach
    void requireShardedChannels() {
        Machine.assume(
                !String.valueOf(server.call("INFO", "server")).contains("redis_version:6."), "Redis is older than 7.0");
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    @Test
    void everyRecipeWorksOnTheStrictestService() throws IOException {
        everyRecipeWorks(HostedRedis.ELASTICACHE_SERVERLESS);
    }

    @FullBuildTest
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"ELASTICACHE_SERVERLESS", "ALIBABA_PROXY"})
    void everyRecipeWorks(HostedRedis service) throws IOException {
        Supplier<RedisSyncBackend.Builder> builders = imitate(service);

        RecipePass.run(() -> service.configure(builders.get())
                .heartbeat(Duration.ofSeconds(5))
                .build());

        assertNoUndeclaredKeys();
    }

    @Test
    void listingsTurnsAndRestoresWorkOnEveryShard() throws IOException {
        HostedRedis service = HostedRedis.ELASTICACHE_SERVERLESS;
        SyncBackend backend = own(service.configure(imitate(service).get()).build());
        StoreAdmin admin = backend.admin().orElseThrow();
        List<String> topics = List.of("a", "b", "c", "d");
        Version head = new Version(1_000, 7, 1);
        List<Entry> entries = IntStream.range(0, Limits.MAX_PAGE)
                .mapToObj(i -> new Entry(Integer.toString(i), Payload.ofBytes(new byte[1]), head, null))
                .toList();

        for (String topic : topics) {
            TopicPart part = new TopicPart(
                    topic, 0, true, TopicOptions.defaults(), head, List.of(), entries, List.of(), Map.of());
            assertThat(answer(admin.load(part))).isTrue();
            Turns.Place place = new Turns.Place(topic, new RequestId(1, 1), List.of("0"));
            assertThat(answer(backend.turns().orElseThrow().request(place))).isPresent();
        }

        assertThat(answer(admin.listTopics(TopicFilter.ALL, null, 100)).topics())
                .hasSameElementsAs(topics);
        assertThat(shards).noneMatch(shard -> List.of().equals(shard.call("KEYS", "kv:*")));
        assertNoUndeclaredKeys();
    }

    @Test
    @FullBuildTest
    void epochFloorIsReadFromTheSweptSlotsOnly() throws IOException {
        HostedRedis service = HostedRedis.ELASTICACHE_SERVERLESS;
        SyncBackend backend = own(service.configure(imitate(service).get())
                .heartbeat(Duration.ofSeconds(3))
                .build());
        StoreAdmin admin = backend.admin().orElseThrow();
        SyncService node = own(SyncService.builder(backend).timeout(BOUND).build());
        long dropped = node.send(Topic.of("t", String.class).withIdleExpiry(Duration.ofSeconds(1)), "a")
                .version()
                .epoch();

        eventually().pollInterval(Duration.ofMillis(500)).until(() -> answer(admin.readEpochFloor()) > dropped);
        shards.forEach(shard -> assertThat(shard.call("INFO", "commandstats"))
                .asString()
                .doesNotContainPattern("cmdstat_get:calls=\\d{4}"));

        assertThat(admin.raiseEpoch(2 * dropped)).succeedsWithin(BOUND);
        assertThat(answer(admin.readEpochFloor())).isEqualTo(2 * dropped);
    }

    @Test
    void refusedScriptIsReportedWithTheReasonOfTheServer() throws IOException {
        HostedRedis service = HostedRedis.ALIBABA_PROXY;
        assertRejected(service.configure(imitate(service).get()), "ERR bad lua script for redis cluster");
        assertRejected(
                at(own(new RedisRelay(List.of(server), Set.of(Restriction.NO_TIME_IN_SCRIPTS)))
                        .port()),
                "not allowed from script");
    }

    @Test
    void permissionsAreCheckedWhereScriptsNeedAKey() throws IOException {
        HostedRedis service = HostedRedis.ELASTICACHE_SERVERLESS;
        RedisSyncBackend.Builder builder = service.configure(imitate(service).get());
        shards.forEach(shard -> shard.call("ACL", "SETUSER", "shop", "-xadd"));

        assertRejected(builder, "may not use XADD");
    }

    @Test
    void serverWithoutWaitIsRejectedBeforeACommitWaitsForReplicas() {
        RedisServer limited = own(RedisServer.start(Durability.NONE, "rename-command WAIT other"));

        assertRejected(at(limited.port()).waitForReplicas(1, Duration.ofMillis(1)), "refuses WAIT");
    }

    @Test
    void addressAdmitsOnlyOneLayout() throws IOException {
        assertRejected(imitate(HostedRedis.AZURE_MANAGED_REDIS).get(), "sync.redis.sharded=true");
        assertRejected(at(server.port()).sharded().allowUndetectedFailovers(), "is not sharded");
    }

    @Test
    void shardedAddressExcludesWhatItCannotGuarantee() {
        assertThatThrownBy(at(server.port()).sharded()::build).hasMessageContaining("allowUndetectedFailovers()");
        assertThatThrownBy(
                        at(server.port()).sharded().allowUndetectedFailovers().waitForReplicas(1, Duration.ofMillis(1))
                                ::build)
                .hasMessageContaining("must be 0");
    }

    @Test
    @FullBuildTest
    void nodeOfAClusterIsNoShardedAddress() {
        int port = own(RedisCluster.start(2, Durability.NONE)).masters().get(0).port();

        assertRejected(at(port).sharded().allowUndetectedFailovers(), "only some slots");
    }

    @Test
    @FullBuildTest
    void shardedAddressSharesItsStoreWithClusterClients() {
        int port = own(RedisCluster.start(1, Durability.NONE)).masters().get(0).port();
        RedisURI uri = RedisURI.create("127.0.0.1", port);
        var builders = List.of(
                        at(port).sharded().allowUndetectedFailovers(),
                        RedisSyncBackend.builder(own(RedisClusterClient.create(driver.getResources(), uri)), uri))
                .iterator();

        RecipePass.run(() -> builders.next().build());
    }

    @Test
    void serverWithoutIdsNeedsConsentAndOthersKeepTheirIdentity() throws IOException {
        assertRejected(imitate(HostedRedis.REDIS_ENTERPRISE).get(), "sync.redis.allow-undetected-failovers=true");

        SyncBackend direct = own(at(server.port()).allowUndetectedFailovers().build());
        assertThat(answer(direct.readClock())).isPresent();
        assertThat(direct.info().details()).doesNotContainKey("failovers");
    }

    @Test
    void viewsAndVersionsRevealTheCommitsThatAnUndetectedRestartLoses() throws IOException {
        SyncBackend backend = own(imitate(HostedRedis.REDIS_ENTERPRISE)
                .get()
                .allowUndetectedFailovers()
                .build());
        SyncService node = own(SyncService.builder(backend).timeout(BOUND).build());
        Topic<String> topic = Topic.of("t", String.class).withInitial(() -> "");
        var view = own(node.sync(topic));
        node.send(topic, "saved");
        shards.get(0).call("SAVE");
        Version lost = node.send(topic, "lost").version();
        node.send(topic, "also lost");

        shards.get(0).kill();
        shards.get(0).start();

        eventually().until(view::get, "saved"::equals);
        assertThat(node.optimisticUpdate(topic, text -> text + " again").value())
                .isEqualTo("saved again");
        assertThat(view.get()).isEqualTo("saved again");
        assertThat(node.compareAndSet(topic, lost, "stale")).isNotInstanceOf(CasResult.Committed.class);
        assertThat(backend.info().details()).containsEntry("failovers", "undetected");
    }

    /** Starts the servers of a service, and returns builders without the settings for it. */
    private Supplier<RedisSyncBackend.Builder> imitate(HostedRedis service) throws IOException {
        String user = "user shop on >secret " + service.rights;
        if (service.sharding == Sharding.CLUSTER) {
            RedisURI seed = asShop(own(RedisCluster.start(2, Durability.NONE, user))
                    .masters()
                    .get(0)
                    .port());
            RedisClusterClient client = own(RedisClusterClient.create(driver.getResources(), seed));
            return () -> RedisSyncBackend.builder(client, seed);
        }
        while (shards.size() < (service.sharding == Sharding.PROXY ? 2 : 1)) {
            shards.add(own(RedisServer.start(Durability.NONE, user)));
        }
        RedisURI uri = asShop(own(new RedisRelay(shards, service.restrictions)).port());
        return () -> RedisSyncBackend.builder(driver, uri);
    }

    private static RedisURI asShop(int port) {
        return RedisURI.create("redis://shop:secret@127.0.0.1:" + port);
    }

    private static RedisSyncBackend.Builder at(int port) {
        return RedisSyncBackend.builder(driver, RedisURI.create("127.0.0.1", port));
    }

    private void assertNoUndeclaredKeys() {
        shards.forEach(shard -> assertThat(shard.call("SMEMBERS", "undeclared")).isEqualTo(List.of()));
    }

    private static void assertRejected(RedisSyncBackend.Builder builder, String reason) {
        try (SyncBackend backend = builder.build()) {
            eventually()
                    .untilAsserted(() ->
                            assertThat(backend.info().details().get("problem")).contains(reason));
            assertThatThrownBy(() -> answer(backend.read("t", Selection.none())))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContaining(reason);
        }
    }

    private <T extends AutoCloseable> T own(T resource) {
        opened.push(resource);
        return resource;
    }
}
