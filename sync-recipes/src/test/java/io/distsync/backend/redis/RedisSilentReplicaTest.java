package io.distsync.backend.redis;

import static io.distsync.testsupport.redis.RedisSentinels.MASTER;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.lock.LockGrant;
import io.distsync.lock.LockOptions;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisSentinels;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.SlotHash;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when the default settings make a write wait for a Redis replica, and when they stop waiting for a silent one. */
@ServerTest
class RedisSilentReplicaTest {

    private static final Topic<String> TOPIC = Topic.of("notes", String.class);
    private static final String FAST_SYNC = "repl-diskless-sync-delay 0";

    /** Redis drops a silent replica after a minute. */
    private static final Duration BEFORE_REDIS_DROPS_IT = Duration.ofSeconds(30);

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @Test
    @DisplayName(
            "B88: writes wait from the arrival of a replica until its departure, while reads and renewals continue")
    void writesWaitWhileThePrimaryListsAReplica() {
        RedisServer primary = primary();
        SyncService node = node(at(primary));
        SyncMap<String> map = node.map(TOPIC);
        map.put("read", "value");
        LockGrant grant = open(SyncLocks.using(node))
                .tryLock("door", Duration.ZERO, LockOptions.defaults().withLease(Duration.ofSeconds(3)))
                .orElseThrow();
        assertThat(connections(primary)).isEqualTo(2);
        RedisServer replica = replicaOf(primary);
        eventually().until(() -> waits(node, primary));

        replica.pause();

        String address = "127.0.0.1:" + replica.port();
        assertThatThrownBy(() -> map.put("key", "value"))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining(address);
        assertThat(problem(node)).contains(address);
        eventually()
                .during(Duration.ofSeconds(2))
                .until(() -> grant.isValid() && map.get("read").isPresent());
        replica.kill();
        awaitWrite(node);
        assertThat(problem(node)).isNull();
    }

    @FullBuildTest
    @Test
    @DisplayName("B88: a replica that loads its snapshot delays no write")
    void loadingReplicaDoesNotCount() {
        RedisServer primary = primary();
        primary.call("EVAL", "for i = 1, 1000 do redis.call('SET', i, '') end", "0");
        SyncService node = node(at(primary));
        RedisServer replica = open(RedisServer.start(Durability.NONE, "key-load-delay 100000"));
        replica.call("REPLICAOF", "127.0.0.1", String.valueOf(primary.port()));
        primary.await("state=online,offset=0", "INFO", "replication");

        eventually().during(Duration.ofSeconds(3)).until(() -> !waits(node, primary));
    }

    @FullBuildTest
    @Test
    @DisplayName("B88: an explicit 0 and a server with undetected failovers never wait")
    void settingsTurnTheWaitOff() {
        RedisServer primary = primary();
        replicaOf(primary).pause();

        for (RedisSyncBackend.Builder builder : List.of(
                at(primary).waitForReplicas(0, Duration.ofSeconds(1)),
                at(primary).allowUndetectedFailovers())) {
            assertThat(waits(node(builder), primary)).isFalse();
        }
        assertThat(connections(primary)).isEqualTo(4);
    }

    @FullBuildTest
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @DisplayName("B88: a server that has a replica and refuses WAIT is rejected with the remedy")
    void serverWithoutWaitIsRejected(boolean isUnknown) {
        RedisServer primary =
                isUnknown ? primary("rename-command WAIT \"\"") : primary("user default on nopass ~* &* +@all -wait");
        SyncService node = node(at(primary));
        node.map(TOPIC).put("key", "value");

        replicaOf(primary);

        eventually().until(() -> problem(node) != null);
        assertThatThrownBy(() -> node.map(TOPIC).put("key", "value"))
                .isInstanceOf(RejectedException.class)
                .hasMessageContainingAll("WAIT", "sync.redis.replicas=0");
    }

    @FullBuildTest
    @Test
    void fullServerConfirmsARemoval() {
        RedisServer primary = primary();
        replicaOf(primary);
        SyncService node = node(at(primary));
        assertThat(waits(node, primary)).isTrue();

        primary.call("CONFIG", "SET", "maxmemory", "1");

        assertThat(node.map(TOPIC).remove("probe")).isTrue();
    }

    @FullBuildTest
    @Test
    @DisplayName("B88: a majority of the sentinels ends the wait for a silent replica, until it returns")
    void majorityOfSentinelsEndsTheWait() {
        RedisSentinels servers = open(RedisSentinels.start(Durability.NONE));
        SyncService node = nodeOf(servers);

        servers.second().pause();

        awaitWrite(node);
        assertThat(String.valueOf(servers.first().call("INFO", "replication"))).contains("state=online");
        assertThat(problem(node)).isNull();
        servers.second().resume();
        eventually().until(() -> waits(node, servers.first()));
    }

