package io.distsync.backend.redis;

import static io.distsync.backend.Answers.answer;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.Change;
import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.Lease;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.redis.internal.script.Scripts;
import io.distsync.backend.redis.internal.script.Scripts.Kind;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when topics are swept, and in which order. The tests control the clock of the scripts. */
@ServerTest
class RedisSweepTest extends RedisTestCase {

    private static final Duration LEASE = Duration.ofSeconds(10);
    private static final Duration IDLE = Duration.ofSeconds(20);
    private static final Duration NEVER = Duration.ofHours(1);
    private static final Duration POSTPONEMENT = Duration.ofMillis(500);

    private long requests;

    @BeforeEach
    void setClock() {
        server.call("SET", RedisFixture.NOW, "1700000000000");
    }

    private static SyncBackend open(Duration sweep, UnaryOperator<String> scripts) {
        return RedisSyncBackend.builder(driver, RedisURI.create("127.0.0.1", server.port()))
                .sweep(sweep)
                .rewriteScripts(script -> RedisFixture.onTestClock(
                        scripts.apply(sweep.equals(NEVER) ? RedisFixture.withoutSweeps(script) : script)))
                .build();
    }

    @Test
    @DisplayName("S58: a renewal without a reply has an unknown outcome")
    void renewalWithoutAReply() {
        try (FaultProxy proxy = FaultProxy.to(server.port());
                SyncBackend backend = RedisSyncBackend.builder(driver, RedisURI.create("127.0.0.1", proxy.port()))
                        .build()) {
            List<Lease> leases = List.of(new Lease("t", "key", "renewed-lease"));
            answer(backend.keepAlive(leases));
            proxy.loseRepliesTo("renewed-lease", 1);

            assertThatThrownBy(() -> answer(backend.keepAlive(leases))).isInstanceOf(OutcomeUnknownException.class);
        }
    }

    @ParameterizedTest(name = "general scripts only: {0}")
    @ValueSource(booleans = {false, true})
    @DisplayName("S11: a topic is not due while its leases are renewed")
    void topicIsNotDueWhileItsLeasesAreRenewed(boolean general) {
        try (SyncBackend backend = open(NEVER, general ? RedisFixture::alwaysFallingBack : UnaryOperator.identity())) {
            Committed entered = enter(backend, "lock", TopicOptions.defaults());
            Lease lease =
                    new Lease("lock", Objects.requireNonNull(entered.outcome(0)).key(), "lease");
            for (int i = 0; i < 5; i++) {
                advance(LEASE.multipliedBy(2).dividedBy(3));
                assertThat(due()).isZero();
                assertThat(answer(backend.keepAlive(List.of(lease)))).isEmpty();
            }
            advance(LEASE);
            assertThat(due()).isEqualTo(1);
        }
    }

    @ParameterizedTest(name = "general scripts only: {0}")
    @ValueSource(booleans = {false, true})
    @DisplayName("B25: a renewal does not revive an overdue lease that no sweep has removed")
    void overdueLeaseIsNotRenewed(boolean general) {
        try (SyncBackend backend = open(NEVER, general ? RedisFixture::alwaysFallingBack : UnaryOperator.identity())) {
            Committed entered = enter(backend, "lock", TopicOptions.defaults());
            Lease lease =
                    new Lease("lock", Objects.requireNonNull(entered.outcome(0)).key(), "lease");
            assertThat(answer(backend.keepAlive(List.of(lease)))).isEmpty();

            advance(LEASE);

            assertThat(answer(backend.keepAlive(List.of(lease)))).containsExactly(lease);
        }
    }

    @ParameterizedTest(name = "general scripts only: {0}")
    @ValueSource(booleans = {false, true})
    void topicIsNotDueWhenItsLastLeaseIsReleased(boolean general) {
        try (SyncBackend backend = open(NEVER, general ? RedisFixture::alwaysFallingBack : UnaryOperator.identity())) {
            TopicOptions kept = TopicOptions.defaults();
            TopicOptions idle = kept.withIdleMillis(IDLE.toMillis());
            leave(backend, enter(backend, "idle", idle), "idle", idle);
            leave(backend, enter(backend, "kept", kept), "kept", kept);

            advance(LEASE);
            assertThat(due()).isZero();
            assertThat(server.call("EXISTS", "expiring")).isEqualTo(0L);
            advance(IDLE.minus(LEASE));
            assertThat(server.call("ZRANGE", "due", "0", "-1")).isEqualTo(List.of("idle"));
        }
    }

