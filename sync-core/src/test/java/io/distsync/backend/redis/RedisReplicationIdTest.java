package io.distsync.backend.redis;

import static io.distsync.backend.Answers.answer;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.NothingLeftBehind;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.redis.internal.connection.ServerInfo;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.time.TimeSource;
import io.distsync.time.VirtualTime;
import io.distsync.version.Version;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.NettyCustomizer;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests which changes of the replication id open an epoch. Only some of them indicate a possible data loss. */
@ServerTest
class RedisReplicationIdTest {

    /** With this interval, no heartbeat detects the new id during a test. */
    private static final Duration RARE_HEARTBEAT = Duration.ofMinutes(1);

    private static RedisClient driver;

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private final Set<Long> epochs = new HashSet<>();
    private long requests;
    private Version known = Version.ABSENT;
    private RedisServer server;
    private RedisServer replica;

    @BeforeAll
    static void connect() {
        driver = RedisFixture.driver();
    }

    @AfterAll
    static void disconnect() {
        driver.shutdown();
    }

    @BeforeEach
    void start() {
        server = RedisServer.start(Durability.NONE, "repl-diskless-sync-delay 0");
        replica = RedisServer.start(Durability.NONE, "repl-diskless-sync-delay 0");
    }

    @AfterEach
    void stop() {
        replica.close();
        server.close();
    }

    /** Opens a node whose clock stands still, so that a slow machine cannot make its last heartbeat too old. */
    private SyncBackend open(Duration heartbeat) {
        return open(heartbeat, new VirtualTime());
    }

    private SyncBackend open(Duration heartbeat, TimeSource time) {
        return RedisSyncBackend.builder(driver, RedisURI.create("127.0.0.1", server.port()))
                .heartbeat(heartbeat)
                .time(time)
                .sweep(Duration.ofHours(1))
                .build();
    }

    @Test
    void firstReplicaOpensNoEpochAndDelaysNoLease() {
        try (SyncBackend one = open(Duration.ofSeconds(1));
                SyncBackend other = open(Duration.ofSeconds(1))) {
            write(one, leased("long", Duration.ofHours(1)));
            write(other, Mutation.add("n", 1)); // a node that connects later does not know the former id

            attach(replica, server);

            writeInTurnUntilTheIdIsStored(one, other);
            assertThat(epochs).hasSize(1);
            write(one, leased("short", Duration.ofMillis(100)));
            eventually()
                    .until(() -> answer(other.read("t", Selection.keys("short")))
                            .entries()
                            .isEmpty());
        }
    }

    @Test
    @FullBuildTest
    void freedBacklogOpensNoEpoch() {
        attach(replica, server);
        try (SyncBackend one = open(Duration.ofSeconds(1));
                SyncBackend other = open(Duration.ofSeconds(1))) {
            write(one, Mutation.add("n", 1));
            write(other, Mutation.add("n", 1));
            String before = id(server);

            server.call("CONFIG", "SET", "repl-backlog-ttl", "1");
            replica.kill();

            eventually().until(() -> !id(server).equals(before));
            writeInTurnUntilTheIdIsStored(one, other);
            assertThat(epochs).hasSize(1);
        }
    }

    @Test
    void stalledNodeTreatsANewIdAsARestart() {
        try (SyncBackend stalled = open(Duration.ofSeconds(1), new JumpingClock())) {
            write(stalled, Mutation.add("n", 1));

            attach(replica, server);

            writeInTurnUntilTheIdIsStored(stalled, stalled);
            assertThat(epochs).hasSize(2);
        }
    }

    /** Advances by more than three heartbeats between any two readings. */
    private static final class JumpingClock implements TimeSource {

        private final AtomicLong nanos = new AtomicLong();

        @Override
        public long nanos() {
            return nanos.addAndGet(Duration.ofSeconds(4).toNanos());
        }

        @Override
        public long epochMillis() {
            return 0;
        }
    }

