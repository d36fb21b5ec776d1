package io.distsync.backend.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distsync.backend.TopicOptions.Retention;
import io.distsync.backend.faults.Call.UnknownReason;
import io.distsync.backend.faults.FaultRun.Settings;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.redis.RedisSentinels;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Fault scenarios in which three nodes use one Redis server while its connections, its data or the server itself fail.
 * Every scenario checks these guarantees:
 *
 * <ul>
 *   <li>No update is applied twice.
 *   <li>No update that was reported as not applied is applied.
 *   <li>No acknowledged update is lost while the server keeps its data.
 *   <li>Every listener receives each change in order, or a reset.
 * </ul>
 *
 * <p>The class exceeds 400 lines because it is a flat list of independent scenarios that each backend inherits whole.
 * {@link FaultTestBase} runs them.
 */
abstract class StoreFaultScenarios extends FaultTestBase {

    /** A Lua script that deletes the request memory of all topics. */
    private static final String DELETE_REQUEST_MEMORY =
            "for _, key in ipairs(redis.call('KEYS', 'req:*')) do redis.call('DEL', key) end "
                    + "for _, key in ipairs(redis.call('KEYS', 'old:*')) do redis.call('DEL', key) end";

    // --- connections ------------------------------------------------------------------------------------------------

    @FullBuildTest
    @Test
    @DisplayName("connections are reset")
    void resets() throws Exception {
        runScenario(Settings.DEFAULT, FaultImpact.NO_LOSS.allowing(UnknownReason.ABSENCE), (run, random) -> {
            for (int i = 0; i < 15; i++) {
                randomNode(run, random).proxy().cut();
                run.awaitAcknowledged(25);
            }
            assertThat(faults(run)).isGreaterThanOrEqualTo(15);
        });
    }

    @FullBuildTest
    @Test
    @DisplayName("requests are lost")
    void lostRequests() throws Exception {
        runScenario(Settings.DEFAULT, FaultImpact.NO_LOSS.allowing(UnknownReason.ABSENCE), (run, random) -> {
            for (int i = 1; i <= 15; i++) {
                randomNode(run, random).proxy().loseRequests(1);
                run.awaitAcknowledged(25);
                awaitFaults(run, i);
            }
        });
    }

    @Test
    @DisplayName("replies are lost after the server has executed the request")
    void lostReplies() throws Exception {
        runScenario(Settings.DEFAULT, FaultImpact.NO_LOSS.allowing(UnknownReason.ABSENCE), (run, random) -> {
            for (int i = 1; i <= 15; i++) {
                randomNode(run, random).proxy().loseRepliesTo("EVALSHA", 1);
                run.awaitAcknowledged(25);
                awaitFaults(run, i);
            }
        });
    }

    @FullBuildTest
    @Test
    @DisplayName("the connections of two nodes are half-open for three seconds, then deliver their data late")
    void halfOpen() throws Exception {
        FaultImpact impact = FaultImpact.NO_LOSS.withLongOutage().allowing(UnknownReason.ABSENCE);
        runScenario(Settings.DEFAULT.timeout(SHORTER_THAN_THE_OUTAGE), impact, (run, random) -> {
            List<Node> disconnected = run.nodes().subList(0, 2);
            disconnected.forEach(node -> node.proxy().hold());
            CompletableFuture<Void> outageEnd = after(OUTAGE);
            eventually().until(() -> disconnected.stream().noneMatch(Node::isCurrent));
            run.awaitAcknowledged(100); // only the third node can write
            outageEnd.join();
            disconnected.forEach(node -> node.proxy().release());
        });
    }

    // --- the server -------------------------------------------------------------------------------------------------

    @FullBuildTest
    @Test
    @DisplayName("the server is paused for three seconds")
    void pausedServer() throws Exception {
        FaultImpact impact = FaultImpact.NO_LOSS.withLongOutage().allowing(UnknownReason.ABSENCE);
        runScenario(Settings.DEFAULT.timeout(SHORTER_THAN_THE_OUTAGE), impact, (run, random) -> {
            run.server().pause();
            CompletableFuture<Void> outageEnd = after(OUTAGE);
            eventually().until(() -> run.nodes().stream().noneMatch(Node::isCurrent));
            outageEnd.join();
            run.server().resume();
        });
    }

