package io.distsync.backend.redis;

import static io.distsync.testsupport.redis.RedisSentinels.MASTER;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisSentinels;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Promotes a Redis replica that lacks the latest writes of its primary. The nodes have the default settings. */
@ServerTest
@FullBuildTest
class RedisLossyFailoverTest {

    private static final String FAST_SYNC = "repl-diskless-sync-delay 0";

    private record Deployment(
            RedisServer primary, FaultProxy route, Supplier<RedisSyncBackend.Builder> nodes, Runnable promotion) {}

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @ParameterizedTest(name = "cluster: {0}, the primary is killed: {1}")
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    @DisplayName("B88: a failover loses no acknowledged update and no granted lock")
    void nothingAcknowledgedIsLost(boolean isCluster, boolean isKilled) {
        Deployment redis = isCluster ? cluster() : sentinel();
        redis.primary().call("SET", "offset", "1");
        eventually()
                .until(() -> String.valueOf(redis.primary().call("INFO", "replication"))
                        .matches("(?s).*online,offset=[1-9].*"));
        FailoverLoad load = open(new FailoverLoad());
        load.add(connect(redis));
        load.add(connect(redis));
        SyncLocks first = locks(redis);
        SyncLocks second = locks(redis);
        load.awaitProgress();

        redis.route().holdRepliesTo("REPLCONF");
        CompletableFuture<Optional<LockGrant>> early =
                CompletableFuture.supplyAsync(() -> first.tryLock("door", Duration.ofSeconds(30)));
        eventually()
                .during(Duration.ofSeconds(1))
                .until(() -> String.valueOf(redis.primary().call("KEYS", "kv:*door*"))
                        .contains("door"));
        if (isKilled) {
            redis.primary().kill();
        }
        redis.promotion().run();

        load.awaitProgress();
        LockGrant grant = early.join().orElseThrow();
        assertThat(second.tryLock("door", Duration.ZERO)).as("second holder").isEmpty();
        assertThat(grant.isValid()).isTrue();
        load.assertNothingLost();
    }

    private Deployment sentinel() {
        RedisServer primary = open(RedisServer.start(Durability.NONE, FAST_SYNC));
        FaultProxy route = open(FaultProxy.to(primary.port()));
        RedisServer replica = open(RedisServer.start(Durability.NONE, "replicaof 127.0.0.1 " + route.port()));
        replica.await("master_link_status:up", "INFO", "replication");
        RedisServer sentinel = open(
                RedisServer.startSentinel(List.of("sentinel monitor " + MASTER + " 127.0.0.1 " + route.port() + " 1")));
        sentinel.await("master-link-status, ok", "SENTINEL", "REPLICAS", MASTER);
        RedisURI uri =
                RedisURI.Builder.sentinel("127.0.0.1", sentinel.port(), MASTER).build();
        return new Deployment(primary, route, () -> RedisSyncBackend.builder(uri), () -> {
            RedisSentinels.startFailover(sentinel);
            sentinel.await(String.valueOf(replica.port()), "SENTINEL", "GET-MASTER-ADDR-BY-NAME", MASTER);
        });
    }

    private Deployment cluster() {
        RedisCluster cluster = open(RedisCluster.start(1, Durability.NONE, FAST_SYNC));
        cluster.assumeShardedChannels();
        RedisServer primary = cluster.masters().get(0);
        FaultProxy route = open(FaultProxy.to(primary.port()));
        primary.call("CONFIG", "SET", "cluster-announce-port", String.valueOf(route.port()));
        RedisServer replica = cluster.addReplica(primary);
        replica.await("master_port:" + route.port(), "INFO", "replication");
        RedisURI seed = RedisURI.create("127.0.0.1", replica.port());
        seed.setTimeout(Duration.ofSeconds(2));
        return new Deployment(
                primary, route, () -> RedisSyncBackend.builder(open(RedisClusterClient.create(seed)), seed), () -> {
                    replica.call("CLUSTER", "FAILOVER", "TAKEOVER");
                    replica.await("role:master", "INFO", "replication");
                    route.release(); // The old primary now loads the data of the new one.
                });
    }

    private static SyncBackend connect(Deployment redis) {
        SyncBackend backend = redis.nodes().get().build();
        eventually().until(() -> backend.info().unreachableSince() == null);
        return backend;
    }

    private SyncLocks locks(Deployment redis) {
        SyncService service = open(SyncService.builder(open(connect(redis)))
                .timeout(Duration.ofSeconds(30))
                .build());
        return open(SyncLocks.using(service));
    }

    private <T extends AutoCloseable> T open(T resource) {
        opened.push(resource);
        return resource;
    }
}
