package io.distsync.backend.redis;

import static io.distsync.backend.Answers.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.kafka.UnavailableBroadcaster;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a log keeps for nodes that wait for a broadcast. The broker confirms each commit, so the outbox shows no delay. */
@ServerTest
class RedisLateBroadcastTest extends RedisTestCase {

    private static final String FALLBACKS = "test:fallbacks";

    private RedisFixture store;
    private SyncBackend backend;
    private BulkWriter writer;
    private StatefulRedisPubSubConnection<String, String> subscriber;

    @BeforeEach
    void open() {
        store = new RedisFixture(
                server,
                driver,
                builder -> builder.broadcaster(new UnavailableBroadcaster())
                        .rewriteScripts(script -> "redis.call('DEL', 'outbox')\n"
                                + RedisFixture.onTestClock(script)
                                        .replace(
                                                "return {'G'}", "redis.call('INCR', '" + FALLBACKS + "') return {'G'}"))
                        .build());
        backend = store.open();
        writer = new BulkWriter(backend, "t");
        subscriber = driver.connectPubSub(RedisURI.create(server.uri()));
        subscriber.sync().subscribe("watch:{t}");
    }

    @AfterEach
    void close() {
        subscriber.close();
        backend.close();
        store.close();
        server.call("CONFIG", "SET", "maxmemory", "0");
    }

    @ParameterizedTest(name = "{0} in each commit")
    @ValueSource(ints = {1, 10, 250})
    @DisplayName("F62: a burst stays in the log for ten seconds, and leaves without a write")
    void burstStays(int changesEach) {
        writer.write(3_000 / changesEach, changesEach, 10, 250);

        store.advance(Duration.ofSeconds(10));
        assertThat(writer.logged()).isEqualTo(3_000);

        store.advance(Duration.ofSeconds(1));
        assertThat(writer.logged()).isBetween(1_000L, 1_250L);
        assertThat(server.call("EXISTS", "keys:{#surplus}")).isEqualTo(0L);
    }

    @Test
    @DisplayName("F62: a burst of updates of one state stays in the log")
    void updatesStay() {
        Version head = Version.ABSENT;
        for (int i = 1; i <= 500; i++) {
            List<Mutation> puts = Collections.nCopies(3, Mutation.put("", Payload.ofInteger(i)));
            head = answer(backend.commit(
                            Commit.of("t", new RequestId(1, i), head, List.of(new Check.VersionIs("", head)), puts)))
                    .head();
        }

        assertThat(writer.logged()).isEqualTo(1_500);
    }

    @Test
    @DisplayName("F63: a topic that stays fast keeps only its last seconds")
    void steadyRateKeepsTheLastSeconds() {
        for (int second = 1; second <= 25; second++) {
            writer.write(4, 250, 10, 100);
            store.advance(Duration.ofSeconds(1));

            assertThat(writer.logged()).isBetween(Math.min(second, 10) * 1_000L, 14_000L);
        }
    }

    @Test
    @DisplayName("F62: a large commit within a burst still stays for 30 seconds")
    void largeCommitOutlastsTheBurst() {
        writer.write(8, 250, 10, 250);
        writer.write(1, 250, 300, 250);
        store.advance(Duration.ofSeconds(2));
        writer.write(8, 250, 10, 250);

        store.advance(Duration.ofSeconds(27));

        assertThat(writer.logged()).isGreaterThanOrEqualTo(3_250);
    }

    @Test
    void burstStaysWithTheFastScripts() {
        writer.write(40, 50, 10, 250);
        server.call("SET", FALLBACKS, "0");

        writer.write(100, 50, 10, 250);

        assertThat(Long.parseLong(String.valueOf(server.call("GET", FALLBACKS))))
                .as("at most one, for the mark of the burst")
                .isBetween(0L, 1L);
    }

    @Test
    @DisplayName("F63: postponed trims keep the bound")
    void burstKeepsTheBound() {
        server.call("CONFIG", "SET", "maxmemory", "20mb");

        writer.write(400, 25, 1_000, 250);

        assertThat(writer.logged()).isBetween(1_500L, 4_000L);
    }

    @Test
    void slowTopicHasNoSurplus() {
        for (int second = 0; second < 10; second++) {
            writer.write(1, 250, 10, 250);
            store.advance(Duration.ofSeconds(1));
        }

        assertThat(writer.logged()).isEqualTo(1_000);
    }

    @Test
    void topicWithoutSubscribersHasNoSurplus() {
        subscriber.sync().unsubscribe("watch:{t}");

        writer.write(12, 250, 10, 250);

        assertThat(writer.logged()).isEqualTo(1_000);
    }
}