    @Test
    @DisplayName("the server is killed and keeps all acknowledged writes")
    void killed() throws Exception {
        runScenario(Settings.DEFAULT, FaultImpact.NO_LOSS.allowing(UnknownReason.ABSENCE), (run, random) -> {
            for (int i = 0; i < 3; i++) {
                run.server().kill();
                run.server().start();
                run.awaitEachNode(30);
            }
        });
    }

    @FullBuildTest
    @Test
    @DisplayName("the server is killed and loses all data")
    void killedServerWithoutPersistence() throws Exception {
        FaultImpact impact =
                FaultImpact.NO_LOSS.withStateLoss().allowing(UnknownReason.ABSENCE, UnknownReason.FORGOTTEN);
        runScenario(Durability.NONE, Settings.DEFAULT, impact, (run, random) -> {
            for (int i = 0; i < 3; i++) {
                run.server().kill();
                run.server().start();
                run.awaitEachNode(30);
            }
            awaitResets(run);
        });
    }

    @FullBuildTest
    @Test
    @DisplayName("a lagging Redis replica is promoted")
    void failOver() throws Exception {
        FaultImpact impact = FaultImpact.NO_LOSS.withStateLoss().allowing(UnknownReason.ABSENCE);
        runScenario(Settings.DEFAULT, impact, (run, random) -> {
            RedisServer master = run.server();
            try (FaultProxy replication = FaultProxy.to(master.port());
                    RedisServer replica = replicaOf(replication.port())) {
                replication.hold();
                run.awaitAcknowledged(700);
                master.kill();
                assertThat(replica.call("REPLICAOF", "NO", "ONE")).isEqualTo("OK");
                run.moveTo(replica);
                run.awaitEachNode(30);
                awaitResets(run);
                finish(run, impact);
            }
        });
    }

    @FullBuildTest
    @Test
    @DisplayName("a lagging Redis replica is promoted, and the old master becomes its replica")
    void switchedOver() throws Exception {
        FaultImpact impact = FaultImpact.NO_LOSS.withStateLoss().allowing(UnknownReason.ABSENCE);
        runScenario(Settings.DEFAULT, impact, (run, random) -> {
            RedisServer master = run.server();
            try (FaultProxy replication = FaultProxy.to(master.port());
                    RedisServer replica = replicaOf(replication.port())) {
                replication.hold();
                run.awaitAcknowledged(300);
                run.moveTo(replica); // affects only new connections
                assertThat(replica.call("REPLICAOF", "NO", "ONE")).isEqualTo("OK");
                assertThat(master.call("REPLICAOF", "127.0.0.1", String.valueOf(replica.port())))
                        .isEqualTo("OK");
                run.awaitEachNode(30);
                awaitResets(run);
                assertThat(reply(master, "INFO", "replication")).contains("role:slave");
                master.kill();
                finish(run, impact);
            }
        });
    }

    @FullBuildTest
    @Test
    @DisplayName("a lagging Redis replica is promoted while commits wait for its confirmation")
    void confirmedFailOver() throws Exception {
        FaultImpact impact = FaultImpact.NO_LOSS.withUnacknowledgedLoss().allowing(UnknownReason.ABSENCE);
        for (long seed : seeds()) {
            try (RedisServer master = RedisServer.start(Durability.ALWAYS, "repl-diskless-sync-delay 0");
                    FaultProxy replication = FaultProxy.to(master.port());
                    RedisServer replica = replicaOf(replication.port())) {
                runScenario(
                        master,
                        FaultRun.THROUGH_PROXY,
                        Settings.DEFAULT.replicas(1),
                        impact,
                        (run, random) -> {
                            replication.hold();
                            eventually().until(() -> replicationOffset(master) > replicationOffset(replica));
                            run.nodes().forEach(node -> node.proxy().cut());
                            eventually().until(() -> run.nodes().stream().allMatch(Node::isCurrent));
                            long waited = commandCount(master, "wait");
                            eventually()
                                    .until(() ->
                                            commandCount(master, "wait") >= waited + 36); // a dozen retries per node
                            master.kill();
                            assertThat(replica.call("REPLICAOF", "NO", "ONE")).isEqualTo("OK");
                            try (RedisServer next = replicaOf(replica.port())) {
                                run.moveTo(replica);
                                run.awaitEachNode(30);
                                finish(run, impact);
                                next.kill();
                            }
                        },
                        seed);
            }
        }
    }

