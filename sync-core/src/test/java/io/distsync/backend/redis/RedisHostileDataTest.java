package io.distsync.backend.redis;

import static io.distsync.backend.Answers.answer;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distsync.NothingLeftBehind;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.Lease;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.error.RejectedException;
import io.distsync.internal.backend.VersionEncoding;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import io.lettuce.core.Range;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.XAddArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.codec.ByteArrayCodec;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Writes malformed data to the keys and channels of a backend. Subscriptions must still receive all valid changes. */
@ServerTest
@FullBuildTest
class RedisHostileDataTest {

    private static final long SEED = 20_261_121;

    private static RedisServer server;
    private static RedisClient driver;
    private static StatefulRedisConnection<byte[], byte[]> hostile;

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private final AtomicLong sequence = new AtomicLong();
    private final Random random = new Random(SEED);
    private Version known = Version.ABSENT;
    private SyncBackend backend;

    @BeforeAll
    static void start() {
        server = RedisServer.start(Durability.NONE);
        driver = RedisFixture.driver();
        hostile = driver.connect(ByteArrayCodec.INSTANCE, RedisURI.create("127.0.0.1", server.port()));
    }

    @AfterAll
    static void stop() {
        hostile.close();
        driver.shutdown();
        server.close();
    }

    @BeforeEach
    void open() {
        server.call("FLUSHALL");
        backend = RedisSyncBackend.builder(driver, RedisURI.create("127.0.0.1", server.port()))
                .sweep(Duration.ofMillis(50))
                .build();
    }

    @AfterEach
    void close() {
        backend.close();
    }

