package io.distsync.backend.redis;

import static io.distsync.backend.Answers.answer;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.NothingLeftBehind;
import io.distsync.backend.Change;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.version.Version;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A base class with a server that keeps its data across restarts, a backend, and methods that commit to topic "t". */
abstract class DurableRedisTestCase {

    static RedisServer server;
    static RedisClient driver;

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private final AtomicLong sequence = new AtomicLong();
    SyncBackend backend;
    Version known;

    @BeforeAll
    static void start() {
        server = RedisServer.start(Durability.ALWAYS);
        driver = RedisFixture.driver();
    }

    @AfterAll
    static void stop() {
        driver.shutdown();
        server.close();
    }

    @BeforeEach
    void open() {
        server.call("FLUSHALL");
        known = Version.ABSENT;
        backend = builder().build();
    }

    @AfterEach
    void close() {
        backend.close();
    }

    static RedisSyncBackend.Builder builder() {
        return RedisSyncBackend.builder(driver, RedisURI.create("127.0.0.1", server.port()))
                .sweep(Duration.ofMillis(50));
    }

    void restart() {
        server.kill();
        server.start();
        awaitReconnect();
    }

    void awaitReconnect() {
        eventually().ignoreExceptions().until(() -> head() != null);
    }

    Version head() {
        return answer(backend.read("t", Selection.none())).head();
    }

    Change put(String key, String value) {
        return Objects.requireNonNull(commit(Mutation.put(key, text(value))).outcome(0));
    }

    Committed commit(Mutation... mutations) {
        return commit(TopicOptions.defaults(), mutations);
    }

    Committed commit(TopicOptions options, Mutation... mutations) {
        Committed committed = (Committed) answer(backend.commit(new Commit(
                "t",
                new RequestId(7, sequence.incrementAndGet()),
                known,
                List.of(),
                List.of(mutations),
                Selection.none(),
                options)));
        known = committed.head();
        return committed;
    }

    void commitTo(String topic, Mutation mutation) {
        CommitResult result = answer(backend.commit(
                Commit.of(topic, new RequestId(7, sequence.incrementAndGet()), known, List.of(), List.of(mutation))));
        assertThat(result).isInstanceOf(Committed.class);
    }

    static Payload text(String text) {
        return Payload.ofBytes(text.getBytes(StandardCharsets.UTF_8));
    }
}
