package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.backend.faults.Call.UnknownReason;
import io.distsync.backend.faults.FaultRun.Settings;
import io.distsync.backend.redis.HeldDriver;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.redis.RedisSentinels;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Adds the faults that are specific to Redis: failovers, lost data and errors of the server.
 *
 * <p>The class exceeds 400 lines because it is a flat list of independent scenarios that two modes inherit whole.
 */
abstract class RedisFaultScenarios extends StoreFaultScenarios {

    /** A Lua script that deletes the request memory of all topics. */
    private static final String DELETE_REQUEST_MEMORY =
            "for _, key in ipairs(redis.call('KEYS', 'req:*')) do redis.call('DEL', key) end "
                    + "for _, key in ipairs(redis.call('KEYS', 'old:*')) do redis.call('DEL', key) end";

    private static HeldDriver driver;

    @BeforeAll
    static void startDriver() {
        driver = new HeldDriver();
        driver.lag();
    }

    @AfterAll
    static void stopDriver() {
        driver.close();
    }

    @Override
    Store startStore() {
        return Servers.of(RedisServer.start(Durability.ALWAYS, "repl-diskless-sync-delay 0"));
    }

    @Override
    NodeBackend connect(FaultProxy proxy, Settings settings) {
        return connect(RedisURI.create("127.0.0.1", proxy.port()), settings);
    }

    private NodeBackend connect(RedisURI uri, Settings settings) {
        return backend(new RedisNodeBackend(driver.client(), uri, settings.replicas()));
    }

    /** Describes the backend of a node. */
    NodeBackend backend(RedisNodeBackend store) {
        return store;
    }

    record RedisNodeBackend(RedisClient client, RedisURI uri, int replicas) implements NodeBackend {

        RedisSyncBackend.Builder builder() {
            return RedisSyncBackend.builder(client, uri)
                    .heartbeat(Duration.ofMillis(250))
                    .connectTimeout(Duration.ofSeconds(1))
                    .waitForReplicas(replicas, Duration.ofMillis(200));
        }

        @Override
        public SyncBackend open() {
            return builder().build();
        }
    }

    /** Returns whether a node that is cut off from Redis receives no changes at all. */
    boolean isRedisTheOnlyFeed() {
        return true;
    }

    @Override
    String commitRequestText() {
        return "EVALSHA";
    }

    @Override
    void awaitGroup(FaultRun run) {
        if (run.settings().replicas() > 0) {
            return; // Commits that wait for a replica form no group.
        }
        long sent = driver.groups();
        eventually("a node sends a group").until(() -> driver.groups() > sent);
    }

    @FullBuildTest
    @Test
    @DisplayName("replies to groups are lost")
    void lostRepliesToGroups() throws Exception {
        runScenario(Settings.DEFAULT, FaultImpact.NO_LOSS.allowing(UnknownReason.ABSENCE), (run, random) -> {
            String pair = HeldDriver.pair(isRedisTheOnlyFeed() ? 5 : 6); // Kafka mode adds the key of its outbox.
            run.nodes().forEach(node -> node.proxy().loseRepliesTo(pair, 6));
            awaitFaults(run, 6);
        });
    }

    // --- the server -------------------------------------------------------------------------------------------------

