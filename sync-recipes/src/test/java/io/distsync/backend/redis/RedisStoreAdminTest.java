package io.distsync.backend.redis;

import static io.distsync.backend.Answers.answer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.Change;
import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.Entry;
import io.distsync.backend.FenceListing;
import io.distsync.backend.History;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicDetails;
import io.distsync.backend.TopicFilter;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.backend.TopicPart;
import io.distsync.backend.redis.internal.connection.ServerInfo;
import io.distsync.backup.InvalidBackupException;
import io.distsync.backup.SyncBackups;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the parts of {@link StoreAdmin} that depend on how Redis stores and scans topics. */
@ServerTest
@FullBuildTest
class RedisStoreAdminTest extends DurableRedisTestCase {

    private static final Version HEAD = new Version(1_000, 7, -1);
    private static final TopicOptions SHORT_LOG =
            TopicOptions.defaults().withRetention(Retention.changes(Limits.MAX_MUTATIONS));

    // --- listings ---------------------------------------------------------------------------------------------------

    @Test
    void listingSkipsOtherPrefixesAndForeignKeys() {
        for (String prefix : List.of("shop:", "shop:eu:", "shop:kv:", "sho")) {
            try (SyncBackend other = builder().prefix(prefix).build()) {
                answer(other.commit(Listing.firstCommit("of-" + prefix)));
            }
        }
        server.call("SET", "shop:kv:{text}", "foreign");
        server.call("HSET", "shop:kv:{dropped}", "dropped", "1");
        server.call("HSET", "shop:kv:{no topic}", "head", "1-1-0000000000000001", "info", "1 x");
        server.call("HSET", "shop:cache:{0}:floors", "floor", "1");
        server.call("HSET", "shop:kv:{newer}", "head", "1-0-0000000000000000", "info", "99 0");

        try (SyncBackend shop = builder().prefix("shop:").build()) {
            assertThat(new Listing(shop).readRest()).containsExactlyInAnyOrder("of-shop:", "newer");
            assertThatThrownBy(() -> answer(admin(shop).describe("newer"))).isInstanceOf(RejectedException.class);
        }
    }

    @Test
    void backupFailsIfRedisLosesItsData(@TempDir Path directory) {
        IntStream.range(0, 200).forEach(i -> commitTo("t" + i, Mutation.put("", text("x".repeat(20_000)))));
        Path file = directory.resolve("lost.backup");

        assertThatThrownBy(() -> {
                    try (OutputStream out = new FilterOutputStream(Files.newOutputStream(file)) {
                        @Override
                        public void write(byte[] bytes, int offset, int length) throws IOException {
                            this.out.write(bytes, offset, length);
                            if (Files.size(file) > 500_000) {
                                server.call("FLUSHALL");
                            }
                        }
                    }) {
                        SyncBackups.of(backend).backUp(out);
                    }
                })
                .hasMessageContaining("has lost data");
        assertThatThrownBy(() -> SyncBackups.verify(file)).isInstanceOf(InvalidBackupException.class);
    }

    @Test
    void pageStaysCloseToItsLimit() {
        Listing.createTopics(backend, 500);

        assertThat(answer(admin(backend).listTopics(TopicFilter.ALL, null, 20)).topics())
                .hasSizeBetween(20, 80);
    }

    /** A new process orders its keys differently. */
    @Test
    void listingOfTopicsStartsAgainAfterARestart() {
        List<String> topics = Listing.createTopics(backend, 300);
        Listing listing = new Listing(backend).readAtLeast(150);

        restart();

        assertThat(listing.readRest()).containsExactlyInAnyOrderElementsOf(topics);
    }

    @Test
    void listingOfFencesStartsAgainAfterARestart() {
        Map<String, Version> fences = new HashMap<>();
        IntStream.range(0, Limits.MAX_PAGE).forEach(i -> fences.put("lock-" + i, HEAD));
        answer(admin(backend)
                .load(new TopicPart("t", 0, true, SHORT_LOG, HEAD, List.of(), List.of(), List.of(), fences)));
        FenceListing page = answer(admin(backend).listFences("t", null, 200));
        Map<String, Version> listed = new HashMap<>(page.tokens());

        restart();
        while (page.next() != null) {
            page = answer(admin(backend).listFences("t", page.next(), 200));
            listed.putAll(page.tokens());
        }

        assertThat(listed).isEqualTo(fences);
    }

    // --- reads ------------------------------------------------------------------------------------------------------

    @Test
    void readsWriteNothing() {
        backend.close();
        backend = builder().withoutSweeps().build();
        commit(SHORT_LOG.withIdleMillis(60_000), Mutation.put("a", text("1")));
        server.call("XADD", "stream:{leftover}", "1-1", "c", "");
        String writes = writes();

        for (String topic : List.of("t", "leftover", "absent")) {
            answer(admin(backend).describe(topic));
            answer(admin(backend).peek(topic, Selection.first("", 10), 100));
            answer(admin(backend).listFences(topic, null, 10));
        }
        new Listing(backend).readRest();

        assertThat(writes()).isEqualTo(writes);
    }

