package io.distsync.backend.redis;

import static io.distsync.backend.Answers.answer;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.Lease;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.RequestId;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.redis.internal.connection.Server;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.docs.Repository;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import io.lettuce.core.ConnectionFuture;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisConnectionException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.codec.RedisCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Tests that the handshake rejects an unsuitable server or missing permissions, and reports the reason. */
@ServerTest
class RedisServerCheckTest extends RedisTestCase {

    private static final Pattern RULE = Pattern.compile("`ACL SETUSER shop on >secret ([^`]+)`");
    private static final String ALL = "~shop:* resetchannels &shop:* +@all";

    private FaultProxy proxy;

    @BeforeEach
    void open() {
        proxy = FaultProxy.to(server.port());
    }

    @AfterEach
    void close() {
        proxy.close();
        server.call("ACL", "DELUSER", "shop");
    }

    @ParameterizedTest
    @ValueSource(strings = {"info", "eval", "evalsha", "subscribe", "unsubscribe", "wait"})
    void missingPermissionIsNamedBeforeAnyWrite(String command) {
        grant(ALL + " -" + command);
        try (SyncBackend backend =
                asShop().waitForReplicas(1, Duration.ofMillis(1)).build()) {
            assertThatThrownBy(() -> commit(backend, 1))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContaining(command.toUpperCase(Locale.ROOT));
        }
        assertThat(server.call("DBSIZE")).isEqualTo(0L);
    }

    @Test
    void allMissingPermissionsAreNamedTogether() {
        grant(ALL + " -subscribe -zadd -publish -wait");
        try (SyncBackend backend = asShop().build()) {
            assertThatThrownBy(() -> commit(backend, 1))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContaining(
                            "may not use ZADD, PUBLISH on channels shop:watch:*, SUBSCRIBE on channels shop:watch:*; ")
                    .hasMessageContaining("~shop:* &shop:* +@all -@admin -@dangerous +info");
        }
        grant("~other:* resetchannels &shop:* +@all");
        try (SyncBackend backend = asShop().build()) {
            assertThatThrownBy(() -> commit(backend, 1))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContaining("may not use any command on keys shop:*; ");
        }
    }

    @Test
    void documentedPermissionsSuffice() {
        for (String rule : documentedAclRules()) {
            server.call("FLUSHALL");
            server.call("ACL", "LOG", "RESET");
            grant(rule);
            try (SyncBackend backend = asShop().sweep(Duration.ofMillis(20)).build();
                    RecordingSubscription recorder = RecordingSubscription.follow(backend, "t", Scope.log())) {
                assertThat(commit(backend, 1)).isInstanceOf(Committed.class);
                Committed leased = (Committed) answer(backend.commit(Commit.of(
                        "t",
                        new RequestId(9, 2),
                        Version.ABSENT,
                        List.of(),
                        List.of(Mutation.add("leased", 1, LeaseRule.set("owner", Duration.ofSeconds(1)))))));
                assertThat(answer(backend.keepAlive(List.of(new Lease("t", "leased", "owner")))))
                        .isEmpty();
                eventually().until(() -> recorder.changes().size() == 3);
                assertThat(answer(backend.history("t", Version.ABSENT, 10))).isNotNull();
                assertThat(answer(backend.read("t", Selection.keys("leased"))).entries())
                        .isEmpty();
                assertThat(leased.head().revision()).isEqualTo(2);
            }
            assertThat((List<?>) server.call("ACL", "LOG"))
                    .as("denied commands, except the optional CLIENT and CONFIG")
                    .filteredOn(entry -> !entry.toString().matches(".* object, (client|config).*"))
                    .isEmpty();
        }
    }

    /** Returns the ACL rules from the manual, without user name and password. */
    static List<String> documentedAclRules() {
        List<String> rules = RULE.matcher(Repository.read("docs/modes/redis.md"))
                .results()
                .map(rule -> rule.group(1))
                .toList();
        assertThat(rules).isNotEmpty();
        return rules;
    }

