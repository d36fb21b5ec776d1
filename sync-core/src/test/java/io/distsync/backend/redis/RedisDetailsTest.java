package io.distsync.backend.redis;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.Shared;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.time.VirtualTime;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that the details of a backend follow the settings of its server. */
@ServerTest
class RedisDetailsTest {

    @RegisterExtension
    static final Shared<RedisStore> STORE = RedisStore.SHARED;

    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private final VirtualTime time = new VirtualTime();

    @Test
    void detailsFollowThePolicyTheDurabilityAndTheReplicas() {
        try (RedisServer server = RedisServer.start(Durability.ALWAYS, "repl-diskless-sync-delay 0");
                RedisServer replica = RedisServer.start(Durability.NONE, "replicaof 127.0.0.1 " + server.port());
                Warnings warnings = new Warnings()) {
            server.await("state=online", "INFO", "replication");
            try (SyncBackend backend = connect(server.uri())) {
                assertThat(backend.info().details()).containsEntry("replicas", "1");
                server.call("CONFIG", "SET", "maxmemory", "64mb");
                server.call("CONFIG", "SET", "maxmemory-policy", "allkeys-lru");
                server.call("CONFIG", "SET", "appendfsync", "no");
                replica.kill();
                server.await("connected_slaves:0", "INFO", "replication");

                refresh(backend);
                refresh(backend);

                assertThat(backend.info().details())
                        .containsEntry("eviction", "allkeys-lru")
                        .containsEntry("durability", "append-only file, appendfsync no")
                        .containsEntry("replicas", "0");
                assertThat(warnings.containing("may evict")).hasSize(1);
            }
        }
    }

    @Test
    void onlyANewNodeRefusesAServerThatEvictsState() {
        try (RedisServer server = RedisServer.start(Durability.NONE, "maxmemory 64mb");
                SyncBackend running = connect(server.uri())) {
            server.call("CONFIG", "SET", "maxmemory-policy", "allkeys-lfu");
            server.call("CLIENT", "KILL", "TYPE", "normal");

            eventually()
                    .untilAsserted(() ->
                            assertThat(running.read("topic", Selection.none())).succeedsWithin(BOUND));
            try (SyncBackend added =
                    RedisSyncBackend.builder(RedisURI.create(server.uri())).build()) {
                assertThat(added.read("topic", Selection.none()))
                        .failsWithin(BOUND)
                        .withThrowableThat()
                        .withMessageContainingAll("allkeys-lfu", "noeviction", "sync.redis.allow-eviction");
            }
        }
    }

    @Test
    void readsNeverWaitAndAskOnceInTenSeconds() {
        try (RedisServer server = RedisServer.start(Durability.NONE);
                FaultProxy proxy = FaultProxy.to(server.port());
                SyncBackend backend = connect("redis://127.0.0.1:" + proxy.port())) {
            server.call("CONFIG", "SET", "maxmemory-policy", "volatile-lru");
            time.advance(INTERVAL);
            proxy.hold();
            assertThat(backend.info().details()).containsEntry("eviction", "noeviction");
            proxy.release();
            eventually()
                    .untilAsserted(
                            () -> assertThat(backend.info().details()).containsEntry("eviction", "volatile-lru"));

            server.call("CONFIG", "SET", "maxmemory-policy", "volatile-lfu");
            time.advance(INTERVAL.minusMillis(1));
            readDetailsAndAwaitReplies(backend);

            assertThat(backend.info().details()).containsEntry("eviction", "volatile-lru");
        }
    }

    @Test
    void deniedCommandIsNotRepeated() {
        try (RedisServer server = RedisServer.start(Durability.ALWAYS, "user shop on nopass ~* &* +@all -config");
                SyncBackend backend = connect("redis://shop:any@127.0.0.1:" + server.port())) {
            server.call("ACL", "LOG", "RESET");
            server.call("CONFIG", "SET", "maxmemory-policy", "volatile-lru");

            refresh(backend);

            assertThat(backend.info().details()).containsEntry("eviction", "volatile-lru");
            assertThat(server.call("ACL", "LOG")).hasToString("[]");
        }
    }

    private SyncBackend connect(String uri) {
        SyncBackend backend = RedisSyncBackend.builder(STORE.get().driver(), RedisURI.create(uri))
                .heartbeat(Duration.ofMinutes(1))
                .time(time)
                .build();
        eventually().until(() -> backend.info().details().containsKey("version"));
        return backend;
    }

    private void refresh(SyncBackend backend) {
        time.advance(INTERVAL);
        readDetailsAndAwaitReplies(backend);
    }

    /** A refresh takes up to two round trips on the connection of these reads. */
    private static void readDetailsAndAwaitReplies(SyncBackend backend) {
        assertThat(backend.info().details()).isNotEmpty();
        assertThat(backend.read("t", Selection.none())).succeedsWithin(BOUND);
        assertThat(backend.read("t", Selection.none())).succeedsWithin(BOUND);
    }
}