    @FullBuildTest
    @ParameterizedTest(name = "the others respond: {0}")
    @ValueSource(booleans = {false, true})
    @DisplayName("B88: a primary that is cut off together with one of three sentinels acknowledges no write")
    void oneSentinelDoesNotEndTheWait(boolean othersRespond) {
        RedisSentinels servers = open(RedisSentinels.start(Durability.NONE));
        SyncService node = nodeOf(servers);
        for (RedisServer other : servers.sentinels().subList(1, 3)) {
            other.call("SENTINEL", "SET", MASTER, "down-after-milliseconds", "600000");
            if (!othersRespond) {
                other.kill();
            }
        }

        servers.second().pause();

        servers.sentinels().get(0).await("s_down", "SENTINEL", "REPLICAS", MASTER);
        eventually().during(Duration.ofSeconds(6)).until(() -> problem(node) != null);
        assertThatThrownBy(() -> node.map(TOPIC).put("key", "value")).isInstanceOf(OutcomeUnknownException.class);
    }

    @FullBuildTest
    @ParameterizedTest(name = "a majority agrees: {0}")
    @ValueSource(booleans = {false, true})
    @DisplayName("B88: only the flag 'fail' of a cluster ends the wait for a silent replica")
    void clusterEndsTheWait(boolean agrees) {
        RedisCluster cluster = open(RedisCluster.start(3, Durability.NONE, FAST_SYNC));
        cluster.assumeShardedChannels();
        RedisServer primary = cluster.initialMaster(SlotHash.getSlot(TOPIC.name()));
        RedisServer replica = cluster.addReplica(primary);
        RedisURI seed = RedisURI.create("127.0.0.1", primary.port());
        seed.setTimeout(Duration.ofSeconds(2));
        SyncService node = node(RedisSyncBackend.builder(open(RedisClusterClient.create(seed)), seed));
        eventually().until(() -> waits(node, primary));
        cluster.masters().stream()
                .filter(other -> !agrees && !other.equals(primary))
                .forEach(other -> other.call("CONFIG", "SET", "cluster-node-timeout", "600000"));

        replica.pause();

        if (agrees) {
            awaitWrite(node);
        } else {
            primary.await("slave,fail? ", "CLUSTER", "NODES");
            eventually().during(Duration.ofSeconds(4)).until(() -> problem(node) != null);
        }
    }

    private RedisServer primary(String... options) {
        RedisServer primary = open(RedisServer.start(Durability.NONE, options));
        primary.call("CONFIG", "SET", "repl-diskless-sync-delay", "0");
        return primary;
    }

    /** Returns a replica that has acknowledged an offset. */
    private RedisServer replicaOf(RedisServer primary) {
        RedisServer replica = open(RedisServer.start(Durability.NONE, "replicaof 127.0.0.1 " + primary.port()));
        eventually().until(() -> {
            primary.call("INCR", "offset");
            return String.valueOf(primary.call("INFO", "replication")).matches("(?s).*online,offset=[1-9].*");
        });
        return replica;
    }

    private static RedisSyncBackend.Builder at(RedisServer server) {
        return RedisSyncBackend.builder(RedisURI.create(server.uri() + "?clientName=node"));
    }

    private SyncService nodeOf(RedisSentinels servers) {
        SyncService node = node(RedisSyncBackend.builder(RedisURI.Builder.sentinel(
                        "127.0.0.1", servers.sentinels().get(0).port(), MASTER)
                .build()));
        eventually().until(() -> waits(node, servers.first()));
        eventually().until(() -> node.backend().info().details().containsValue("3 known, 3 responding, 3 subscribed"));
        return node;
    }

    private SyncService node(RedisSyncBackend.Builder builder) {
        SyncBackend backend = open(builder.build());
        eventually().until(() -> backend.info().unreachableSince() == null);
        return open(SyncService.builder(backend).timeout(Duration.ofSeconds(3)).build());
    }

    /** Writes, and returns whether the node has sent WAIT. */
    private static boolean waits(SyncService node, RedisServer primary) {
        primary.call("CONFIG", "RESETSTAT");
        node.map(TOPIC).put("probe", "value");
        return String.valueOf(primary.call("INFO", "commandstats")).contains("cmdstat_wait:");
    }

    private static void awaitWrite(SyncService node) {
        eventually()
                .atMost(BEFORE_REDIS_DROPS_IT)
                .ignoreExceptions()
                .until(() -> node.map(TOPIC).put("key", "value").present());
    }

    private static @Nullable String problem(SyncService node) {
        return node.backend().info().details().get("problem");
    }

    private static long connections(RedisServer server) {
        return String.valueOf(server.call("CLIENT", "LIST"))
                .lines()
                .filter(line -> line.contains(" name=node "))
                .count();
    }

    private <T extends AutoCloseable> T open(T resource) {
        opened.push(resource);
        return resource;
    }
}