    @FullBuildTest
    @Test
    @DisplayName("sentinels promote a Redis replica")
    void sentinels() throws Exception {
        FaultImpact impact = FaultImpact.NO_LOSS.withStateLoss().allowing(UnknownReason.ABSENCE);
        for (long seed : seeds()) {
            try (RedisSentinels sentinels = RedisSentinels.start(Durability.ALWAYS)) {
                RedisURI.Builder uri = RedisURI.builder().withSentinelMasterId(RedisSentinels.MASTER);
                sentinels.sentinels().forEach(sentinel -> uri.withSentinel("127.0.0.1", sentinel.port()));
                RedisURI found = uri.build();
                runScenario(
                        sentinels.first(),
                        proxy -> found,
                        Settings.DEFAULT,
                        impact,
                        (run, random) -> {
                            sentinels.first().kill();
                            sentinels.awaitMaster(sentinels.second());
                            run.moveTo(sentinels.second());
                        },
                        seed);
            }
        }
    }

    @FullBuildTest
    @Test
    @DisplayName("the server kills command and pub/sub connections")
    void killedConnections() throws Exception {
        runScenario(Settings.DEFAULT, FaultImpact.NO_LOSS.allowing(UnknownReason.ABSENCE), (run, random) -> {
            long killed = 0;
            for (int i = 0; i < 15; i++) {
                String type = random.nextBoolean() ? "PUBSUB" : "NORMAL";
                killed += (Long) Objects.requireNonNull(run.server().call("CLIENT", "KILL", "TYPE", type));
                run.awaitAcknowledged(25);
            }
            assertThat(killed).isGreaterThanOrEqualTo(15);
        });
    }

    @FullBuildTest
    @Test
    @DisplayName("the server is temporarily out of memory")
    void outOfMemory() throws Exception {
        runScenario(Settings.DEFAULT, FaultImpact.NO_LOSS, (run, random) -> {
            for (int i = 0; i < 5; i++) {
                // Redis 6.2 and older count every error that aborts a script as ERR.
                long before = errorCount(run.server(), "OOM") + errorCount(run.server(), "ERR");
                run.server().call("CONFIG", "SET", "maxmemory", "1");
                eventually()
                        .until(() -> errorCount(run.server(), "OOM") + errorCount(run.server(), "ERR") >= before + 10);
                run.server().call("CONFIG", "SET", "maxmemory", "0");
                run.awaitEachNode(20);
            }
        });
    }

    @FullBuildTest
    @Test
    @DisplayName("the script cache is flushed repeatedly")
    void flushedScripts() throws Exception {
        runScenario(Settings.DEFAULT, FaultImpact.NO_LOSS, (run, random) -> {
            for (int i = 0; i < 60; i++) {
                run.server().call("SCRIPT", "FLUSH");
                run.awaitAcknowledged(5);
            }
            assertThat(errorCount(run.server(), "NOSCRIPT")).isGreaterThanOrEqualTo(60);
        });
    }

    @Test
    @DisplayName("faults that lose no data occur in random combination")
    void combinedFaults() throws Exception {
        runScenario(Settings.DEFAULT, FaultImpact.NO_LOSS.allowing(UnknownReason.ABSENCE), (run, random) -> {
            for (int i = 0; i < 30; i++) {
                FaultProxy proxy = randomNode(run, random).proxy();
                switch (random.nextInt(7)) {
                    case 0 -> proxy.cut();
                    case 1 -> proxy.loseRequests(1 + random.nextInt(3));
                    case 2 -> proxy.loseRepliesTo("EVALSHA", 1 + random.nextInt(3));
                    case 3 -> run.server().call("CLIENT", "KILL", "TYPE", random.nextBoolean() ? "PUBSUB" : "NORMAL");
                    case 4 -> run.server().call("SCRIPT", "FLUSH");
                    case 5 -> proxy.delay(Duration.ofMillis(random.nextInt(20)));
                    default -> {
                        run.server().kill();
                        run.server().start();
                    }
                }
                if (random.nextBoolean()) {
                    run.awaitAcknowledged(10);
                }
            }
            run.nodes().forEach(node -> node.proxy().delay(Duration.ZERO));
            assertThat(faults(run)).isPositive();
        });
    }

    // --- data -------------------------------------------------------------------------------------------------------

