package io.distsync.backend.redis;

import static io.distsync.testsupport.redis.RedisSentinels.MASTER;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distsync.NothingLeftBehind;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.CacheStore;
import io.distsync.backend.Commit;
import io.distsync.backend.Lease;
import io.distsync.backend.Mutation;
import io.distsync.backend.RequestId;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.redis.internal.connection.Server;
import io.distsync.backend.redis.internal.connection.ServerInfo;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.redis.RedisSentinels;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCredentials;
import io.lettuce.core.RedisCredentialsProvider;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

/**
 * Tests failovers that do not run smoothly, and sentinels that are down, replaced, restricted or wrong. The cases stay in
 * one long class to share the setup of servers and nodes.
 */
@ServerTest
@FullBuildTest
class RedisSentinelFaultsTest {

    private static final String ALL_SUBSCRIBED = "3 known, 3 responding, 3 subscribed";

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private final RedisClient driver = RedisFixture.driver();
    private RedisSentinels servers;
    private RedisServer leader;
    private long sequence;

    @BeforeEach
    void start() {
        servers = RedisSentinels.start(Durability.NONE);
        servers.sentinels().forEach(each -> each.call("SENTINEL", "SET", MASTER, "down-after-milliseconds", "5000"));
        leader = servers.sentinels().get(2);
    }

    @AfterEach
    void stop() {
        driver.shutdown();
        servers.close();
    }

    @Test
    void requestsAreNotAppliedFromTheAnnouncementUntilTheAbort() {
        try (SyncBackend running = connect(allSentinels())) {
            awaitCommit(running);
            RedisSentinels.startStalledFailover(leader);
            awaitFailover(running);

            try (SyncBackend starting = connect(allSentinels())) {
                awaitFailover(starting);
                for (SyncBackend backend : List.of(running, starting)) {
                    assertHeldBack(backend.commit(nextCommit()));
                    assertHeldBack(backend.read("t", Selection.keys("n")));
                    assertHeldBack(backend.keepAlive(List.of(new Lease("t", "n", "1"))));
                }

                leader.call("SENTINEL", "SET", MASTER, "failover-timeout", "1");

                assertThat(awaitCommit(running).revision()).isEqualTo(2);
                assertThat(awaitCommit(starting).revision()).isEqualTo(3);
                assertThat(running.info().unreachableSince()).isNull();
            }
        }
    }

    @Test
    void subscriptionsAndCachesLeaveAnOldPrimaryThatStillAcceptsWrites() {
        keepOldPrimaryWritable();
        Queue<CacheStore.Address> invalidated = new ConcurrentLinkedQueue<>();
        CacheStore.Address key = new CacheStore.Address("cache", 0, "key");
        try (SyncBackend backend = connect(allSentinels());
                RecordingSubscription feed = RecordingSubscription.follow(backend, "t", Scope.entries());
                CacheStore shared = backend.openCacheStore().orElseThrow();
                CacheStore separate =
                        RedisSyncBackend.builder(driver, allSentinels()).buildCacheStore()) {
            shared.start(new Invalidations(invalidated));
            separate.start(new Invalidations(new ConcurrentLinkedQueue<>()));
            awaitCommit(backend);
            eventually().until(feed::isCurrent);

            failOver();

            try (SyncBackend direct = connect(RedisURI.create(servers.second().uri()))) {
                Version head = awaitCommit(direct);
                eventually().until(() -> head.equals(feed.position()) && feed.isCurrent());
            }
            eventually().until(() -> clients(servers.first()) == 0);
            eventually().ignoreExceptions().until(() -> {
                separate.put(key, new byte[1], BOUND).toCompletableFuture().join();
                return invalidated.contains(key);
            });
            assertThat(feed.resets()).isZero();
            assertThat(role(servers.first())).isEqualTo("master");
        }
    }