    @Test
    void peekThatExpiresTheLastLeaseKeepsTheIdleTime() {
        backend.close();
        server.call("SET", RedisFixture.NOW, "1000000");
        backend = builder()
                .withoutSweeps()
                .rewriteScripts(RedisFixture::onTestClock)
                .build();
        commit(SHORT_LOG.withIdleMillis(60_000), leased("a", "id", Duration.ofSeconds(1)));
        server.call("SET", RedisFixture.NOW, "1002000");

        assertThat(answer(admin(backend).peek("t", Selection.keys("a"), 100)).entries())
                .isEmpty();

        assertThat(server.call("HGET", "kv:{t}", "used")).isEqualTo("1000000");
        assertThat(server.call("ZCOUNT", "due", "-inf", "1060000")).isEqualTo(1L);
    }

    @Test
    void largestCommitTrimsNothingFromATopicOfAnEarlierRelease() {
        IntStream.range(0, 300).forEach(i -> commit(SHORT_LOG, puts(4)));
        assertThat(describe().options()).isEqualTo(SHORT_LOG);
        server.call("HDEL", "kv:{t}", "retention");
        TopicDetails trimmed = describe();
        restart(); // an earlier epoch is trimmed exactly

        commit(trimmed.options(), puts(Limits.MAX_MUTATIONS));

        assertThat(trimmed.oldest().revision()).isPositive();
        assertThat(describe().oldest()).isEqualTo(trimmed.oldest());
    }

    @Test
    void keysOnlyLogIsRecognizedBehindDeletions() {
        TopicOptions keysOnly = SHORT_LOG.withLogPayloads(false);
        commit(keysOnly, puts(20));

        for (int i = 0; i < 20; i++) {
            commit(keysOnly, Mutation.delete("key-" + i));
            assertThat(describe().options().logPayloads()).isFalse();
        }
        put("a", "1");
        assertThat(describe().options().logPayloads()).isTrue();
    }

    @Test
    void boundForTheLeasesCoversFixedLeases() {
        commit(leased("renewed", "id", Duration.ofHours(1)), leased("fixed", "sync.fixed:1", Duration.ofHours(2)));

        assertThat(describe().longestLeaseMillis())
                .isEqualTo(Duration.ofHours(2).toMillis());
    }

    // --- loads and epochs -------------------------------------------------------------------------------------------

    @Test
    void commitsFromRedisAreLoadedInTheOrdinaryFormat() {
        commit(puts(3));
        commit(Mutation.delete("key-0"), Mutation.put("key-0", text("2")));
        List<Change> log = ((History.Changes) answer(backend.history("t", Version.ABSENT, 10))).changes();

        answer(admin(backend)
                .load(new TopicPart(
                        "copy", 0, true, SHORT_LOG, describe().oldest(), log, List.of(), List.of(), Map.of())));

        assertThat(logWithoutTimes("copy")).isEqualTo(logWithoutTimes("t"));
    }

    @Test
    void commitIsRejectedUntilTheLastPart() {
        answer(admin(backend).load(part(0, false)));
        known = HEAD;

        assertThatThrownBy(() -> put("a", "2")).isInstanceOf(RejectedException.class);
        answer(admin(backend).load(part(1, true)));
        assertThat(put("a", "2").previous()).isEqualTo(HEAD);
    }