    @Test
    @DisplayName("F26: malformed messages do not stop a feed")
    void malformedMessagesDoNotStopAFeed() {
        put("k", "1");
        try (RecordingSubscription recorder = subscribe()) {
            for (int i = 0; i < 300; i++) {
                hostile.sync().publish(bytes("watch:{t}"), garbage(i));
            }
            hostile.sync().publish(bytes("watch:{t}"), new byte[4 << 20]);

            assertReaches(recorder, put("k", "2"));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "garbage",
                "W",
                "W 0",
                "W 00 x-y 12 0-0-0 0-0-0\nrest",
                "12 34",
                "WWWW 1 2 3 4 5 6",
                "\n",
                "X \n\n"
            })
    @DisplayName("F26: entries ahead of the head do not stop a feed")
    void entriesAheadOfTheHeadDoNotStopAFeed(String record) {
        Version head = put("k", "1");
        try (RecordingSubscription recorder = subscribe();
                RecordingSubscription log = RecordingSubscription.follow(backend, "t", Scope.log());
                RecordingSubscription keys = RecordingSubscription.follow(backend, "t", Scope.keys(Set.of("k")))) {
            add(head.epoch(), head.revision() + 5, "c", bytes(record));

            Version after = put("k", "2");

            assertReaches(recorder, after);
            assertReaches(log, after);
            assertReaches(keys, after);
            try (RecordingSubscription late = subscribe();
                    RecordingSubscription resumed = new RecordingSubscription()) {
                assertReaches(late, after);
                Subscription subscription = backend.follow("t", head, Scope.entries(), resumed);
                assertReaches(resumed, after);
                Version last = put("k", "3");
                assertReaches(resumed, last);
                assertReaches(recorder, last);
                subscription.close();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"9007199254740992", "18446744073709551615"})
    @DisplayName("F26: entries with an out-of-range epoch do not stop a feed")
    void outOfRangeEpochsDoNotStopAFeed(String epoch) {
        put("k", "1");
        try (RecordingSubscription recorder = subscribe()) {
            server.call("XADD", "stream:{t}", epoch + "-18446744073709551615", "c", "garbage");

            assertReaches(recorder, put("k", "2"));
            assertReaches(recorder, put("k", "3"));
        }
    }

    @Test
    @DisplayName("B60: invalid topic names do not keep leases from expiring")
    void invalidTopicNamesDoNotKeepLeasesFromExpiring() {
        commit("t", TopicOptions.defaults(), Mutation.put("k", text("1"), LeaseRule.set("l", Duration.ofSeconds(2))));
        for (int i = 0; i < 150; i++) {
            hostile.sync().zadd(bytes("due"), 0, new byte[] {(byte) 0xFF, (byte) i});
            hostile.sync().zadd(bytes("due"), 0, bytes("no topic, " + i));
        }

        eventually()
                .untilAsserted(
                        () -> assertThat(server.call("EXISTS", "lease:{t}")).isEqualTo(0L));
        eventually().untilAsserted(() -> assertThat(server.call("ZCARD", "due")).isEqualTo(0L));
    }

    @Test
    @DisplayName("F26: oversized entries and entries with unknown fields do not stop a feed")
    void unknownFieldsDoNotStopAFeed() {
        Version head = put("k", "1");
        try (RecordingSubscription recorder = subscribe()) {
            add(head.epoch(), head.revision() + 5, "other", bytes("x"));
            add(head.epoch(), head.revision() + 6, "c", new byte[2 << 20]);

            Version after = put("k", "2");

            assertReaches(recorder, after);
            RecordingSubscription resumed = new RecordingSubscription();
            Subscription subscription = backend.follow("t", head, Scope.entries(), resumed);
            assertReaches(resumed, after);
            subscription.close();
        }
    }

    @Test
    @DisplayName("F26: a log that starts with a malformed entry is trimmed")
    void logWithAMalformedFirstEntryIsTrimmed() {
        Version head = put("k", "first");
        server.call("DEL", "stream:{t}");
        add(head.epoch(), head.revision(), "c", bytes("garbage"));
        try (RecordingSubscription recorder = subscribe()) {
            for (int i = 0; i < 700; i++) {
                head = put("k", "" + i);
            }

            assertReaches(recorder, head);
            assertThat((Long) Objects.requireNonNull(server.call("XLEN", "stream:{t}")))
                    .isLessThan(500);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "garbage", "1-2", "1-2-zz", "-1--1-0", "99999999999999999999-1-0000000000000000"})
    @DisplayName("B60: a malformed head is rejected with the name of its topic")
    void malformedHeadIsRejected(String head) {
        put("k", "1");
        server.call("HSET", "kv:{t}", "head", head);

        assertThatThrownBy(() -> put("k", "2"))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("'t'");
        assertThatThrownBy(() -> answer(backend.read("t", Selection.keys("k"))))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("'t'");
        assertOtherTopicsWork();
    }

    @Test
    @DisplayName("B60: a malformed head is logged, and the feed continues after the repair")
    void malformedHeadIsLogged() {
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        Logger log = (Logger) LoggerFactory.getLogger(Sweeper.class);
        lines.start();
        log.addAppender(lines);
        Version head = put("k", "1");
        try (RecordingSubscription recorder = subscribe()) {
            server.call("HSET", "kv:{t}", "head", "garbage");

            eventually()
                    .untilAsserted(() -> assertThat(List.copyOf(lines.list))
                            .isNotEmpty()
                            .allMatch(line -> line.getFormattedMessage().contains("'t'")));

            server.call("HSET", "kv:{t}", "head", VersionEncoding.text(head));
            assertReaches(recorder, put("k", "2"));
        } finally {
            log.detachAppender(lines);
        }
    }

    @Test
    @DisplayName("B60: leases are not renewed if the expiry index has a wrong type")
    void mistypedExpiryIndexPreventsRenewals() {
        TopicOptions idle = new TopicOptions(Retention.changes(256), true, 60_000);
        commit("t", idle, Mutation.put("k", text("1"), LeaseRule.set("lease", Duration.ofSeconds(30))));
        String before = String.valueOf(server.call("ZSCORE", "lease:{t}", "k"));
        server.call("DEL", "due");
        server.call("SET", "due", "garbage");

        assertThatThrownBy(() -> answer(backend.keepAlive(List.of(new Lease("t", "k", "lease")))))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("due");
        assertThat(String.valueOf(server.call("ZSCORE", "lease:{t}", "k"))).isEqualTo(before);
        assertThatThrownBy(() -> answer(backend.read("t", Selection.keys("k"))))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("due");
        assertOtherTopicsWork();
    }

    @ParameterizedTest
    @ValueSource(strings = {"kv:{t}", "stream:{t}", "req:{t}", "lease:{t}", "keys:{t}"})
    @DisplayName("B60: a key of a wrong type is rejected by name and affects no other topic")
    void mistypedKeyIsRejectedAndAffectsNoOtherTopic(String key) {
        LeaseRule lease = LeaseRule.set("lease", Duration.ofSeconds(30));
        commit("t", TopicOptions.defaults(), Mutation.put("k", text("1"), lease));
        try (RecordingSubscription recorder = subscribe()) {
            server.call("DEL", key);
            server.call("SET", key, "garbage");

            assertThatThrownBy(() -> commit("t", TopicOptions.defaults(), Mutation.put("new", text("2"), lease)))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContaining(key);
            assertOtherTopicsWork();

            server.call("DEL", key);
            assertReaches(recorder, putAtCurrentHead("after"));
        }
    }

    // ----------------------------------------------------------------------------------------------------------------

    private RecordingSubscription subscribe() {
        RecordingSubscription recorder = RecordingSubscription.follow(backend, "t", Scope.entries());
        eventually().until(recorder::isCurrent);
        return recorder;
    }

    private static void assertReaches(RecordingSubscription recorder, Version version) {
        eventually().untilAsserted(() -> {
            assertThat(recorder.position()).isEqualTo(version);
            assertThat(recorder.isCurrent()).isTrue();
        });
    }

    private void assertOtherTopicsWork() {
        try (RecordingSubscription recorder = RecordingSubscription.follow(backend, "other", Scope.entries())) {
            assertReaches(
                    recorder,
                    commit("other", TopicOptions.defaults(), Mutation.put("k", text("1")))
                            .head());
        }
    }

    /** Reads the head before the commit, because the known version may belong to a lost history. */
    private Version putAtCurrentHead(String value) {
        Version head = answer(backend.read("t", Selection.none())).head();
        return ((Committed) answer(backend.commit(Commit.of(
                        "t",
                        new RequestId(8, sequence.incrementAndGet()),
                        head,
                        List.of(),
                        List.of(Mutation.put("k", text(value)))))))
                .head();
    }

    private Version put(String key, String value) {
        TopicOptions options = new TopicOptions(Retention.changes(256), true, Long.MAX_VALUE);
        known = commit("t", options, Mutation.put(key, text(value))).head();
        return known;
    }

    private Committed commit(String topic, TopicOptions options, Mutation... mutations) {
        return (Committed) answer(backend.commit(new Commit(
                topic,
                new RequestId(7, sequence.incrementAndGet()),
                topic.equals("t") ? known : Version.ABSENT,
                List.of(),
                List.of(mutations),
                Selection.none(),
                options)));
    }

    private static void add(long epoch, long revision, String field, byte[] value) {
        hostile.sync()
                .xadd(
                        bytes("stream:{t}"),
                        XAddArgs.Builder.maxlen(Long.MAX_VALUE).id(epoch + "-" + revision),
                        bytes(field),
                        value);
    }

    /** Returns random bytes, a truncated record or a corrupted record. */
    private byte[] garbage(int number) {
        List<byte[]> kinds = new ArrayList<>();
        byte[] any = new byte[random.nextInt(200)];
        random.nextBytes(any);
        kinds.add(any);
        var entries = hostile.sync().xrevrange(bytes("stream:{t}"), Range.unbounded());
        if (!entries.isEmpty()) {
            byte[] content = entries.get(0).getBody().values().iterator().next();
            byte[] record = (entries.get(0).getId() + "\n" + new String(content, StandardCharsets.ISO_8859_1))
                    .getBytes(StandardCharsets.ISO_8859_1);
            kinds.add(Arrays.copyOf(record, random.nextInt(record.length)));
            byte[] changed = record.clone();
            changed[random.nextInt(changed.length)] = (byte) random.nextInt(256);
            kinds.add(changed);
        }
        return kinds.get(number % kinds.size());
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static Payload text(String text) {
        return Payload.ofBytes(bytes(text));
    }
}