    @Test
    void nodesWaitForASentinelThatDiedAfterThePromotion() {
        try (FailoverLoad load = new FailoverLoad()) {
            SyncBackend backend = connect(allSentinels());
            load.add(backend);
            load.awaitProgress();
            leader.call("SENTINEL", "SIMULATE-FAILURE", "crash-after-promotion");
            RedisSentinels.startStalledFailover(leader);
            awaitFailover(backend);

            servers.promoteReplica();
            awaitSentinels(backend, "3 known, 2 responding, 2 subscribed");
            assertHeldBack(backend.commit(nextCommit()));
            leader.kill();
            leader.start();
            servers.awaitMaster(servers.second());

            load.awaitProgress();
            load.assertNothingLost();
        }
    }

    @Test
    void nodeReturnsToTheOldPrimaryIfTheSentinelOfTheFailoverStaysDown() {
        try (SyncBackend backend = connect(allSentinels())) {
            awaitCommit(backend);
            RedisSentinels.startStalledFailover(leader);
            awaitFailover(backend);
            leader.kill();
            servers.promoteReplica();

            assertThat(awaitCommit(backend).revision()).isEqualTo(2);
            assertThat(servers.master()).isSameAs(servers.first());
            eventually().ignoreExceptions().until(() -> role(servers.second()).equals("slave"));
        }
    }

    @Test
    void nodeFollowsAReplacementSentinelThatIsNotConfigured() {
        try (SyncBackend backend = connect(uri(servers.sentinels().get(0).port()))) {
            awaitSentinels(backend, ALL_SUBSCRIBED);
            leader.kill();
            awaitSentinels(backend, "2 known, 2 responding, 2 subscribed");

            try (RedisServer replacement = startSentinelOf(servers.first())) {
                awaitSentinels(backend, ALL_SUBSCRIBED);
                Version before = awaitCommit(backend);
                RedisSentinels.startStalledFailover(replacement);
                awaitFailover(backend);
                servers.promoteReplica();

                assertThat(awaitCommit(backend).epoch()).isGreaterThan(before.epoch());
            }
        }
    }

    @Test
    void sentinelWithTwoAddressesCountsOnce() {
        try (FaultProxy alias = FaultProxy.to(leader.port());
                SyncBackend backend =
                        connect(uri(alias.port(), servers.sentinels().get(0).port()))) {
            awaitSentinels(backend, ALL_SUBSCRIBED);
            eventually().until(() -> clients(leader) == 1);
        }
    }

    @Test
    void nodeThatMissedAllAnnouncementsMovesWhenItReachesASentinel() {
        keepOldPrimaryWritable();
        try (FaultProxy proxy = FaultProxy.to(leader.port());
                SyncBackend backend = connect(restricted(uri(proxy.port()), "+subscribe", "+sentinel|master"))) {
            awaitCommit(backend);
            proxy.hold();
            awaitSentinels(backend, "1 known, 0 responding, 0 subscribed");
            failOver();
            assertThat(clients(servers.first())).isGreaterThanOrEqualTo(2);

            proxy.release();

            eventually().until(() -> clients(servers.first()) == 0 && clients(servers.second()) >= 2);
        }
    }

    @Test
    void userWhoMayNotSubscribeFindsTheFailoverByPolling() {
        try (SyncBackend backend = connect(restricted(allSentinels(), "+@all", "-subscribe"))) {
            awaitSentinels(backend, "3 known, 3 responding, 0 subscribed");
            Version before = awaitCommit(backend);

            RedisSentinels.startStalledFailover(leader);
            awaitFailover(backend);
            servers.promoteReplica();

            assertThat(awaitCommit(backend).epoch()).isGreaterThan(before.epoch());
        }
    }

    @Test
    void userWhoMayOnlyAskForTheAddressFollowsTheResult() {
        keepOldPrimaryWritable();
        try (SyncBackend backend = connect(restricted(allSentinels(), "+sentinel|get-master-addr-by-name"))) {
            awaitCommit(backend);

            failOver();

            eventually().until(() -> clients(servers.first()) == 0 && clients(servers.second()) >= 2);
        }
    }