    @Test
    void invalidPartWritesNothing() {
        Change gap = new Change(
                new Version(1_000, 9, 1), -1, "a", HEAD, text("1"), Change.Cause.WRITE, new RequestId(1, 1), 0, 1);
        Entry large = new Entry("a", Payload.ofBytes(new byte[Limits.DEFAULT_MAX_PAYLOAD_BYTES + 1]), HEAD, null);
        StoreAdmin admin = admin(backend);

        assertThatThrownBy(() -> answer(admin.load(
                        new TopicPart("t", 0, true, SHORT_LOG, HEAD, List.of(gap), List.of(), List.of(), Map.of()))))
                .isInstanceOf(RejectedException.class);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> admin.load(
                        new TopicPart("t", 0, true, SHORT_LOG, HEAD, List.of(), List.of(large), List.of(), Map.of())));
        assertThatIllegalArgumentException().isThrownBy(() -> admin.raiseEpoch(Limits.MAX_INTEGER));
        assertThat(server.call("DBSIZE")).isEqualTo(0L);
    }

    @Test
    void minimumFarAheadOfTheClockOpensOneEpochAndRejectsNoCommit() {
        List<String> topics = Listing.createTopics(backend, 300);
        answer(backend.commit(Commit.of(
                "unchanged", new RequestId(8, 1), Version.ABSENT, List.of(Check.exists("a")), List.of(puts(1)))));
        long minimum = System.currentTimeMillis() + Duration.ofDays(3_650).toMillis();

        answer(admin(backend).raiseEpoch(minimum));

        assertThat(topics).allSatisfy(topic -> assertThat(nextEpoch(topic, 2)).isEqualTo(minimum));
        for (String topic : List.of("t0", "unchanged", "new")) {
            assertThat(List.of(nextEpoch(topic, 3), nextEpoch(topic, 4))).containsOnly(minimum);
        }
    }

    @Test
    void loadsAndRaisedEpochsWaitForReplicas() {
        try (SyncBackend replicated =
                builder().waitForReplicas(1, Duration.ofMillis(20)).build()) {
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatThrownBy(() -> answer(admin(replicated).load(part(0, true))))
                        .isInstanceOf(OutcomeUnknownException.class)
                        .hasMessageContaining("0 of 1 replicas");
                assertThatThrownBy(() -> answer(admin(replicated).raiseEpoch(5)))
                        .isInstanceOf(OutcomeUnknownException.class)
                        .hasMessageContaining("0 of 1 replicas");
            }
        }
    }

    @Test
    void serverThatRefusesWritesAppliesNothing() {
        server.call("CONFIG", "SET", "min-replicas-to-write", "1");
        try {
            assertThatThrownBy(() -> answer(admin(backend).load(part(0, true))))
                    .isInstanceOf(BackendUnavailableException.class);
            assertThatThrownBy(() -> answer(admin(backend).raiseEpoch(5)))
                    .isInstanceOf(BackendUnavailableException.class);
            assertThat(server.call("DBSIZE")).isEqualTo(0L);
        } finally {
            server.call("CONFIG", "SET", "min-replicas-to-write", "0");
        }
    }

    // --- permissions ------------------------------------------------------------------------------------------------

    @Test
    void userWithoutTheScansLosesOnlyTheOperationsThatNeedThem() {
        server.call("ACL SETUSER shop on >secret ~* &* +@all -scan -hscan -memory".split(" ", -1));
        RedisURI uri = RedisURI.builder()
                .withHost("127.0.0.1")
                .withPort(server.port())
                .withAuthentication("shop", "secret".toCharArray())
                .build();
        try (SyncBackend restricted = RedisSyncBackend.builder(driver, uri).build()) {
            StoreAdmin admin = admin(restricted);
            answer(restricted.commit(Commit.of(
                    "t", new RequestId(8, 1), Version.ABSENT, List.of(Check.fence("lock", HEAD)), List.of(puts(1)))));

            assertThat(answer(admin.describe("t")).orElseThrow().bytes()).isEqualTo(-1);
            assertThatThrownBy(() -> answer(admin.listTopics(TopicFilter.ALL, null, 10)))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContaining(" SCAN");
            assertThatThrownBy(() -> answer(admin.raiseEpoch(5)))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContaining(" SCAN");
            assertThatThrownBy(() -> answer(admin.listFences("t", null, 10)))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContaining("HSCAN");
            assertThat(server.call("EXISTS", "floor")).isEqualTo(0L);
        } finally {
            server.call("ACL", "DELUSER", "shop");
        }
    }

    private static StoreAdmin admin(SyncBackend backend) {
        return backend.admin().orElseThrow();
    }

    private TopicDetails describe() {
        return answer(admin(backend).describe("t")).orElseThrow();
    }

    private long nextEpoch(String topic, long request) {
        Commit commit = Commit.of(topic, new RequestId(9, request), Version.ABSENT, List.of(), List.of(puts(1)));
        return ((Committed) answer(backend.commit(commit))).head().epoch();
    }

    private static TopicPart part(long index, boolean last) {
        List<Entry> entries = List.of(new Entry("a", text("1"), HEAD, null));
        return new TopicPart("t", index, last, SHORT_LOG, HEAD, List.of(), entries, List.of(), Map.of());
    }

    private static Mutation[] puts(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> Mutation.put("key-" + i, text("1")))
                .toArray(Mutation[]::new);
    }

    private static Mutation leased(String key, String id, Duration ttl) {
        return new Mutation.Put(key, text("1"), new LeaseRule.Set(id, ttl.toMillis()));
    }

    private static String logWithoutTimes(String topic) {
        return String.valueOf(server.call("XRANGE", "stream:{" + topic + "}", "-", "+"))
                .replaceAll(" \\d{13} ", " ");
    }

    private static String writes() {
        return ServerInfo.parse(String.valueOf(server.call("INFO", "persistence")))
                .fields()
                .getOrDefault("rdb_changes_since_last_save", "unknown");
    }
}
