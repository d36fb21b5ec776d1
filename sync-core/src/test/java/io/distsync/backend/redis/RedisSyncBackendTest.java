package io.distsync.backend.redis;

import static io.distsync.backend.Answers.answer;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.Change;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.History;
import io.distsync.backend.Lease;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Selection.Order;
import io.distsync.backend.Selection.Range;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests behaviour that is specific to Redis. The conformance suite covers the rest. */
@ServerTest
class RedisSyncBackendTest extends DurableRedisTestCase {

    @Test
    void restartWithDataOpensANewEpochAndContinuesTheChain() {
        Change before = put("key", "1");
        restart();

        Change after = put("key", "2");

        assertThat(after.version().epoch()).isGreaterThan(before.version().epoch());
        assertThat(after.version().revision()).isEqualTo(2);
        assertThat(after.previousLink()).isEqualTo(before.version().link());
        assertThat(after.previous()).isEqualTo(before.version());
        Change again = put("key", "3");
        assertThat(again.version().epoch()).isEqualTo(after.version().epoch());
    }

    @Test
    void commitMaySelectNoKeys() {
        put("key", "1");

        Committed committed = (Committed) answer(backend.commit(new Commit(
                "t",
                new RequestId(2, 1),
                known,
                List.of(),
                List.of(Mutation.put("key", text("2"))),
                Selection.keys(List.of()),
                TopicOptions.defaults())));

        assertThat(committed.selected().entries()).isEmpty();
        assertThat(committed.head().revision()).isEqualTo(2);
    }

    @Test
    void logAheadOfTheStateOpensANewEpoch() {
        Change before = put("key", "1");
        long epoch = before.version().epoch();
        server.call("XADD", "stream:{t}", epoch + "-77", "h", "from a state that is gone");

        Change after = put("key", "2");

        assertThat(after.version().epoch()).isGreaterThan(epoch);
        assertThat(after.version().revision()).isEqualTo(2);
        assertThat(after.previousLink()).isEqualTo(before.version().link());
    }

    @Test
    void mistypedIndexKeyIsRejectedBeforeAnyWrite() {
        Change before = put("key", "1");
        for (String indexKey : List.of("lease:{t}", "req:{t}", "due")) {
            server.call("RENAME", "stream:{t}", "saved");
            server.call("SET", indexKey, "foreign data");
            server.call("RENAME", "saved", "stream:{t}");

            assertThatThrownBy(() -> commit(Mutation.put("key", text("2"), LeaseRule.set("id", Duration.ofHours(1)))))
                    .as(indexKey)
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContaining(indexKey);
            server.call("DEL", indexKey);
        }
        assertThat(head()).isEqualTo(before.version());
        assertThat(server.call("XLEN", "stream:{t}")).isEqualTo(1L);
    }

    @Test
    void fullServerDeletesEntriesAndExpiresMoreLeasesThanOneSweepTakes() {
        for (int i = 0; i < 150; i++) {
            commitTo("leased" + i, Mutation.put("key", text("1"), LeaseRule.set("holder", Duration.ofHours(1))));
        }
        put("key", "1");
        assertThat(answer(backend.admin().orElseThrow().isFull("t"))).isFalse();
        String endLeases = "for i = 0, 149 do redis.call('ZADD', 'lease:{leased' .. i .. '}', 1, 'key')"
                + " redis.call('ZADD', 'expiring', 1, 'leased' .. i) end";
        server.call("CONFIG", "SET", "maxmemory", "1");
        try {
            server.call("EVAL", "redis.call('DEL', 'none') " + endLeases, "0");

            assertThat(answer(backend.admin().orElseThrow().isFull("t"))).isTrue();
            assertThatThrownBy(() -> commit(Mutation.delete("key"), Mutation.put("other", text("2"))))
                    .hasMessageContaining("OOM");
            assertThat(commit(Mutation.delete("key")).outcome(0)).isNotNull();
            eventually().until(() -> List.of().equals(server.call("KEYS", "lease:*")));
        } finally {
            server.call("CONFIG", "SET", "maxmemory", "0");
        }
    }