    @Test
    void deniedCommandsAndLostSentinelsAreLogged() {
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger(Server.class);
        log.start();
        logger.addAppender(log);
        try (SyncBackend backend = connect(restricted(uri(leader.port()), "+sentinel|get-master-addr-by-name"))) {
            awaitCommit(backend);
            leader.kill();
            awaitSentinels(backend, "1 known, 0 responding, 0 subscribed");
        } finally {
            logger.detachAppender(log);
        }

        assertThat(log.list.stream().map(ILoggingEvent::getFormattedMessage).collect(joining("\n")))
                .containsOnlyOnce("denies SUBSCRIBE")
                .containsOnlyOnce("denies SENTINEL MASTER")
                .containsOnlyOnce("denies SENTINEL MYID")
                .contains("The sentinel at 127.0.0.1:" + leader.port() + " cannot be used");
    }

    @Test
    void documentedPermissionsSuffice() {
        RedisURI uri = restricted(
                uri(leader.port()),
                "allchannels",
                "+subscribe",
                "+sentinel|master",
                "+sentinel|sentinels",
                "+sentinel|replicas",
                "+sentinel|myid");
        try (SyncBackend backend = connect(uri)) {
            awaitSentinels(backend, ALL_SUBSCRIBED);
            RedisSentinels.startStalledFailover(servers.sentinels().get(0));
            awaitFailover(backend);
        }
    }

    @Test
    void wrongSentinelPasswordIsRejectedUntilItIsAccepted() {
        try (SyncBackend backend = connect(restricted(uri(leader.port()), "+@all", "resetpass", ">other"))) {
            assertThat(backend.commit(nextCommit()))
                    .failsWithin(BOUND)
                    .withThrowableThat()
                    .withCauseInstanceOf(RejectedException.class)
                    .withMessageContaining("WRONGPASS");
            assertThat(backend.info().details()).containsEntry(BackendInfo.REFUSED, "true");

            leader.call("ACL", "SETUSER", "node", ">secret");

            assertThat(awaitCommit(backend).revision()).isEqualTo(1);
        }
    }

    @Test
    void unknownMasterIsNamed() {
        RedisURI uri = allSentinels();
        uri.setSentinelMasterId("other");
        try (SyncBackend backend = connect(uri)) {
            assertThat(backend.commit(nextCommit()))
                    .failsWithin(BOUND)
                    .withThrowableThat()
                    .withCauseInstanceOf(BackendUnavailableException.class)
                    .withMessageContainingAll("sentinel master other", "No such master");
            assertThat(backend.info().details()).doesNotContainKey(BackendInfo.REFUSED);
        }
    }

    @Test
    void sentinelOfAnotherServerIsOutvoted() {
        try (RedisServer other = RedisServer.start(Durability.NONE);
                RedisServer wrong = startSentinelOf(other);
                SyncBackend backend = connect(uri(wrong.port(), leader.port()))) {
            awaitSentinels(backend, "4 known, 4 responding, 4 subscribed");

            awaitCommit(backend);

            assertThat(servers.first().call("EXISTS", "kv:{t}")).isEqualTo(1L);
            assertThat(other.call("EXISTS", "kv:{t}")).isEqualTo(0L);
        }
    }

    @Test
    void withoutSentinelsANodeKeepsItsConnectionsButOpensNoNewOnes() {
        try (SyncBackend backend = connect(allSentinels())) {
            awaitCommit(backend);
            servers.sentinels().forEach(RedisServer::kill);
            awaitSentinels(backend, "3 known, 0 responding, 0 subscribed");
            assertThat(backend.commit(nextCommit())).succeedsWithin(BOUND);

            servers.first().call("CLIENT", "KILL", "TYPE", "normal");
            eventually().until(() -> backend.info().details().containsKey("problem"));
            leader.start();

            assertThat(awaitCommit(backend).revision()).isEqualTo(3);
        }
    }

    /** The sentinels treat a primary that has become a replica as down after 20 s, and then run a failover. */
    @Test
    void failoverCommandBehindTheBackOfTheSentinelsLosesNothing() {
        try (FailoverLoad load = new FailoverLoad()) {
            load.add(connect(allSentinels()));
            load.awaitProgress();

            servers.first().call("FAILOVER");
            servers.awaitMaster(servers.second());

            load.awaitProgress();
            load.assertNothingLost();
        }
    }