    @FullBuildTest
    @Test
    @DisplayName("the server is killed and loses all data")
    void killedServerWithoutPersistence() throws Exception {
        FaultImpact impact =
                FaultImpact.NO_LOSS.withStateLoss().allowing(UnknownReason.ABSENCE, UnknownReason.FORGOTTEN);
        runScenario(() -> Servers.of(RedisServer.start(Durability.NONE)), Settings.DEFAULT, impact, (run, random) -> {
            for (int i = 0; i < 3; i++) {
                redis(run).kill();
                redis(run).start();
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
            RedisServer master = redis(run);
            try (FaultProxy replication = FaultProxy.to(master.port());
                    RedisServer replica = replicaOf(replication.port())) {
                replication.hold();
                run.awaitAcknowledged(700);
                master.kill();
                assertThat(replica.call("REPLICAOF", "NO", "ONE")).isEqualTo("OK");
                run.moveTo(Servers.of(replica));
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
            RedisServer master = redis(run);
            try (FaultProxy replication = FaultProxy.to(master.port());
                    RedisServer replica = replicaOf(replication.port())) {
                replication.hold();
                run.awaitAcknowledged(300);
                run.moveTo(Servers.of(replica)); // affects only new connections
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
        Settings settings = Settings.DEFAULT.replicas(1);
        FaultImpact impact = FaultImpact.NO_LOSS.withUnacknowledgedLoss().allowing(UnknownReason.ABSENCE);
        for (long seed : seeds()) {
            try (RedisServer master = RedisServer.start(Durability.ALWAYS, "repl-diskless-sync-delay 0");
                    FaultProxy replication = FaultProxy.to(master.port());
                    RedisServer replica = replicaOf(replication.port())) {
                runScenario(
                        Servers.of(master),
                        proxy -> connect(proxy, settings),
                        settings,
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
                                run.moveTo(Servers.of(replica));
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
                        Servers.of(sentinels.first()),
                        proxy -> connect(found, Settings.DEFAULT),
                        Settings.DEFAULT,
                        impact,
                        (run, random) -> {
                            sentinels.first().kill();
                            sentinels.awaitMaster(sentinels.second());
                            run.moveTo(Servers.of(sentinels.second()));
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
                killed += (Long) Objects.requireNonNull(redis(run).call("CLIENT", "KILL", "TYPE", type));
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
                long before = errorCount(redis(run), "OOM") + errorCount(redis(run), "ERR");
                redis(run).call("CONFIG", "SET", "maxmemory", "1");
                eventually().until(() -> errorCount(redis(run), "OOM") + errorCount(redis(run), "ERR") >= before + 10);
                redis(run).call("CONFIG", "SET", "maxmemory", "0");
                run.awaitEachNode(20);
            }
        });
    }

    @FullBuildTest
    @Test
    @DisplayName("the server temporarily refuses writes")
    void refusedWrites() throws Exception {
        runScenario(Settings.DEFAULT, FaultImpact.NO_LOSS, (run, random) -> {
            for (int i = 0; i < 3; i++) {
                long before = errorCount(redis(run), "MISCONF") + errorCount(redis(run), "ERR");
                redis(run).breakDisk();
                eventually()
                        .until(() -> errorCount(redis(run), "MISCONF") + errorCount(redis(run), "ERR") >= before + 30);
                redis(run).repairDisk();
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
                redis(run).call("SCRIPT", "FLUSH");
                run.awaitAcknowledged(5);
            }
            assertThat(errorCount(redis(run), "NOSCRIPT")).isGreaterThanOrEqualTo(60);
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
                    case 3 -> redis(run).call("CLIENT", "KILL", "TYPE", random.nextBoolean() ? "PUBSUB" : "NORMAL");
                    case 4 -> redis(run).call("SCRIPT", "FLUSH");
                    case 5 -> proxy.delay(Duration.ofMillis(random.nextInt(20)));
                    default -> {
                        redis(run).kill();
                        redis(run).start();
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
                    eventually().until(() -> oldestRevision(redis(run), FaultRun.LEDGER) > lastReceived + 1);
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
                redis(run).call("FLUSHALL");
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
            redis(run).call("FLUSHALL");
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
                    assertThat(redis(run).call("DEL", "kv:{" + topic + "}")).isEqualTo(1L);
                    run.awaitAcknowledged(10);
                }
                assertThat(redis(run).call("DEL", "kv:{" + FaultRun.SUMS + "}")).isEqualTo(1L);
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
                        eventually().pollInterval(Duration.ofMillis(1)).until(() -> faults(run) > faults);
                        redis(run).call("EVAL", DELETE_REQUEST_MEMORY, "0");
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
                    assertThat(redis(run).call("DEL", "stream:{" + topic + "}")).isEqualTo(1L);
                    run.awaitAcknowledged(10);
                }
                assertThat(redis(run).call("DEL", "stream:{" + FaultRun.SUMS + "}"))
                        .isEqualTo(1L);
                run.awaitEachNode(20);
            }
        });
    }

    // --- access to Redis --------------------------------------------------------------------------------------------

    static RedisServer redis(FaultRun run) {
        return ((Servers) run.store()).redis();
    }

    static RedisServer replicaOf(int port) {
        RedisServer replica =
                RedisServer.start(Durability.ALWAYS, "repl-diskless-sync-delay 0", "replicaof 127.0.0.1 " + port);
        eventually().until(() -> reply(replica, "INFO", "replication").contains("master_link_status:up"));
        return replica;
    }

    /**
     * Returns the replication offset, which also counts confirmation markers. A Redis replica may lag by markers alone:
     * if it has every pending commit and only its confirmations are held back, all workers wait and write nothing else.
     */
    static long replicationOffset(RedisServer server) {
        return number("master_repl_offset:(\\d+)", reply(server, "INFO", "replication"));
    }

    static String reply(RedisServer server, String... command) {
        return String.valueOf(server.call(command));
    }

    /** Returns the number of error replies with the given prefix. */
    static long errorCount(RedisServer server, String reason) {
        return number("errorstat_" + reason + ":count=(\\d+)", reply(server, "INFO", "errorstats"));
    }

    static long commandCount(RedisServer server, String command) {
        return number("cmdstat_" + command + ":calls=(\\d+)", reply(server, "INFO", "commandstats"));
    }

    private static long number(String pattern, String text) {
        Matcher found = Pattern.compile(pattern).matcher(text);
        return found.find() ? Long.parseLong(found.group(1)) : 0;
    }

    /** Returns the revision of the oldest change in the log of a topic. */
    static long oldestRevision(RedisServer server, String topic) {
        List<?> first = (List<?>)
                Objects.requireNonNull(server.call("XRANGE", "stream:{" + topic + "}", "-", "+", "COUNT", "1"));
        String id = String.valueOf(((List<?>) first.get(0)).get(0));
        return Long.parseLong(id.substring(id.indexOf('-') + 1));
    }
}