    @Test
    void commitIsNotAppliedWhileMemoryIsFull() {
        put("key", "1");
        server.call("CONFIG", "SET", "maxmemory", "1");
        try {
            assertThatThrownBy(() -> put("key", "2"))
                    .isInstanceOf(BackendUnavailableException.class)
                    .hasMessageContaining("OOM");
        } finally {
            server.call("CONFIG", "SET", "maxmemory", "0");
        }
        assertThat(server.call("HGET", "kv:{t}", "pkey")).isEqualTo("1");
        assertThat(put("key", "3").version().revision()).isEqualTo(2);
    }

    @Test
    void serverThatMayNotWriteToItsDiskStaysConnected() {
        try (SyncBackend quick = builder().heartbeat(Duration.ofMillis(50)).build();
                RecordingSubscription recorder = RecordingSubscription.follow(quick, "t", Scope.entries())) {
            eventually().until(recorder::isCurrent);
            put("key", "1");
            server.breakDisk();

            assertThatThrownBy(() -> put("key", "2"))
                    .isInstanceOf(BackendUnavailableException.class)
                    .hasMessageContaining("MISCONF");
            eventually().until(() -> refusedPings() >= 10);

            assertThat(answer(quick.read("t", Selection.keys("key"))).entries()).hasSize(1);
            assertThat(quick.info().unreachableSince()).isNull();
            assertThat(recorder.wasLost()).isFalse();
        } finally {
            server.repairDisk();
        }
        assertThat(put("key", "3").version().revision()).isEqualTo(2);
    }

    private static String info(String section) {
        return String.valueOf(server.call("INFO", section));
    }

    private static int refusedPings() {
        Matcher ping = Pattern.compile("cmdstat_ping:.*rejected_calls=(\\d+)").matcher(info("commandstats"));
        return ping.find() ? Integer.parseInt(ping.group(1)) : 0;
    }

    @Test
    void trimmingContinuesAfterARestart() {
        TopicOptions options = TopicOptions.defaults().withRetention(Retention.changes(256));
        for (int i = 0; i < 350; i++) {
            commit(options, Mutation.put("key", text(Integer.toString(i))));
        }
        restart();
        for (int i = 0; i < 1_000; i++) {
            commit(options, Mutation.put("key", text(Integer.toString(i))));
        }
        assertThat((Long) server.call("XLEN", "stream:{t}")).isBetween(256L, 256L + 128 + 200);
    }

    @Test
    void restartGivesHoldersTimeToRenew() {
        commit(Mutation.put("key", text("1"), LeaseRule.set("id", Duration.ofHours(1))));
        restart();
        server.call("ZADD", "lease:{t}", "1", "key"); // simulates a long outage
        server.call("ZADD", "due", "1", "t");

        assertThat(answer(backend.keepAlive(List.of(new Lease("t", "key", "id")))))
                .isEmpty();
        assertThat(answer(backend.read("t", Selection.keys("key"))).entries()).hasSize(1);
    }

    @Test
    void leaseExpiresByTheServersClock() {
        try (RecordingSubscription recorder = RecordingSubscription.follow(backend, "t", Scope.log())) {
            commit(Mutation.put("key", text("1"), LeaseRule.set("id", Duration.ofMillis(200))));

            eventually().until(() -> recorder.changes().size() == 2);
            assertThat(recorder.changes().get(1).cause()).isEqualTo(Change.Cause.EXPIRED);
        }
        eventually().until(() -> Long.valueOf(0).equals(server.call("ZCARD", "due")));
    }