    @Test
    void closeDuringAFailoverLeavesNoConnection() {
        try (SyncBackend backend = connect(uri(leader.port()))) {
            awaitSentinels(backend, ALL_SUBSCRIBED);
            assertThat(servers.sentinels()).allMatch(sentinel -> clients(sentinel) == 1);
            RedisSentinels.startStalledFailover(leader);
            awaitFailover(backend);
            connect(allSentinels()).close();
        }

        eventually()
                .until(() -> Stream.concat(servers.sentinels().stream(), Stream.of(servers.first()))
                        .allMatch(server -> clients(server) == 0));
    }

    // --- servers ----------------------------------------------------------------------------------------------------

    private static RedisServer startSentinelOf(RedisServer primary) {
        return RedisServer.startSentinel(List.of("sentinel monitor " + MASTER + " 127.0.0.1 " + primary.port() + " 2"));
    }

    /** Aborts the transaction in which a sentinel demotes the old primary and closes its connections. */
    private void keepOldPrimaryWritable() {
        servers.first().call("ACL", "SETUSER", "default", "-config");
    }

    private void failOver() {
        RedisSentinels.startStalledFailover(leader);
        servers.promoteReplica();
        servers.awaitMaster(servers.second());
    }

    private static String role(RedisServer server) {
        return ServerInfo.parse(String.valueOf(server.call("INFO", "replication")))
                .fields()
                .getOrDefault("role", "");
    }

    private static long clients(RedisServer server) {
        return String.valueOf(server.call("CLIENT", "LIST"))
                .lines()
                .filter(line -> line.contains(" name=node "))
                .count();
    }

    // --- nodes ------------------------------------------------------------------------------------------------------

    private static RedisURI uri(int... sentinelPorts) {
        RedisURI.Builder uri = RedisURI.builder().withSentinelMasterId(MASTER).withClientName("node");
        for (int port : sentinelPorts) {
            uri.withSentinel("127.0.0.1", port);
        }
        return uri.build();
    }

    private RedisURI allSentinels() {
        return uri(servers.sentinels().stream().mapToInt(RedisServer::port).toArray());
    }

    /** Creates a user with the given rules on each sentinel, and makes the URI log in as that user. */
    private RedisURI restricted(RedisURI uri, String... rules) {
        List<String> command = new ArrayList<>(List.of("ACL", "SETUSER", "node", "on", ">secret", "allchannels"));
        command.addAll(List.of(rules));
        servers.sentinels().forEach(sentinel -> sentinel.call(command.toArray(String[]::new)));
        RedisCredentialsProvider user = RedisCredentialsProvider.from(() -> RedisCredentials.just("node", "secret"));
        uri.getSentinels().forEach(sentinel -> sentinel.setCredentialsProvider(user));
        return uri;
    }

    private SyncBackend connect(RedisURI uri) {
        return RedisSyncBackend.builder(driver, uri).build();
    }

    private Commit nextCommit() {
        return Commit.of("t", new RequestId(5, ++sequence), Version.ABSENT, List.of(), List.of(Mutation.add("n", 1)));
    }

    private Version awaitCommit(SyncBackend backend) {
        Commit commit = nextCommit();
        return eventually()
                .ignoreExceptions()
                .until(() -> backend.commit(commit).toCompletableFuture().join().head(), head -> true);
    }

    private static void awaitSentinels(SyncBackend backend, String summary) {
        eventually().untilAsserted(() -> assertThat(backend.info().details()).containsEntry("sentinels", summary));
    }

    private static void awaitFailover(SyncBackend backend) {
        eventually()
                .untilAsserted(() ->
                        assertThat(backend.info().details().get("problem")).endsWith("a failover is in progress"));
    }

    private static void assertHeldBack(CompletionStage<?> request) {
        assertThat(request)
                .failsWithin(BOUND)
                .withThrowableThat()
                .withCauseInstanceOf(BackendUnavailableException.class)
                .withMessageContaining("a failover is in progress");
    }

    private record Invalidations(Queue<CacheStore.Address> keys) implements CacheStore.Listener {

        @Override
        public void onInvalidation(CacheStore.Address key, long position) {
            keys.add(key);
        }

        @Override
        public void onClear(String cache, int stripe, long position) {}

        @Override
        public void onGap(int stripe) {}

        @Override
        public void onState(int stripe, CacheStore.State state, Duration silence) {}
    }
}
