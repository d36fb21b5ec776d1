package io.distsync.backend.redis;

import static io.distsync.backend.Answers.answer;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Mutation;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.kafka.UnavailableBroadcaster;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the steps in which commits move from a log to the outbox while Kafka is down. */
@ServerTest
class RedisUnsentCommitsTest extends RedisTestCase {

    private static final int VALUE = 100_000;

    @BeforeEach
    void setTheClock() {
        server.call("SET", RedisFixture.NOW, "1700000000000");
    }

    /** The scripts search a small outbox, and otherwise the log. */
    @ParameterizedTest(name = "commits of other topics: {0}")
    @ValueSource(ints = {0, 5_000})
    @DisplayName("F64: an unsent surplus moves to the outbox in steps, without a write")
    void surplus(int others) {
        try (SyncBackend backend = builder().build()) {
            new BulkWriter(backend, "other").retaining(Long.MAX_VALUE, 0).write(others, 1, 10, 1);
            BulkWriter writer = new BulkWriter(backend, "t").retaining(256, 0);
            writer.write(62, 128, 2_000, 128);

            server.call("INCRBY", RedisFixture.NOW, "31000");

            eventually().untilAsserted(() -> assertThat(writer.logged()).isEqualTo(256));
            assertSavedInSteps(60, others + 2);
        }
    }

    @Test
    @DisplayName("F64: large commits continue a trim, so the log does not outgrow the sweep")
    void commitsContinueATrim() {
        try (SyncBackend backend = builder().withoutSweeps().build()) {
            BulkWriter writer = new BulkWriter(backend, "t").retaining(256, 0);

            writer.write(390, 1, VALUE, 1);

            long logged = writer.logged();
            assertThat(logged).isBetween(256L, 262L);
            assertSavedInSteps(390 - logged, logged);
        }
    }

    @Test
    @DisplayName("F64: a purge saves the unsent commits in steps")
    void purge() {
        try (SyncBackend backend = builder().build()) {
            BulkWriter writer = new BulkWriter(backend, "t");
            writer.write(150, 1, VALUE, 1);
            writer.commit(List.of(new Mutation.Delete("0")));
            Version head = answer(backend.read("t", Selection.none())).head();

            assertThat(answer(backend.admin().orElseThrow().purge("t", head, 60_000)))
                    .isTrue();

            assertThat(writer.logged()).isEqualTo(1);
            assertSavedInSteps(151, 0);
        }
    }

    @Test
    @DisplayName("F64: the sweep saves the unsent commits of an idle topic in steps")
    void idleTopic() {
        try (SyncBackend backend = builder().build()) {
            new BulkWriter(backend, "t").idleAfter(1_000).write(150, 1, VALUE, 1);

            eventually().untilAsserted(() -> {
                server.call("INCRBY", RedisFixture.NOW, "2000");
                assertThat(server.call("EXISTS", "stream:{t}")).isEqualTo(0L);
            });

            assertSavedInSteps(150, 0);
        }
    }

    private static void assertSavedInSteps(long saved, long stillLogged) {
        assertThat(server.call("ZCARD", "outbox:saved")).isEqualTo(saved);
        assertThat(server.call("ZCARD", "outbox")).isEqualTo(stillLogged);
        assertThat(RedisScriptWorkTest.mostBytes()).isLessThan(6 << 20);
    }

    private static RedisSyncBackend.Builder builder() {
        return RedisSyncBackend.builder(driver, RedisURI.create("127.0.0.1", server.port()))
                .broadcaster(new UnavailableBroadcaster())
                .sweep(Duration.ofMillis(50))
                .rewriteScripts(script -> RedisScriptWorkTest.COUNTING.formatted(RedisFixture.onTestClock(script)));
    }
}