    @Test
    void rejectedHandshakeIsRetriedWithBackoff() {
        grant(ALL + " -subscribe");
        try (SyncBackend backend = asShop().build();
                RecordingSubscription recorder = RecordingSubscription.follow(backend, "t", Scope.log())) {
            assertBacksOff();
            grant(ALL);
            eventually().until(recorder::isCurrent);
        }
    }

    @Test
    void rejectedSubscriptionIsRetriedWithBackoff() {
        grant("~shop:* resetchannels &shop:watch:{a} +@all"); // allows only the channel that the check uses
        try (SyncBackend backend = asShop().build();
                RecordingSubscription recorder = RecordingSubscription.follow(backend, "t", Scope.log())) {
            assertBacksOff();
            assertThat(recorder.isCurrent()).isFalse();
        }
    }

    /** Each attempt opens two connections. Without back-off there are more than thirty attempts per second. */
    private void assertBacksOff() {
        eventually().until(() -> proxy.accepted() >= 6);
        long start = System.nanoTime();
        int before = proxy.accepted();
        eventually()
                .until(() -> System.nanoTime() - start > Duration.ofSeconds(1).toNanos());
        assertThat(proxy.accepted() - before).isLessThan(20);
    }

    @Test
    void revokedPermissionLeavesOneCommitUnknownAndRejectsLaterOnes() {
        grant(ALL);
        try (SyncBackend backend =
                asShop().waitForReplicas(1, Duration.ofMillis(1)).build()) {
            assertThatThrownBy(() -> commit(backend, 1)).hasMessageContaining("only 0 of 1 replicas");
            grant(ALL + " -wait");

            assertThatThrownBy(() -> commit(backend, 2)).isInstanceOf(OutcomeUnknownException.class);
            eventually()
                    .untilAsserted(() -> assertThatThrownBy(() -> commit(backend, 3))
                            .isInstanceOf(RejectedException.class)
                            .hasMessageContaining("may not use WAIT"));
        }
    }

    @Test
    void standaloneBackendRejectsACluster() {
        try (RedisCluster cluster = RedisCluster.start(1, Durability.NONE)) {
            RedisURI uri = RedisURI.create("127.0.0.1", cluster.masters().get(0).port());
            try (SyncBackend backend = RedisSyncBackend.builder(driver, uri).build()) {
                assertThatThrownBy(() -> commit(backend, 1))
                        .isInstanceOf(RejectedException.class)
                        .hasMessageContaining("builder(RedisClusterClient, RedisURI)")
                        .hasMessageContaining("spring.data.redis.cluster.nodes");
            }
        }
    }

