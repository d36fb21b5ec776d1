package io.distsync.backend.redis;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.SlotHash;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One of three primaries fails. The nodes have the default timeouts and leases. */
@ServerTest
@FullBuildTest
class RedisClusterCrashTest {

    private static final Topic<Long> COUNTER = Topic.of("counter", Long.class);
    private static final int NODES = 6;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<SyncService> nodes = new ArrayList<>();

    @SuppressWarnings("NullAway.Init") // Each test calls start().
    private RedisServer primary;

    @SuppressWarnings("NullAway.Init") // Each test calls start().
    private RedisServer replica;

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @Test
    void nodesKeepTheirLocksWithTheDefaultNodeTimeoutOfRedis() {
        start("cluster-node-timeout 15000");
        List<LockGrant> grants = new ArrayList<>();
        for (SyncService node : nodes) {
            SyncLocks locks = closeLater(SyncLocks.using(node));
            IntStream.range(0, 10)
                    .forEach(i -> grants.add(locks.tryLock("lock-" + grants.size(), Duration.ZERO)
                            .orElseThrow()));
        }
        primary.call("SET", "{counter}last", "replicated");
        eventually().until(() -> String.valueOf(replica.call("KEYS", "*last")).contains("last"));

        primary.kill();
        eventually()
                .until(() -> String.valueOf(replica.call("INFO", "replication")).contains("role:master"));

        Duration onlyAfterARenewal = Duration.ofSeconds(20);
        for (LockGrant grant : grants) {
            eventually().until(() -> !grant.isValid() || grant.remaining().compareTo(onlyAfterARenewal) > 0);
        }
        assertThat(grants.stream().filter(LockGrant::isValid).count()).isEqualTo(10 * NODES);
        assertAllNodesWrite();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void outageLastsFromTheFailureToThePromotion(boolean silent) {
        start("cluster-replica-no-failover yes", "cluster-require-full-coverage no");

        if (silent) {
            primary.pause();
        } else {
            primary.kill();
        }
        eventually()
                .until(() -> nodes.stream()
                        .allMatch(node ->
                                "2".equals(node.backend().info().details().get("masters"))));
        assertThat(outages()).hasSize(NODES).doesNotContainNull();
        replica.call("CLUSTER", "FAILOVER", "TAKEOVER");

        Duration beforeTheRegularRefresh = Duration.ofSeconds(15);
        eventually()
                .atMost(beforeTheRegularRefresh)
                .untilAsserted(() -> assertThat(outages()).containsOnlyNulls());
        assertAllNodesWrite();
    }

    private void start(String... options) {
        RedisCluster cluster = closeLater(RedisCluster.start(3, Durability.NONE, options));
        cluster.assumeShardedChannels();
        primary = cluster.initialMaster(SlotHash.getSlot(COUNTER.name()));
        primary.call("CONFIG", "SET", "repl-diskless-sync-delay", "0");
        replica = cluster.addReplica(primary);
        RedisURI seed = RedisURI.create("127.0.0.1", primary.port());
        seed.setTimeout(Duration.ofSeconds(5)); // as in the starter
        for (int i = 0; i < NODES; i++) {
            RedisClusterClient driver = closeLater(RedisClusterClient.create(seed));
            SyncBackend backend =
                    closeLater(RedisSyncBackend.builder(driver, seed).build());
            nodes.add(closeLater(SyncService.using(backend)));
        }
        eventually().untilAsserted(() -> assertThat(outages()).containsOnlyNulls());
    }

    private List<Instant> outages() {
        return nodes.stream()
                .map(node -> node.backend().info().unreachableSince())
                .toList();
    }

    private void assertAllNodesWrite() {
        nodes.forEach(node -> node.map(COUNTER).commit(commit -> commit.add("", 1)));
        assertThat(nodes.get(0).fetchLatest(COUNTER).orElseThrow().value()).isEqualTo(NODES);
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        opened.push(resource);
        return resource;
    }
}
