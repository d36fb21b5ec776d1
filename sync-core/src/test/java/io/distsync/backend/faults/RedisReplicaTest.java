package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.DistributedSync;
import io.distsync.NothingLeftBehind;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks the views of a service when the store loses data while the feed lags or is disconnected. */
@Timeout(120)
@ServerTest
class RedisReplicaTest {

    /** Shorter than the heartbeat interval, so that a heartbeat cannot end a wait. */
    private static final Duration BEFORE_HEARTBEAT = Duration.ofSeconds(20);

    private static final Topic<Ledger> TOPIC = Topic.of("ledger", Ledger.class).withInitial(() -> Ledger.EMPTY);
    private static final Ledger KEPT = new Ledger("kept", Map.of());
    private static final Ledger LOST = new Ledger("lost", Map.of());

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private RedisServer master;
    private FaultProxy replication;
    private RedisServer replica;
    private FaultProxy proxy;
    private SyncBackend backend;
    private SyncService service;

    @BeforeEach
    void start() {
        master = RedisServer.start(Durability.NONE, "repl-diskless-sync-delay 0");
        replication = FaultProxy.to(master.port());
        replica = RedisServer.start(Durability.NONE, "replicaof 127.0.0.1 " + replication.port());
        eventually()
                .until(() -> String.valueOf(replica.call("INFO", "replication")).contains("master_link_status:up"));
        proxy = FaultProxy.to(master.port());
        backend = RedisSyncBackend.builder(RedisURI.create("127.0.0.1", proxy.port()))
                .heartbeat(Duration.ofSeconds(30)) // keeps heartbeats out of the test's traffic
                .build();
        service = SyncService.builder(nothingLeftBehind.watch(backend)).build();
        eventually().until(() -> backend.info().unreachableSince() == null);
    }

    @AfterEach
    void stop() {
        service.close();
        backend.close();
        proxy.close();
        replica.close();
        replication.close();
        master.close();
    }

    @Test
    @DisplayName("a view drops its own write if a failover loses the write before the feed delivers it")
    void state() {
        try (DistributedSync<Ledger> handle = service.sync(TOPIC)) {
            service.send(TOPIC, KEPT);
            eventually().until(() -> handle.status().isCurrent() && handle.get().equals(KEPT));
            awaitReplication();
            replication.hold();
            holdMessages();

            Versioned<Ledger> lost = service.send(TOPIC, LOST);
            assertThat(handle.versioned()).isEqualTo(lost);
            failOver();
            eventually().atMost(BEFORE_HEARTBEAT).until(() -> !handle.status().isCurrent());
            connect();

            eventually().atMost(BEFORE_HEARTBEAT).until(() -> handle.status().isCurrent());
            assertThat(service.fetchLatest(TOPIC).orElseThrow().value()).isEqualTo(KEPT);
            assertThat(handle.get()).isEqualTo(KEPT);
        }
    }

    @Test
    @DisplayName("a map replica drops its own entries if a failover loses them before the feed delivers them")
    void entries() {
        try (SyncMap<Ledger> map = service.map(TOPIC)) {
            var view = map.replica();
            map.put("a", KEPT);
            eventually().until(() -> view.status().isCurrent() && view.entries().size() == 1);
            awaitReplication();
            replication.hold();
            holdMessages();

            map.commit(commit -> commit.put("a", LOST).put("b", LOST));
            assertThat(view.entries()).hasSize(2);
            failOver();
            eventually().atMost(BEFORE_HEARTBEAT).until(() -> !view.status().isCurrent());
            connect();

            eventually().atMost(BEFORE_HEARTBEAT).until(() -> view.status().isCurrent());
            assertThat(view.entries()).hasSize(1);
            assertThat(view.get("a").orElseThrow().value()).isEqualTo(KEPT);
        }
    }

    @Test
    @DisplayName("a map replica drops lost entries even if another node has written since the failover")
    void lostEntriesAfterWriteOfOtherNode() {
        try (SyncMap<Ledger> map = service.map(TOPIC)) {
            var view = map.replica();
            map.put("a", KEPT);
            eventually().until(() -> view.status().isCurrent() && view.entries().size() == 1);
            awaitReplication();
            replication.hold();
            holdMessages();

            map.put("a", LOST);
            failOver();
            eventually().atMost(BEFORE_HEARTBEAT).until(() -> !view.status().isCurrent());
            putOnOtherNode("c");
            connect();

            eventually().atMost(BEFORE_HEARTBEAT).until(() -> view.status().isCurrent());
            assertThat(view.entries()).containsOnlyKeys("a", "c");
            assertThat(view.get("a").orElseThrow().value()).isEqualTo(KEPT);
        }
    }

    private void putOnOtherNode(String key) {
        try (SyncBackend otherBackend = RedisSyncBackend.builder(RedisURI.create("127.0.0.1", replica.port()))
                        .build();
                SyncService other = SyncService.builder(otherBackend).build();
                SyncMap<Ledger> map = other.map(TOPIC)) {
            map.put(key, KEPT);
        }
    }

    @Test
    @DisplayName("an update of a lost state does not wait for the feed to detect the loss")
    void lostState() {
        try (DistributedSync<Ledger> handle = service.sync(TOPIC)) {
            service.send(TOPIC, KEPT);
            eventually().until(() -> handle.status().isCurrent() && handle.get().equals(KEPT));
            master.call("FLUSHALL");

            Versioned<Ledger> after = service.optimisticUpdate(TOPIC, state -> state.plus("worker", "first"));
            assertThat(after.value()).isEqualTo(Ledger.EMPTY.plus("worker", "first"));
            assertThat(after.version().revision()).isEqualTo(1);
            eventually().atMost(BEFORE_HEARTBEAT).until(() -> handle.versioned().equals(after));
        }
    }

    /** Waits until the Redis replica has caught up with the master. */
    private void awaitReplication() {
        assertThat(master.call("WAIT", "1", "20000")).isEqualTo(1L);
        eventually().until(() -> replica.call("DBSIZE").equals(master.call("DBSIZE")));
    }

    /** Holds back pub/sub messages. Commit replies still arrive. */
    private void holdMessages() {
        String subscriber = String.valueOf(master.call("CLIENT", "LIST", "TYPE", "PUBSUB"));
        proxy.holdRepliesTo(subscriber.contains("cmd=ping") ? "PING" : "SUBSCRIBE");
    }

    /** Disconnects all clients, kills the master and promotes the Redis replica. */
    private void failOver() {
        proxy.refuse(true);
        proxy.cut();
        master.kill();
        assertThat(replica.call("REPLICAOF", "NO", "ONE")).isEqualTo("OK");
    }

    private void connect() {
        proxy.retarget(replica.port());
        proxy.release();
        proxy.refuse(false);
    }
}
