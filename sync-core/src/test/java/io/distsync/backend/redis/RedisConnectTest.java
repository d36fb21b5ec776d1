package io.distsync.backend.redis;

import static io.distsync.backend.Answers.answer;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.NothingLeftBehind;
import io.distsync.Shared;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.Mutation;
import io.distsync.backend.RequestId;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.protocol.ProtocolVersion;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that connections ignore the client settings that the application uses for its own commands. */
@ServerTest
class RedisConnectTest {

    @RegisterExtension
    static final Shared<RedisStore> STORE = RedisStore.SHARED;

    private static final Duration SHORT = Duration.ofMillis(40);
    private static final Duration LONGER = Duration.ofMillis(120);

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private final AtomicLong sequence = new AtomicLong();
    private FaultProxy proxy;
    private RedisClient client;

    @BeforeEach
    void open() {
        proxy = FaultProxy.to(server().port());
        client = RedisClient.create(STORE.get().driver().getResources());
    }

    @AfterEach
    void close() {
        client.shutdown();
        proxy.close();
    }

    private static RedisServer server() {
        return STORE.get().server();
    }

    private static Stream<TimeoutOptions> timeouts() {
        return Stream.of(TimeoutOptions.enabled(), TimeoutOptions.enabled(SHORT));
    }

    @ParameterizedTest
    @MethodSource("timeouts")
    void commandTimeoutsOfTheApplicationDoNotApply(TimeoutOptions timeouts) {
        client.setOptions(ClientOptions.builder()
                .autoReconnect(false)
                .timeoutOptions(timeouts)
                .build());
        RedisURI uri = address();
        uri.setTimeout(SHORT);
        try (SyncBackend backend = RedisSyncBackend.builder(client, uri)
                        .heartbeat(Duration.ofMillis(300))
                        .build();
                RecordingSubscription recorder = RecordingSubscription.follow(backend, "connect", Scope.entries())) {
            eventually().until(recorder::isCurrent);
            proxy.delay(LONGER);

            for (int i = 0; i < 6; i++) { // for longer than two heartbeats
                assertThat(commit(backend)).isInstanceOf(Committed.class);
            }
            assertThat(proxy.accepted()).isEqualTo(2);
            assertThat(recorder.wasLost()).isFalse();
        }
    }

    @Test
    void waitingForReplicasMayTakeLongerThanACommandOfTheApplication() {
        client.setOptions(ClientOptions.builder().autoReconnect(false).build());
        RedisURI uri = address();
        uri.setTimeout(SHORT);
        try (SyncBackend backend =
                RedisSyncBackend.builder(client, uri).waitForReplicas(1, LONGER).build()) {
            for (int i = 0; i < 3; i++) {
                assertThatThrownBy(() -> commit(backend))
                        .isInstanceOf(OutcomeUnknownException.class)
                        .hasMessageContaining("only 0 of 1 replicas");
            }
            assertThat(proxy.accepted()).isEqualTo(3);
        }
    }

    @Test
    void connectTimeoutIsForTheSocketAndNotForTheHandshake() {
        proxy.delay(Duration.ofMillis(50));
        try (SyncBackend backend = RedisSyncBackend.builder(STORE.get().driver(), address())
                .connectTimeout(Duration.ofMillis(100))
                .build()) {
            assertThat(answer(backend.read("connect", Selection.none()))).isNotNull();
            assertThat(proxy.accepted()).isEqualTo(2);
        }
    }

    @Test
    void connectionsAlwaysUseResp3() {
        client.setOptions(ClientOptions.builder()
                .autoReconnect(false)
                .protocolVersion(ProtocolVersion.RESP2)
                .build());
        RedisURI uri = address();
        uri.setClientName("newest");
        try (SyncBackend backend = RedisSyncBackend.builder(client, uri).build()) {
            assertThat(answer(backend.read("connect", Selection.none()))).isNotNull();
            assertThat(String.valueOf(server().call("CLIENT", "LIST")).lines())
                    .filteredOn(line -> line.contains("name=newest "))
                    .hasSize(2)
                    .allMatch(line -> !line.contains("resp=2"));
        }
    }

    private RedisURI address() {
        return RedisURI.create("127.0.0.1", proxy.port());
    }

    private CommitResult commit(SyncBackend backend) {
        return answer(backend.commit(Commit.of(
                "connect",
                new RequestId(77, sequence.incrementAndGet()),
                Version.ABSENT,
                List.of(),
                List.of(Mutation.add("n", 1)))));
    }
}
