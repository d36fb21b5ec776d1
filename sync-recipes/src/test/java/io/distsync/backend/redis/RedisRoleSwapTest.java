package io.distsync.backend.redis;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.DistributedSync;
import io.distsync.NothingLeftBehind;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.redis.internal.connection.ServerInfo;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests operators who swap the roles of a primary and its replica without sentinels. The nodes connect to an endpoint
 * that the operator moves afterwards. As with a DNS name, the move affects only new connections.
 */
@ServerTest
@FullBuildTest
class RedisRoleSwapTest {

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private RedisServer primary;
    private RedisServer replica;
    private FaultProxy endpoint;

    @BeforeEach
    void start() {
        primary = RedisServer.start(Durability.NONE, "repl-diskless-sync-delay 0");
        replica = RedisServer.start(
                Durability.NONE, "repl-diskless-sync-delay 0", "replicaof 127.0.0.1 " + primary.port());
        endpoint = FaultProxy.to(primary.port());
        eventually().until(() -> replication(replica, "master_link_status").equals("up"));
        eventually().until(() -> replication(primary, "slave0").contains("state=online"));
    }

    @AfterEach
    void stop() {
        endpoint.close();
        replica.close();
        primary.close();
    }

    @Test
    void failoverCommandLosesNothing() {
        assertNothingLost(() -> {
            primary.call("FAILOVER");
            eventually().until(() -> replication(replica, "role").equals("master"));
        });
    }

    @Test
    void swapWithPausedWritesLosesNothing() {
        assertNothingLost(() -> {
            primary.call("CLIENT", "PAUSE", Long.toString(BOUND.toMillis()), "WRITE");
            awaitReplication();
            swap(() -> {});
            primary.call("CLIENT", "UNPAUSE");
        });
    }

    @Test
    void swapWithoutAPauseLosesTheCommitsBetweenItsTwoCommands() {
        Topic<String> topic = Topic.of("text", String.class).withInitial(() -> "");
        try (SyncBackend backend = connect();
                SyncService service = SyncService.using(backend);
                DistributedSync<String> view = service.sync(topic)) {
            service.send(topic, "replicated");
            awaitReplication();

            swap(() -> service.send(topic, "lost"));
            endpoint.retarget(replica.port());

            eventually().until(() -> view.get().equals("replicated"));
            assertThat(service.fetchLatest(topic).orElseThrow().value()).isEqualTo("replicated");
        }
    }

    private void assertNothingLost(Runnable operation) {
        try (FailoverLoad load = new FailoverLoad()) {
            load.add(connect());
            load.add(connect());
            load.awaitProgress();

            operation.run();
            load.awaitOutageOfAllNodes();
            endpoint.retarget(replica.port());

            load.awaitProgress();
            load.assertNothingLost();
        }
    }

    private void swap(Runnable between) {
        replica.call("REPLICAOF", "NO", "ONE");
        between.run();
        primary.call("REPLICAOF", "127.0.0.1", Integer.toString(replica.port()));
    }

    private void awaitReplication() {
        long written = Long.parseLong(replication(primary, "master_repl_offset"));
        eventually().until(() -> Long.parseLong(replication(replica, "slave_repl_offset")) >= written);
    }

    private static String replication(RedisServer server, String field) {
        return ServerInfo.parse(String.valueOf(server.call("INFO", "replication")))
                .fields()
                .getOrDefault(field, "");
    }

    private SyncBackend connect() {
        return RedisSyncBackend.builder(RedisURI.create("127.0.0.1", endpoint.port()))
                .build();
    }
}