    @Test
    void nodeThatConnectsLaterOpensOnlyOneEpoch() {
        try (SyncBackend one = open(RARE_HEARTBEAT)) {
            write(one, Mutation.add("n", 1));
            attach(replica, server);
            try (SyncBackend later = open(RARE_HEARTBEAT)) {
                for (int i = 0; i < 5; i++) {
                    write(later, Mutation.add("n", 1));
                    write(one, Mutation.add("n", 1));
                }
            }
            assertThat(epochs).hasSize(2);
        }
    }

    @Test
    void serverThatWasAReplicaForAMomentOpensAnEpoch() {
        try (SyncBackend one = open(RARE_HEARTBEAT)) {
            write(one, Mutation.add("n", 1));
            attach(replica, server);
            replica.call("REPLICAOF", "NO", "ONE");
            attach(server, replica);
            server.call("REPLICAOF", "NO", "ONE");

            server.call("SCRIPT", "FLUSH"); // makes the node read the id again
            write(one, Mutation.add("n", 1));

            assertThat(epochs).hasSize(2);
            assertThat(known.revision()).isEqualTo(2);
        }
    }

    @Test
    void serverWithoutAnIdIsRejected() {
        ClientResources resources = ClientResources.builder()
                .nettyCustomizer(new NettyCustomizer() {
                    @Override
                    public void afterChannelInitialized(Channel channel) {
                        channel.pipeline().addFirst(new FieldHider("master_replid:"));
                    }
                })
                .build();
        RedisClient client = RedisClient.create(resources);
        client.setOptions(RedisSyncBackend.safe(ClientOptions.create()));
        try (SyncBackend backend = RedisSyncBackend.builder(client, RedisURI.create("127.0.0.1", server.port()))
                .build()) {
            assertThatThrownBy(() -> answer(backend.read("t", Selection.none())))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContaining("master_replid");
            assertThat(backend.info().details().get("problem")).contains("master_replid");
        } finally {
            client.shutdown();
            var unused = resources.shutdown();
        }
    }

    /** Hides a field of INFO, as some proxies do. */
    private static final class FieldHider extends ChannelInboundHandlerAdapter {

        private final byte[] field;
        private int matched;

        FieldHider(String field) {
            this.field = field.getBytes(StandardCharsets.US_ASCII);
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            for (int i = bytes.readerIndex(); i < bytes.writerIndex(); i++) {
                byte next = bytes.getByte(i);
                matched = next == field[matched] ? matched + 1 : next == field[0] ? 1 : 0;
                if (matched == field.length) {
                    bytes.setByte(i, '-'); // replaces the colon
                    matched = 0;
                }
            }
            context.fireChannelRead(bytes);
        }
    }

    // ----------------------------------------------------------------------------------------------------------------

    private static void attach(RedisServer replica, RedisServer primary) {
        replica.call("REPLICAOF", "127.0.0.1", String.valueOf(primary.port()));
        eventually()
                .until(() -> String.valueOf(replica.call("INFO", "replication")).contains("master_link_status:up"));
    }

    private static String id(RedisServer server) {
        return ServerInfo.parse(String.valueOf(server.call("INFO", "replication")))
                .replicationId();
    }

    private void writeInTurnUntilTheIdIsStored(SyncBackend one, SyncBackend other) {
        String stored = id(server).substring(0, 16) + " ";
        eventually().until(() -> {
            write(one, Mutation.add("n", 1));
            write(other, Mutation.add("n", 1));
            return String.valueOf(server.call("HGET", "kv:{t}", "info")).contains(stored);
        });
        write(one, Mutation.add("n", 1));
        write(other, Mutation.add("n", 1));
    }

    private void write(SyncBackend backend, Mutation mutation) {
        RequestId request = new RequestId(7, ++requests);
        Committed committed =
                (Committed) answer(backend.commit(Commit.of("t", request, known, List.of(), List.of(mutation))));
        known = committed.head();
        epochs.add(known.epoch());
    }

    private static Mutation leased(String key, Duration time) {
        return Mutation.put(key, Payload.ofBytes(new byte[] {1}), LeaseRule.set("lease", time));
    }
}
