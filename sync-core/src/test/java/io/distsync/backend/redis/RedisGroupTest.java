package io.distsync.backend.redis;

import static io.distsync.backend.Answers.answer;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.CommitResult.Conflict;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.Turns;
import io.distsync.backend.Turns.Place;
import io.distsync.backend.kafka.UnavailableBroadcaster;
import io.distsync.backend.redis.internal.script.Sharding;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.net.CountingProxy;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.net.Protocol;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.Machine;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests commits that share a script call. {@link RedisComparisonTest} compares their results with the reference. */
@ServerTest
class RedisGroupTest extends RedisTestCase {

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final Map<String, Version> heads = new HashMap<>();
    private HeldDriver held;
    private CountingProxy proxy;
    private SyncBackend backend;
    private long sequence;

    @BeforeEach
    void open() {
        held = own(new HeldDriver());
        proxy = own(CountingProxy.to(server.port(), Protocol.REDIS));
        backend = own(at(proxy.port()).build());
    }

    @AfterEach
    void close() throws Exception {
        server.call("ACL", "SETUSER", "default", "allkeys", "+@all");
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"2, 1, 1", "16, 1, 1", "17, 1, 2", "64, 1, 4", "6, 30000, 3", "3, 70000, 3"})
    void waitingCommitsShareCallsOfBoundedSize(int topics, int bytes, int calls) {
        commitTogether(prepare(topics, bytes)).forEach(RedisGroupTest::assertCommitted);

        assertThat(calls()).isEqualTo(calls);
    }

    @Test
    void commitOfManyKeysJoinsAGroup() {
        List<Mutation> puts = IntStream.range(0, 60)
                .<Mutation>mapToObj(i -> Mutation.put("k" + i, Payload.ofInteger(i)))
                .toList();
        assertCommitted(backend.commit(commit("wide", List.of(), puts)));

        commitTogether(List.of(prepare(1, 1).get(0), commit("wide", List.of(), puts)))
                .forEach(RedisGroupTest::assertCommitted);

        assertThat(calls()).isEqualTo(1);
    }

    @Test
    void loneCommitDoesNotWaitForEarlierReplies() {
        List<Commit> commits = prepare(3, 1);
        proxy.reset();
        proxy.delay(Duration.ofDays(1));

        for (int i : List.of(0, 2)) {
            var unused = backend.commit(commits.get(i));
            eventually().until(() -> logged("t" + i) == 2);
        }

        assertThat(calls()).isEqualTo(2);
    }

    @Test
    void updateAfterAChangeOfAnotherEntryTakesOneCall() {
        List<Commit> commits = prepare(2, 1);
        commits.forEach(each ->
                assertCommitted(backend.commit(commit(each.topic(), List.of(), List.of(Mutation.add("other", 1))))));

        commitTogether(commits).forEach(RedisGroupTest::assertCommitted);

        assertThat(calls()).isEqualTo(1);
    }

    @Test
    void commitDoesNotOvertakeAnEarlierRead() {
        List<Commit> commits = prepare(2, 1);

        CompletionStage<Page> read = held.whileHeld(() -> readBetween(commits));

        assertThat(answer(read).head().revision()).isEqualTo(1);
    }

    private CompletionStage<Page> readBetween(List<Commit> commits) {
        var unused = backend.commit(commits.get(0));
        return backend.read("t1", Selection.keys("key"))
                .thenCombine(backend.commit(commits.get(1)), (page, result) -> page);
    }

    @Test
    void readOfTheDriversThreadDoesNotOvertakeItsCommit() {
        List<Commit> commits = prepare(2, 1);

        CompletionStage<Page> read =
                held.whileHeld(() -> backend.read("t0", Selection.keys("")).thenCompose(page -> {
                    CompletableFuture.runAsync(() -> backend.commit(commits.get(0)), task -> new Thread(task).start())
                            .join();
                    var unused = backend.commit(commits.get(1));
                    return backend.read("t1", Selection.keys("key"));
                }));

        assertThat(answer(read).head().revision()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"kv", "stream", "req"})
    void keyOfAnotherTypeRejectsOnlyItsCommit(String key) {
        useOutbox();
        List<Commit> commits = prepare(3, 1);
        server.call("SET", key + ":{t1}", "foreign");

        assertOnlySecondFails(commitTogether(commits), RejectedException.class);

        assertThat(List.of(unsent("t0"), unsent("t1"), unsent("t2"))).containsExactly(true, false, true);
    }

    @Test
    void forbiddenKeyRejectsOnlyItsCommit() {
        List<Commit> commits = prepare(3, 1);
        server.call("ACL", "SETUSER", "default", "resetkeys", "~*{t0}", "~*{t2}");

        assertOnlySecondFails(commitTogether(commits), RejectedException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"OOM", "WRONGTYPE", "NOPERM", "READONLY", "NOSCRIPT"})
    void errorAfterAWriteLeavesOnlyItsCommitUnknown(String code) {
        String write = "redis.call('HSET', young, request, receipt)";
        backend = own(at(proxy.port())
                .broadcaster(new UnavailableBroadcaster())
                .rewriteScripts(script -> script.replace(
                        write, write + " if ARGV[1] == 't1' then error({err = '" + code + " planted'}) end"))
                .build());

        assertOnlySecondFails(commitTogether(prepare(3, 1)), OutcomeUnknownException.class);

        assertThat(List.of("t0", "t1", "t2")).allMatch(topic -> logged(topic) == 2 && unsent(topic));
    }

    @Test
    void commandThatIsForbiddenAfterTheHandshakeLeavesTheCommitsUnknown() {
        List<Commit> commits = prepare(3, 1);
        server.call("ACL", "SETUSER", "default", "-hset");

        commitTogether(commits).forEach(reply -> assertFails(reply, OutcomeUnknownException.class));

        server.call("ACL", "SETUSER", "default", "+hset");
        for (Commit retry : commits) {
            Version written = answer(backend.commit(retry)).head();
            assertThat(answer(backend.read(retry.topic(), Selection.keys("", "key")))
                            .entries())
                    .singleElement()
                    .matches(entry -> entry.version().equals(written));
        }
    }

    @Test
    void groupNeedsOnlyCommandsThatTheHandshakeChecks() {
        List<Commit> commits = prepare(3, 1);
        server.call("ACL SETUSER default -@all +acl +evalsha +exists +time +hmget +hset +xadd +publish".split(" "));

        commitTogether(commits).forEach(RedisGroupTest::assertCommitted);

        assertThat(calls()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"maxmemory", "min-replicas-to-write"})
    void serverThatRefusesWritesAppliesNoMember(String setting) {
        List<Commit> commits = prepare(3, 1);
        server.call("CONFIG", "SET", setting, "1");
        opened.push(() -> server.call("CONFIG", "SET", setting, "0"));

        commitTogether(commits).forEach(reply -> assertFails(reply, NotAppliedException.class));

        assertThat(commits).allMatch(commit -> logged(commit.topic()) == 1);
    }

    @Test
    void noMemberIsAppliedWithoutTheOutbox() {
        useOutbox();
        List<Commit> commits = prepare(3, 1);
        server.call("SET", "outbox", "foreign");

        commitTogether(commits).forEach(reply -> assertFails(reply, NotAppliedException.class));

        assertThat(commits).allMatch(commit -> logged(commit.topic()) == 1);
    }

    @Test
    void memberWithALostLogLeavesNoReceiptAndOpensAnEpoch() {
        List<Commit> commits = prepare(2, 1);
        server.call("DEL", "stream:{t1}");

        CommitResult result = answer(commitTogether(commits).get(1));

        assertThat(result).isInstanceOf(Committed.class);
        assertThat(result.head().epoch()).isGreaterThan(commits.get(1).known().epoch());
    }

    @Test
    void memberDoesNotHideTheLossOfItsRequestMemory() {
        Commit forgotten = commit("t1", List.of(), List.of(Mutation.add("sum", 1)));
        assertCommitted(backend.commit(forgotten));
        List<Commit> commits = prepare(2, 1);
        server.call("DEL", "req:{t1}");

        commitTogether(commits).forEach(RedisGroupTest::assertCommitted);

        assertThat(answer(backend.commit(forgotten))).isInstanceOf(CommitResult.TooOld.class);
    }

    @Test
    void lostScriptsAreLoadedAgain() {
        List<Commit> commits = prepare(3, 1);
        server.call("SCRIPT", "FLUSH");

        commitTogether(commits).forEach(RedisGroupTest::assertCommitted);

        assertThat(commits).allMatch(commit -> logged(commit.topic()) == 2);
    }

    @Test
    void lostReplyLeavesAllMembersUnknownAndTheirRetriesApplyNothing() {
        FaultProxy faults = own(FaultProxy.to(server.port()));
        backend = own(at(faults.port()).build());
        List<Commit> commits = prepare(3, 1);
        faults.loseRepliesTo("old:{", 1);

        commitTogether(commits).forEach(reply -> assertFails(reply, OutcomeUnknownException.class));
        eventually()
                .ignoreExceptions()
                .until(() -> answer(backend.read("t2", Selection.none())).head().revision() == 2);
        commitTogether(commits).forEach(RedisGroupTest::assertCommitted);

        assertThat(commits).allMatch(commit -> logged(commit.topic()) == 2);
        assertThat(held.groups()).isEqualTo(2);
    }

    @Test
    void commitsThatWaitForReplicasFormNoGroup() {
        List<Commit> commits = prepare(3, 1);
        assertCommitted(backend.commit(commit("t0", List.of(), List.of(Mutation.delete("")))));
        backend = own(at(proxy.port()).waitForReplicas(1, Duration.ofMillis(1)).build());
        answer(backend.read("t0", Selection.none()));

        List<CompletionStage<CommitResult>> replies = commitTogether(commits);

        assertThat(answer(replies.get(0))).isInstanceOf(Conflict.class);
        replies.subList(1, 3)
                .forEach(reply -> assertThatThrownBy(() -> answer(reply))
                        .isInstanceOf(OutcomeUnknownException.class)
                        .hasMessageContaining("0 of 1 replicas"));
        assertThat(calls()).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"t0, ''", "t1, key", "t2, key"})
    void memberEndsItsTurn(String topic, String key) {
        server.call("SET", RedisFixture.NOW, "1700000000000");
        backend = own(at(proxy.port()).rewriteScripts(RedisFixture::onTestClock).build());
        List<Commit> commits = prepare(3, 1);
        Turns turns = backend.turns().orElseThrow();
        Place next = new Place(topic, new RequestId(2, 1), List.of(key));
        assertThat(answer(turns.request(new Place(topic, new RequestId(1, 100), List.of(key)))))
                .isPresent();
        assertThat(answer(turns.request(next))).isEmpty();

        commitTogether(commits).forEach(RedisGroupTest::assertCommitted);

        assertThat(answer(turns.request(next))).isPresent();
        assertThat(held.groups()).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"CLUSTER", "PROXY"})
    void topicsOfDifferentSlotsShareNoCall(Sharding sharding) throws IOException {
        Machine.assume(
                !String.valueOf(server.call("INFO", "server")).contains("redis_version:6."), "Redis is older than 7.0");
        if (sharding == Sharding.CLUSTER) {
            RedisURI seed = RedisURI.create(
                    own(RedisCluster.start(2, Durability.NONE)).masters().get(0).uri());
            backend = own(RedisSyncBackend.builder(
                            own(RedisClusterClient.create(held.client().getResources(), seed)), seed)
                    .build());
        } else {
            RedisRelay relay = own(new RedisRelay(List.of(server, own(RedisServer.start(Durability.NONE))), Set.of()));
            backend = own(at(relay.port()).sharded().allowUndetectedFailovers().build());
        }

        commitTogether(prepare(6, 1)).forEach(RedisGroupTest::assertCommitted);

        assertThat(held.groups()).isZero();
    }

    /** Creates the topics t0, t1 and so on. Returns in rotation an update of a state, an update of an entry, and a put. */
    private List<Commit> prepare(int topics, int bytes) {
        List<Commit> commits = new ArrayList<>();
        for (int i = 0; i < topics; i++) {
            String key = i % 3 == 0 ? "" : "key";
            List<Mutation> put = List.of(Mutation.put(key, Payload.ofBytes(new byte[bytes])));
            Version head =
                    answer(backend.commit(commit("t" + i, List.of(), put))).head();
            heads.put("t" + i, head);
            commits.add(commit("t" + i, i % 3 == 2 ? List.of() : List.of(Check.versionIs(key, head)), put));
        }
        return commits;
    }

    private Commit commit(String topic, List<Check> checks, List<Mutation> mutations) {
        return Commit.of(
                topic, new RequestId(1, ++sequence), heads.getOrDefault(topic, Version.ABSENT), checks, mutations);
    }

    private List<CompletionStage<CommitResult>> commitTogether(List<Commit> commits) {
        proxy.reset();
        return held.commitTogether(backend, commits);
    }

    private long calls() {
        return proxy.traffic().calls("EVALSHA");
    }

    private static long logged(String topic) {
        return (Long) Objects.requireNonNull(server.call("XLEN", "stream:{" + topic + "}"));
    }

    private static boolean unsent(String topic) {
        return String.valueOf(server.call("ZRANGE", "outbox", "0", "-1")).contains("-2 " + topic);
    }

    private void assertOnlySecondFails(List<CompletionStage<CommitResult>> replies, Class<?> failure) {
        assertCommitted(replies.get(0));
        assertFails(replies.get(1), failure);
        assertCommitted(replies.get(2));
        assertThat(held.groups()).isEqualTo(1);
    }

    private static void assertCommitted(CompletionStage<CommitResult> reply) {
        assertThat(answer(reply)).isInstanceOf(Committed.class);
    }

    private static void assertFails(CompletionStage<CommitResult> reply, Class<?> failure) {
        assertThatThrownBy(() -> answer(reply)).isInstanceOf(failure);
    }

    private void useOutbox() {
        backend = own(at(proxy.port()).broadcaster(new UnavailableBroadcaster()).build());
    }

    private RedisSyncBackend.Builder at(int port) {
        return RedisSyncBackend.builder(held.client(), RedisURI.create("127.0.0.1", port))
                .withoutSweeps()
                .heartbeat(Duration.ofMinutes(1));
    }

    private <T extends AutoCloseable> T own(T resource) {
        opened.push(resource);
        return resource;
    }
}