    @Test
    void largeCommitIsReadFromTheLog() {
        try (RecordingSubscription recorder = RecordingSubscription.follow(backend, "t", Scope.entries())) {
            eventually().until(recorder::isCurrent);
            Payload large = Payload.ofBytes(new byte[200_000]);

            Committed committed = commit(Mutation.put("a", large), Mutation.put("b", large));

            eventually().until(() -> recorder.changes().size() == 2);
            assertThat(recorder.changes()).isEqualTo(committed.outcomes());
            assertThat(recorder.resets()).isZero();
        }
    }

    @ParameterizedTest
    @EnumSource
    void pageOfLargeEntriesEndsEarlyWithoutReadingTheRest(Order order) {
        for (int i = 10; i < 50; i++) {
            put("p/" + i, "x".repeat(500_000));
        }
        Page general = answer(backend.read("t", new Range("p/", null, 100, order)));
        server.call("CONFIG", "RESETSTAT");

        Page page = answer(backend.read("t", new Range("p/", null, 40, order)));

        assertThat(page.more()).isTrue();
        assertThat(page.entries()).hasSize(9).isEqualTo(general.entries());
        assertThat(String.valueOf(server.call("INFO", "commandstats")))
                .as("one read for the head, one for two entries, and one for each of the other seven")
                .contains("cmdstat_hmget:calls=9,");
        Range rest = new Range("p/", page.entries().get(8).key(), 9, order);
        assertThat(answer(backend.read("t", rest)).entries()).hasSize(9).doesNotContainAnyElementsOf(page.entries());
    }

    @Test
    void malformedChannelMessageIsSkipped() {
        try (RecordingSubscription recorder = RecordingSubscription.follow(backend, "t", Scope.entries())) {
            eventually().until(recorder::isCurrent);
            server.call("PUBLISH", "watch:{t}", "malformed message");
            server.call("PUBLISH", "watch:{t}", "");

            Change change = put("key", "1");

            eventually().until(() -> change.version().equals(recorder.position()));
            eventually().until(recorder::isCurrent);
        }
    }

    @Test
    void headCheckDetectsALostMessage() {
        try (SyncBackend quick = builder().heartbeat(Duration.ofMillis(50)).build();
                RecordingSubscription recorder = RecordingSubscription.follow(quick, "t", Scope.entries())) {
            eventually().until(recorder::isCurrent);
            Change first = put("key", "1");
            eventually().until(() -> first.version().equals(recorder.position()));
            // Advances the state without a message, as if the message had been lost.
            server.call("COPY", "kv:{t}", "kv:{u}");
            server.call("COPY", "stream:{t}", "stream:{u}");
            commitTo("u", Mutation.put("key", text("2")));
            server.call(
                    "EVAL",
                    "redis.call('RENAME', KEYS[1], KEYS[2]) redis.call('RENAME', KEYS[3], KEYS[4])",
                    "4",
                    "kv:{u}",
                    "kv:{t}",
                    "stream:{u}",
                    "stream:{t}");

            eventually().until(() -> recorder.changes().size() == 2);
            assertThat(recorder.resets()).isZero();
        }
    }

    @Test
    void prefixKeepsApplicationsApart() {
        put("key", "1");
        try (SyncBackend other = builder().prefix("other:").build()) {
            assertThat(answer(other.read("t", Selection.keys("key"))).entries()).isEmpty();
            answer(other.commit(
                    Commit.of("t", new RequestId(9, 1), Version.ABSENT, List.of(), List.of(Mutation.add("n", 1)))));
        }
        assertThat(answer(backend.read("t", Selection.keys("n"))).entries()).isEmpty();
        assertThat(server.call("EXISTS", "other:kv:{t}", "other:stream:{t}")).isEqualTo(2L);
    }