    /** The appender runs in the middle of the handling of the failure, as a concurrent caller could. */
    @Test
    void callDuringTheReportOfARejectionReceivesItsReason() {
        CompletableFuture<SyncBackend> built = new CompletableFuture<>();
        CompletableFuture<CompletionStage<?>> call = new CompletableFuture<>();
        AppenderBase<ILoggingEvent> caller = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent line) {
                if (line.getFormattedMessage().contains("WRONGPASS")) {
                    call.complete(built.join().read("t", Selection.none()));
                }
            }
        };
        caller.start();
        Logger log = (Logger) LoggerFactory.getLogger(Server.class);
        log.addAppender(caller);
        RedisURI uri = RedisURI.builder(RedisURI.create("127.0.0.1", server.port()))
                .withAuthentication("nobody", "wrong")
                .build();
        try (SyncBackend backend = RedisSyncBackend.builder(driver, uri).build()) {
            built.complete(backend);
            assertThatThrownBy(() -> answer(answer(call))).isInstanceOf(RejectedException.class);
        } finally {
            log.detachAppender(caller);
        }
    }

    @Test
    void rejectionIsReportedIfTheDriverHidesItOnOneConnection() {
        RedisClient hiding = new RedisClient(driver.getResources(), new RedisURI()) {
            @Override
            public <K, V> ConnectionFuture<StatefulRedisConnection<K, V>> connectAsync(
                    RedisCodec<K, V> codec, RedisURI address) {
                throw new RedisConnectionException("Connection closed prematurely");
            }
        };
        hiding.setOptions(RedisSyncBackend.safe(driver.getOptions()));
        RedisURI uri = RedisURI.builder(RedisURI.create("127.0.0.1", server.port()))
                .withAuthentication("nobody", "wrong")
                .build();
        try (hiding;
                SyncBackend backend = RedisSyncBackend.builder(hiding, uri).build()) {
            // Lettuce sometimes hides the rejection on the other connection as well.
            eventually()
                    .untilAsserted(() -> assertThatThrownBy(() -> answer(backend.read("t", Selection.none())))
                            .isInstanceOf(RejectedException.class)
                            .hasMessageContaining("WRONGPASS"));
        }
    }

    @Test
    void rejectionAfterAnOutageIsLogged() {
        CompletableFuture<String> rejection = new CompletableFuture<>();
        AppenderBase<ILoggingEvent> reader = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent line) {
                if (line.getFormattedMessage().contains("WRONGPASS")) {
                    rejection.complete(line.getFormattedMessage());
                }
            }
        };
        reader.start();
        Logger log = (Logger) LoggerFactory.getLogger(Server.class);
        log.addAppender(reader);
        RedisURI uri = RedisURI.builder(RedisURI.create("127.0.0.1", proxy.port()))
                .withAuthentication("nobody", "wrong")
                .build();
        proxy.refuse(true);
        try (SyncBackend backend = RedisSyncBackend.builder(driver, uri).build()) {
            assertThatThrownBy(() -> answer(backend.read("t", Selection.none())))
                    .isInstanceOf(BackendUnavailableException.class);
            proxy.refuse(false);
            assertThat(answer(rejection)).contains(":" + proxy.port());
        } finally {
            log.detachAppender(reader);
        }
    }

    @Test
    void clusterBackendRejectsAStandaloneServer() {
        RedisURI uri = RedisURI.create("127.0.0.1", server.port());
        RedisClusterClient cluster = RedisClusterClient.create(driver.getResources(), uri);
        try (SyncBackend backend = RedisSyncBackend.builder(cluster, uri).build()) {
            assertThatThrownBy(() -> commit(backend, 1))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContaining("builder(RedisURI)")
                    .hasMessageContaining("spring.data.redis.host");
        } finally {
            cluster.shutdown();
        }
    }

    @Test
    void standaloneBackendRejectsASentinel() {
        try (RedisServer sentinel = RedisServer.startSentinel(List.of());
                SyncBackend backend = RedisSyncBackend.builder(driver, RedisURI.create("127.0.0.1", sentinel.port()))
                        .build()) {
            assertThatThrownBy(() -> commit(backend, 1))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContaining("spring.data.redis.sentinel.nodes");
        }
    }

    private static void grant(String rights) {
        grant(server, rights);
    }

    static void grant(RedisServer server, String rights) {
        List<String> user = new ArrayList<>(List.of("ACL", "SETUSER", "shop", "reset", "on", ">secret"));
        user.addAll(List.of(rights.split(" ")));
        server.call(user.toArray(String[]::new));
    }

    private RedisSyncBackend.Builder asShop() {
        RedisURI uri = RedisURI.builder()
                .withHost("127.0.0.1")
                .withPort(proxy.port())
                .withAuthentication("shop", "secret".toCharArray())
                .build();
        return RedisSyncBackend.builder(driver, uri).prefix("shop:");
    }

    private static CommitResult commit(SyncBackend backend, int request) {
        return answer(backend.commit(Commit.of(
                "t", new RequestId(9, request), Version.ABSENT, List.of(), List.of(Mutation.add("n" + request, 1)))));
    }
}
