package io.distsync.backend.redis;

import static io.distsync.backend.Answers.answer;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.DistributedSync;
import io.distsync.NothingLeftBehind;
import io.distsync.SyncService;
import io.distsync.SyncTopic;
import io.distsync.backend.Change;
import io.distsync.backend.Commit;
import io.distsync.backend.FeedState;
import io.distsync.backend.Mutation;
import io.distsync.backend.RequestId;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.error.BackendUnavailableException;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests views and calls while Redis loads its data. {@code DEBUG RELOAD} starts loading and keeps connections open. */
@ServerTest
class RedisLoadingTest {

    /** Shorter than the heartbeat interval, so that a heartbeat cannot end a wait. */
    private static final Duration BEFORE_HEARTBEAT = Duration.ofSeconds(20);

    private static final Duration RARE_HEARTBEAT = Duration.ofMinutes(1);

    private static RedisServer server;
    private static RedisClient driver;
    private static StatefulRedisConnection<String, String> admin;

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private CompletionStage<String> reload = CompletableFuture.completedFuture("OK");

    @SyncTopic("count")
    record Count(int value) {}

    @BeforeAll
    static void start() {
        // Each key is larger than the interval, so the server serves its clients after each key that it loads.
        server = RedisServer.start(
                Durability.NONE, "rdbcompression no", "loading-process-events-interval-bytes 1024", debugOption());
        server.call("DEBUG", "POPULATE", "5000", "filler", "1100");
        driver = RedisFixture.driver();
        admin = driver.connect(RedisURI.create(server.uri()));
    }

    /** Returns the option that enables DEBUG. Redis 6.2 needs no option and rejects unknown ones. */
    private static String debugOption() {
        try (RedisServer probe = RedisServer.start(Durability.NONE)) {
            return List.of().equals(probe.call("CONFIG", "GET", "enable-debug-command"))
                    ? ""
                    : "enable-debug-command local";
        }
    }

    @AfterAll
    static void stop() {
        driver.shutdown();
        server.close();
    }

    private void startLoading() {
        server.call("CONFIG", "SET", "key-load-delay", "20000"); // 100 s for all keys
        reload = admin.async().debugReload();
        eventually()
                .until(() -> String.valueOf(server.call("INFO", "persistence")).contains("\nloading:1"));
    }

    @AfterEach
    void finishLoading() {
        server.call("CONFIG", "SET", "key-load-delay", "0");
        assertThat(answer(reload)).isEqualTo("OK");
    }

    @ParameterizedTest(name = "with a broadcaster, as in Kafka mode: {0}")
    @ValueSource(booleans = {false, true})
    void idleViewIsStaleWhileRedisLoadsAndCurrentAfterwards(boolean broadcast) {
        RedisSyncBackend.Builder builder =
                broadcast ? builder().prefix("broadcast:").broadcaster(new SilentBroadcaster()) : builder();
        try (SyncBackend backend = builder.build();
                SyncService service = SyncService.using(backend);
                DistributedSync<Count> view = service.sync(Count.class)) {
            service.send(Count.class, new Count(1));
            awaitState(view, FeedState.CURRENT);

            startLoading();

            awaitState(view, FeedState.STALE);
            assertReadsFailAtConnect(backend);
            assertThat(view.status().state()).isEqualTo(FeedState.STALE);
            assertThat(view.get()).isEqualTo(new Count(1));

            finishLoading();

            awaitState(view, FeedState.CURRENT);
            assertThat(backend.info().unreachableSince()).isNull();
            service.optimisticUpdate(Count.class, count -> new Count(count.value() + 1));
            assertThat(view.get()).isEqualTo(new Count(2));
        }
    }

    @Test
    void rejectedCommitMakesSubscriptionsStaleBeforeTheNextHeartbeat() {
        Commit commit = Commit.of("t", new RequestId(1, 1), Version.ABSENT, List.of(), List.of(Mutation.add("n", 1)));
        try (SyncBackend backend = builder().heartbeat(RARE_HEARTBEAT).build();
                RecordingSubscription recorder = RecordingSubscription.follow(backend, "t", Scope.entries())) {
            eventually().until(recorder::isCurrent);
            startLoading();

            assertThatThrownBy(() -> answer(backend.commit(commit))).isInstanceOf(BackendUnavailableException.class);
            eventually().atMost(BEFORE_HEARTBEAT).until(recorder::wasLost);

            finishLoading();

            eventually().atMost(BEFORE_HEARTBEAT).until(recorder::isCurrent);
            assertThat(answer(backend.commit(commit)).head().revision()).isEqualTo(1);
            eventually().atMost(BEFORE_HEARTBEAT).until(() -> recorder.changes().size() == 1);
            assertThat(recorder.resets()).isZero();
        }
    }

    @Test
    void backendThatStartsWhileRedisLoadsConnectsAfterwards() {
        startLoading();
        try (SyncBackend backend = builder().build();
                RecordingSubscription recorder = RecordingSubscription.follow(backend, "t", Scope.entries())) {
            assertReadsFailAtConnect(backend);
            assertThat(recorder.isCurrent()).isFalse();

            finishLoading();

            eventually().until(recorder::isCurrent);
        }
    }

    private static RedisSyncBackend.Builder builder() {
        return RedisSyncBackend.builder(driver, RedisURI.create(server.uri())).sweep(Duration.ofHours(1));
    }

    private static void awaitState(DistributedSync<?> view, FeedState state) {
        eventually().untilAsserted(() -> assertThat(view.status().state()).isEqualTo(state));
    }

    private static void assertReadsFailAtConnect(SyncBackend backend) {
        eventually()
                .untilAsserted(() -> assertThatThrownBy(() -> answer(backend.read("t", Selection.none())))
                        .isInstanceOf(BackendUnavailableException.class)
                        .hasMessageContaining("the server is loading its data"));
        assertThat(backend.info().unreachableSince()).isNotNull();
    }

    /** Reports a healthy feed but delivers nothing. */
    private static final class SilentBroadcaster implements Broadcaster {

        @Override
        public boolean isAble() {
            return true;
        }

        @Override
        public boolean brings(String topic) {
            return true;
        }

        @Override
        public void broadcast(String topic, List<Change> commit) {}
    }
}