    @FullBuildTest
    @Test
    @DisplayName("the log is trimmed past a blocked listener and a disconnected node")
    void trimmed() throws Exception {
        Settings settings = Settings.DEFAULT.trimming(Retention.changes(256), 256);
        runScenario(
                settings,
                FaultImpact.NO_LOSS.withLogLoss().allowing(UnknownReason.ABSENCE, UnknownReason.FORGOTTEN),
                (run, random) -> {
                    CountDownLatch gate = new CountDownLatch(1);
                    StateRecorder blocked =
                            run.nodes().get(0).listen(FaultRun.LEDGER, "blocked", () -> awaitOpen(gate));
                    Node disconnected = run.nodes().get(1);
                    disconnected.proxy().hold();
                    long lastReceived = disconnected
                            .handle(FaultRun.LEDGER)
                            .versioned()
                            .version()
                            .revision();
                    eventually().until(() -> oldestRevision(run.server(), FaultRun.LEDGER) > lastReceived + 1);
                    disconnected.proxy().release();
                    gate.countDown();
                    run.awaitEachNode(30);
                    eventually().until(() -> blocked.resets() > 0);
                    if (isRedisTheOnlyFeed()) {
                        eventually()
                                .until(() -> disconnected
                                                .recorders(FaultRun.LEDGER)
                                                .get(0)
                                                .resets()
                                        > 0);
                    }
                });
    }

    @Test
    @DisplayName("all data is flushed")
    void flushed() throws Exception {
        runScenario(Settings.DEFAULT, FaultImpact.NO_LOSS.withStateLoss(), (run, random) -> {
            for (int i = 0; i < 5; i++) {
                run.server().call("FLUSHALL");
                run.awaitEachNode(20);
            }
            awaitResets(run);
        });
    }

    @FullBuildTest
    @Test
    @DisplayName("all data is flushed after the last write")
    void flushedWhileIdle() throws Exception {
        runScenario(Settings.DEFAULT, FaultImpact.NO_LOSS.withStateLoss(), (run, random) -> {
            run.stop();
            run.server().call("FLUSHALL");
            awaitResets(run);
        });
    }

    @FullBuildTest
    @Test
    @DisplayName("states are deleted and their logs kept")
    void lostStates() throws Exception {
        runScenario(Settings.DEFAULT, FaultImpact.NO_LOSS.withStateLoss(), (run, random) -> {
            for (int i = 0; i < 5; i++) {
                for (String topic : FaultRun.topics()) {
                    assertThat(run.server().call("DEL", "kv:{" + topic + "}")).isEqualTo(1L);
                    run.awaitAcknowledged(10);
                }
                assertThat(run.server().call("DEL", "kv:{" + FaultRun.SUMS + "}"))
                        .isEqualTo(1L);
                run.awaitEachNode(20);
            }
            awaitResets(run);
        });
    }

    @FullBuildTest
    @Test
    @DisplayName("the request memory is deleted while replies are lost")
    void lostRequestMemory() throws Exception {
        runScenario(
                Settings.DEFAULT,
                FaultImpact.NO_LOSS.allowing(UnknownReason.ABSENCE, UnknownReason.FORGOTTEN),
                (run, random) -> {
                    for (int i = 1; i <= 40; i++) {
                        FaultProxy proxy = randomNode(run, random).proxy();
                        int faults = faults(run);
                        proxy.loseRepliesTo("EVALSHA", 1);
                        await().atMost(FaultRun.TIMEOUT)
                                .pollInterval(Duration.ofMillis(1))
                                .until(() -> faults(run) > faults);
                        run.server().call("EVAL", DELETE_REQUEST_MEMORY, "0");
                        run.awaitAcknowledged(10);
                    }
                });
    }

    @FullBuildTest
    @Test
    @DisplayName("logs are deleted and their states kept")
    void lostLogs() throws Exception {
        runScenario(Settings.DEFAULT, FaultImpact.NO_LOSS.withLogLoss(), (run, random) -> {
            for (int i = 0; i < 10; i++) {
                for (String topic : FaultRun.topics()) {
                    assertThat(run.server().call("DEL", "stream:{" + topic + "}"))
                            .isEqualTo(1L);
                    run.awaitAcknowledged(10);
                }
                assertThat(run.server().call("DEL", "stream:{" + FaultRun.SUMS + "}"))
                        .isEqualTo(1L);
                run.awaitEachNode(20);
            }
        });
    }
}
