package io.distsync.backend.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distsync.NothingLeftBehind;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.faults.FaultRun.Settings;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a fault scenario: starts a {@link FaultRun}, injects the faults and checks the guarantees.
 *
 * <p>Each scenario runs once, and a failure reports its seed. {@code -Dsync.test.faults.rounds=<n>} runs each scenario
 * n times, each time with a new server and seed. {@code -Dsync.test.faults.seed=<seed>} sets the first seed. A seed
 * determines the calls of the workers and the connections that fail, but not the interleaving of threads and processes.
 */
abstract class FaultTestBase {

    private static final Logger log = LoggerFactory.getLogger(FaultTestBase.class);

    private static final int ROUNDS = Integer.getInteger("sync.test.faults.rounds", 1);
    static final Duration OUTAGE = Duration.ofSeconds(3);
    static final Duration SHORTER_THAN_THE_OUTAGE = Duration.ofSeconds(2);

    private static RedisClient driver;

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    @BeforeAll
    static void startDriver() {
        driver = RedisClient.create();
        driver.setOptions(RedisSyncBackend.safe(ClientOptions.create()));
    }

    @AfterAll
    static void stopDriver() {
        driver.shutdown();
    }

    /** Injects faults while the workers run. */
    interface Fault {
        void inject(FaultRun run, Random random) throws Exception;
    }

    final void runScenario(Settings settings, FaultImpact impact, Fault fault) throws Exception {
        runScenario(Durability.ALWAYS, settings, impact, fault);
    }

    final void runScenario(Durability durability, Settings settings, FaultImpact impact, Fault fault) throws Exception {
        for (long seed : seeds()) {
            try (RedisServer server = RedisServer.start(durability, "repl-diskless-sync-delay 0")) {
                runScenario(server, FaultRun.THROUGH_PROXY, settings, impact, fault, seed);
            }
        }
    }

    final void runScenario(
            RedisServer server, FaultRun.Route route, Settings settings, FaultImpact impact, Fault fault, long seed)
            throws Exception {
        try (FaultRun run = new FaultRun(server, driver, route, this::backend, settings, nothingLeftBehind, seed)) {
            run.start();
            fault.inject(run, new Random(seed));
            finish(run, impact);
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
        }
    }

    /** Builds the backend of a node. */
    SyncBackend backend(RedisSyncBackend.Builder store) {
        return store.build();
    }

    /** Returns whether a node that is cut off from Redis receives no changes at all. */
    boolean isRedisTheOnlyFeed() {
        return true;
    }

    /** Checks backend-specific guarantees after the workers have stopped. */
    void checkBackendGuarantees(FaultRun run, FaultImpact impact) {}

    static List<Long> seeds() {
        long first = Long.getLong("sync.test.faults.seed", new Random().nextLong());
        return LongStream.range(first, first + ROUNDS).boxed().toList();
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

    /** Runs more writes after the fault, checks the guarantees and closes the run. Ignores a closed run. */
    final void finish(FaultRun run, FaultImpact impact) {
        if (run.isClosed()) {
            return;
        }
        if (run.isRunning()) {
            run.awaitEachNode(30);
        }
        log.info("{}", GuaranteeChecker.check(run, impact));
        checkBackendGuarantees(run, impact);
        run.close();
        eventually().untilAsserted(() -> assertThat(run.clients()).isEmpty());
    }

    static Node randomNode(FaultRun run, Random random) {
        return run.nodes().get(random.nextInt(run.nodes().size()));
    }

    static int faults(FaultRun run) {
        return run.nodes().stream().mapToInt(node -> node.proxy().faults()).sum();
    }

    static void awaitFaults(FaultRun run, int wanted) {
        eventually().until(() -> faults(run) >= wanted);
    }

    /** Waits until a listener on every node has been reset. */
    static void awaitResets(FaultRun run) {
        eventually().until(() -> run.nodes().stream().allMatch(node -> node.resets() > 0));
    }

    static ConditionFactory eventually() {
        return await().atMost(FaultRun.TIMEOUT).pollInterval(Duration.ofMillis(5));
    }

    static CompletableFuture<Void> after(Duration delay) {
        return CompletableFuture.runAsync(
                () -> {}, CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS));
    }

    static void awaitOpen(CountDownLatch gate) {
        try {
            assertThat(gate.await(FaultRun.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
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