    @Test
    @DisplayName("S11: all topics that are due are swept in one round")
    void allDueTopicsAreSweptInOneRound() {
        int topics = 1_500;
        TopicOptions idle = TopicOptions.defaults().withIdleMillis(LEASE.toMillis());
        try (SyncBackend writer = open(NEVER, UnaryOperator.identity())) {
            for (int from = 0; from < topics; from += 100) { // A heartbeat would wait behind one large burst.
                CompletableFuture<?>[] commits = IntStream.range(from, from + 100)
                        .boxed()
                        .flatMap(i -> Stream.of(
                                commit("lock:" + i, Version.ABSENT, List.of(), entry(), TopicOptions.defaults()),
                                commit("room:" + i, Version.ABSENT, List.of(), Mutation.add("n", 1), idle)))
                        .map(commit -> writer.commit(commit).toCompletableFuture())
                        .toArray(CompletableFuture[]::new);
                CompletableFuture.allOf(commits).join();
            }
        }
        advance(LEASE);
        assertThat(due()).isEqualTo(2L * topics);

        SyncBackend sweeper = open(Duration.ofSeconds(1), UnaryOperator.identity());
        try (sweeper) {
            Duration beforeSmallRoundsEnd = Duration.ofSeconds(12); // 100 topics a round would take 30 s
            eventually().atMost(beforeSmallRoundsEnd).untilAsserted(() -> {
                assertThat(due()).isZero();
                assertThat(server.call("EXISTS", "expiring")).isEqualTo(0L);
            });
        }
    }

    @Test
    @DisplayName("S11: leases come before topics that were idle earlier")
    void leasesComeBeforeTopicsThatWereIdleEarlier() {
        for (int i = 1; i <= 5; i++) {
            server.call("ZADD", "due", String.valueOf(i), "idle" + i);
        }
        server.call("ZADD", "due", "9", "lock");
        server.call("ZADD", "expiring", "9", "lock");

        assertThat(listDueTopics()).isEqualTo(List.of(0L, "lock", "idle1", "idle2"));
    }

    @Test
    void nodesGetDifferentTopicsWhereManyAreDue() {
        for (int i = 1; i <= 5; i++) {
            server.call("ZADD", "due", String.valueOf(i), "idle" + i);
        }
        assertThat(listDueTopics()).isEqualTo(List.of(0L, "idle1", "idle2"));
        assertThat(listDueTopics()).isEqualTo(List.of(0L, "idle3", "idle4"));
        assertThat(listDueTopics()).isEqualTo(List.of(1L, "idle5"));

        advance(POSTPONEMENT);
        assertThat(listDueTopics()).isEqualTo(List.of(0L, "idle5", "idle1"));
    }

    /** Runs {@code due.lua} with a limit of two topics from each index. */
    private static Object listDueTopics() {
        String script = Objects.requireNonNull(new Scripts("", "watch:", false, 0, RedisFixture::onTestClock)
                        .forIncarnation("test", List.of())
                        .get(Kind.DUE))
                .text();
        String postponement = String.valueOf(POSTPONEMENT.toMillis());
        return Objects.requireNonNull(
                server.call("EVAL", script, "3", "expiring", "due", "keys:{#surplus}", "2", postponement));
    }

    // ----------------------------------------------------------------------------------------------------------------

    private static void advance(Duration time) {
        server.call("INCRBY", RedisFixture.NOW, String.valueOf(time.toMillis()));
    }

    private static long due() {
        String now = String.valueOf(server.call("GET", RedisFixture.NOW));
        return (Long) Objects.requireNonNull(server.call("ZCOUNT", "due", "-inf", now));
    }

    private Committed enter(SyncBackend backend, String topic, TopicOptions options) {
        return (Committed) answer(backend.commit(commit(topic, Version.ABSENT, List.of(), entry(), options)));
    }

    private void leave(SyncBackend backend, Committed entered, String topic, TopicOptions options) {
        Change entry = Objects.requireNonNull(entered.outcome(0));
        List<Check> checks = List.of(Check.versionIs(entry.key(), entry.version()));
        Commit commit = commit(topic, entered.head(), checks, Mutation.delete(entry.key()), options);
        assertThat(answer(backend.commit(commit))).isInstanceOf(Committed.class);
    }

    /** Returns a mutation that appends a queue entry, as a lock does. */
    private static Mutation entry() {
        return Mutation.putSequential("q/", Payload.ofBytes(new byte[] {1}), LeaseRule.set("lease", LEASE));
    }

    private Commit commit(String topic, Version known, List<Check> checks, Mutation mutation, TopicOptions options) {
        RequestId request = new RequestId(1, ++requests);
        return new Commit(topic, request, known, checks, List.of(mutation), Selection.none(), options);
    }
}
