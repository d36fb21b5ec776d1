package io.distsync.backend.redis;

import static io.distsync.backend.Answers.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.History;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.testsupport.wait.Waits;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how long the log keeps expiries. The tests control the clock of the scripts. */
@ServerTest
@Timeout(300)
@FullBuildTest
class RedisExpiryBurstTest extends RedisTestCase {

    private static final Duration TTL = Duration.ofSeconds(10);

    @Test
    @DisplayName("F39: a burst of expiries beyond the retention reaches a listener")
    void burstBeyondTheRetention() {
        try (RedisFixture store = new RedisFixture(server, driver)) {
            ExpiryBurst.assertAllArriveAsExpired(store, 2_000);
        }
    }

    @Test
    @DisplayName("F39: a burst of 100,000 expiries reaches a listener")
    void burstOfFullSize() {
        try (RedisFixture store = new RedisFixture(server, driver)) {
            ExpiryBurst.assertAllArriveAsExpired(store, 100_000);
        }
    }

    @ParameterizedTest(name = "key ''{0}'', retained age {1} ms")
    @CsvSource({"'', 0", "other, 0", "other, 1"})
    @DisplayName("F39: the log keeps an expiry for 30 seconds, and no longer although expiries continue")
    void logKeepsOnlyRecentExpiries(String key, long ageMillis) {
        Topic<Integer> topic = Topic.of("t", Integer.class)
                .withInitial(() -> 0)
                .withRetention(new TopicOptions.Retention(256, ageMillis));
        try (RedisFixture store = new RedisFixture(server, driver);
                SyncBackend backend = store.open();
                SyncService service =
                        SyncService.builder(backend).timeout(Waits.BOUND).build()) {
            SyncMap<Integer> map = service.map(topic);
            Runnable traffic = () -> IntStream.range(0, 700).forEach(i -> map.update(key, value -> value + 1));
            Version beforeFirst = map.put("first", 1, LeaseOptions.ttl(TTL)).version();
            store.advance(TTL);
            store.advance(Duration.ofSeconds(20));
            traffic.run();
            Version beforeSecond = map.put("second", 1, LeaseOptions.ttl(TTL)).version();
            store.advance(TTL);
            traffic.run();
            assertThat(answer(backend.history("t", beforeFirst, 1))).isInstanceOf(History.Changes.class);

            store.advance(Duration.ofSeconds(1));
            traffic.run();
            assertThat(answer(backend.history("t", beforeFirst, 1))).isInstanceOf(History.Gone.class);
            assertThat(answer(backend.history("t", beforeSecond, 1))).isInstanceOf(History.Changes.class);

            store.advance(Duration.ofSeconds(30));
            traffic.run();
            assertThat((Long) server.call("XLEN", "stream:{t}")).isLessThan(store.forgottenAfter(256));
            assertThat(server.call("HEXISTS", "kv:{t}", "expiries")).isEqualTo(0L);
        }
    }

    @Test
    @DisplayName("F39: a snapshot passes more ended leases than one script expires")
    void snapshotPassesEndedLeases() {
        server.call("SET", RedisFixture.NOW, "1700000000000");
        try (RedisSyncBackend backend = RedisSyncBackend.builder(driver, RedisURI.create("127.0.0.1", server.port()))
                        .withoutSweeps()
                        .rewriteScripts(RedisFixture::onTestClock)
                        .build();
                SyncService service =
                        SyncService.builder(backend).timeout(Waits.BOUND).build()) {
            SyncMap<Integer> map = service.map(Topic.of("t", Integer.class));
            map.commit(commit -> IntStream.range(0, 250).forEach(i -> commit.put("a" + i, i, LeaseOptions.ttl(TTL))));
            map.put("b", 1);
            server.call("INCRBY", RedisFixture.NOW, String.valueOf(TTL.toMillis()));

            Page page = answer(backend.readSnapshotPage("t", Selection.first("", 1_000)));

            assertThat(page.entries()).extracting(entry -> entry.key()).containsExactly("b");
        }
    }
}
