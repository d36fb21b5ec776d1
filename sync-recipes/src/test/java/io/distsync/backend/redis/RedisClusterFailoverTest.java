package io.distsync.backend.redis;

import static io.distsync.backend.redis.FailoverLoad.CALL_TIMEOUT;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.NothingLeftBehind;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.error.BackendUnavailableException;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests {@code CLUSTER FAILOVER}. One primary has all slots, so each failover affects all topics. */
@ServerTest
@FullBuildTest
class RedisClusterFailoverTest {

    private static final Duration FAILOVER_ATTEMPT = Duration.ofSeconds(7);

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private RedisCluster cluster;
    private RedisServer primary;
    private RedisServer replica;
    private RedisURI seed;
    private RedisClusterClient driver;

    @BeforeEach
    void start() {
        cluster = RedisCluster.start(1, Durability.NONE);
        primary = cluster.masters().get(0);
        replica = RedisServer.start(Durability.NONE, "cluster-enabled yes", "repl-diskless-sync-delay 0");
        seed = RedisURI.create("127.0.0.1", replica.port());
        seed.setTimeout(Duration.ofSeconds(2));
        driver = RedisClusterClient.create(seed);
        cluster.assumeShardedChannels();
        primary.call("CONFIG", "SET", "repl-diskless-sync-delay", "0", "cluster-node-timeout", "15000");
        replica.call("CLUSTER", "MEET", "127.0.0.1", Integer.toString(primary.port()));
        String id = String.valueOf(primary.call("CLUSTER", "MYID"));
        eventually().ignoreExceptions().until(() -> "OK".equals(replica.call("CLUSTER", "REPLICATE", id)));
        awaitRoles(primary, replica);
    }

    @AfterEach
    void stop() {
        driver.shutdown();
        replica.close();
        cluster.close();
    }

    @Test
    void failoverAndItsReversalLoseNothing() {
        try (FailoverLoad load = new FailoverLoad()) {
            load.add(RedisSyncBackend.builder(driver, seed).build());
            load.add(RedisSyncBackend.builder(driver, seed).build());
            load.awaitProgress();

            promote(replica);
            awaitRoles(replica, primary);
            load.awaitProgress();
            promote(primary);
            awaitRoles(primary, replica);
            load.awaitProgress();

            load.assertNothingLost();
        }
    }

    @Test
    void callThatWaitsForTheReplacedPrimaryMayBeRetried() {
        try (SyncBackend backend = RedisSyncBackend.builder(driver, seed)
                .connectTimeout(CALL_TIMEOUT)
                .heartbeat(Duration.ofMillis(500))
                .build()) {
            eventually().until(() -> backend.info().unreachableSince() == null);
            primary.pause();
            eventually().until(() -> backend.info().unreachableSince() != null);
            CompletionStage<?> waiting = backend.read("t", Selection.none());

            replica.call("CLUSTER", "FAILOVER", "TAKEOVER");

            assertThat(waiting)
                    .failsWithin(BOUND)
                    .withThrowableThat()
                    .withCauseInstanceOf(BackendUnavailableException.class);
            eventually().until(() -> backend.info().unreachableSince() == null);
            assertThat(backend.read("t", Selection.none())).succeedsWithin(BOUND);
        }
    }

    /** Repeats the command as the runbook says, because Redis abandons a failover after five seconds. */
    private static void promote(RedisServer replica) {
        eventually().ignoreException(ConditionTimeoutException.class).untilAsserted(() -> {
            if (!isPrimary(replica)) {
                replica.call("CLUSTER", "FAILOVER");
                eventually().atMost(FAILOVER_ATTEMPT).until(() -> isPrimary(replica));
            }
        });
    }

    private static boolean isPrimary(RedisServer server) {
        return String.valueOf(server.call("INFO", "replication")).contains("role:master");
    }

    private static void awaitRoles(RedisServer primary, RedisServer replica) {
        eventually().ignoreExceptions().untilAsserted(() -> {
            assertThat(String.valueOf(replica.call("INFO", "replication"))).contains("master_link_status:up");
            assertThat(String.valueOf(replica.call("CLUSTER", "INFO"))).contains("cluster_state:ok");
            assertThat(String.valueOf(primary.call("CLUSTER", "NODES"))).contains("myself,master", " slave ");
        });
    }
}