    @Test
    void databasesOfOneServerAreKeptApart() {
        RedisURI second = RedisURI.create("127.0.0.1", server.port());
        second.setDatabase(2);
        try (SyncBackend other = RedisSyncBackend.builder(driver, second).build();
                RecordingSubscription recorder = RecordingSubscription.follow(other, "t", Scope.entries())) {
            eventually().until(recorder::isCurrent);
            put("key", "in the first database");

            Committed committed = (Committed) answer(other.commit(
                    Commit.of("t", new RequestId(9, 1), Version.ABSENT, List.of(), List.of(Mutation.add("n", 1)))));

            eventually().until(() -> committed.head().equals(recorder.position()));
            assertThat(recorder.changes()).isEqualTo(committed.outcomes());
        }
    }

    @Test
    void clientWithAutoReconnectIsRejected() {
        RedisClient reconnecting = RedisClient.create(driver.getResources());
        try {
            assertThat(reconnecting.getOptions().isAutoReconnect()).isTrue();
            assertThatIllegalArgumentException()
                    .isThrownBy(
                            () -> RedisSyncBackend.builder(reconnecting, RedisURI.create("127.0.0.1", server.port())))
                    .withMessageContaining("autoReconnect");
            reconnecting.setOptions(RedisSyncBackend.safe(ClientOptions.create()));
            RedisSyncBackend.builder(reconnecting, RedisURI.create("127.0.0.1", server.port()))
                    .build()
                    .close();
        } finally {
            reconnecting.shutdown();
        }
    }

    @Test
    void settingsOutOfRangeAreRejectedByName() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> builder().prefix("{tag}"))
                .withMessageContaining("{tag}");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> builder().heartbeat(Duration.ZERO))
                .withMessageContaining("heartbeat");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> builder().sweep(Duration.ZERO))
                .withMessageContaining("sweep");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> builder().maxPayloadBytes(0))
                .withMessageContaining("maxPayloadBytes");
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        builder().waitForReplicas(1, Duration.ofSeconds(2)).build())
                .withMessageContaining("heartbeat");
    }

    @Test
    void closingLeavesNoConnection() {
        put("key", "1");
        RecordingSubscription.follow(backend, "t", Scope.entries()).close();

        backend.close();

        eventually()
                .until(() ->
                        String.valueOf(server.call("CLIENT", "LIST")).lines().count() == 1);
        assertThat(String.valueOf(server.call("PUBSUB", "CHANNELS"))).isEqualTo("[]");
    }

    @Test
    void serverMayBeDownAtStartup() {
        server.kill();
        try (SyncBackend early = builder().build();
                RecordingSubscription recorder = RecordingSubscription.follow(early, "t", Scope.entries())) {
            assertThat(early.info().unreachableSince()).isNotNull();
            assertThatThrownBy(() -> answer(early.read("t", Selection.none())))
                    .isInstanceOf(BackendUnavailableException.class);
            assertThat(recorder.isCurrent()).isFalse();

            server.start();

            eventually().until(recorder::isCurrent);
            assertThat(early.info().unreachableSince()).isNull();
            assertThat(early.info().details()).containsEntry("durability", "append-only file, appendfsync always");
            assertThat(early.info().details()).containsEntry(BackendInfo.EVENT_CAPACITY, "1073741824");
        } finally {
            awaitReconnect();
        }
    }

    @Test
    void logIsTrimmedAtACommitBoundary() {
        for (int i = 0; i < 8; i++) {
            Mutation[] many = new Mutation[256];
            for (int j = 0; j < many.length; j++) {
                many[j] = Mutation.put("k" + j, text("" + i));
            }
            commit(many);
        }
        History history = answer(backend.history("t", Version.ABSENT, 10));

        assertThat(history).isInstanceOf(History.Gone.class);
        Version oldest = ((History.Gone) history).oldest();
        assertThat(oldest.revision() % 256).isZero();
        History.Changes page = (History.Changes) answer(backend.history("t", oldest, 10));
        assertThat(page.changes()).hasSize(256);
        assertThat(page.changes().get(0).previousLink()).isEqualTo(oldest.link());
    }
}
