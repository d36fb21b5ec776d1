package io.distsync.backend.redis;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.BackendFixture;
import io.distsync.backend.Capability;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.redis.RedisServer;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScanIterator;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.codec.ByteArrayCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * A fixture on a real server, with one fault proxy for each client. The scripts read the time from a key, so tests can
 * skip long leases and reach exact deadlines.
 */
public class RedisFixture implements BackendFixture {

    /** The key that holds the time of the scripts, in ms. */
    static final String NOW = "test:now";

    private static final String REFUSE = "test:refuse";
    private static final Duration HEARTBEAT = Duration.ofSeconds(1);
    private static final Duration SWEEP = Duration.ofMillis(50);
    private static final Duration SECOND_LOOK = Duration.ofSeconds(15); // exceeds the longest reconnect time

    /** A sweep of 100,000 entries can take a minute on a busy machine. */
    private static final Duration LONGEST_SWEEP = Duration.ofMinutes(3);

    private final RedisServer server;
    private final RedisClient driver;
    private final boolean generalOnly;
    private final Function<RedisSyncBackend.Builder, SyncBackend> backendFactory;
    private final IdentityHashMap<SyncBackend, FaultProxy> proxies = new IdentityHashMap<>();

    /** @param driver a shared client, because shutting a client down takes two seconds */
    RedisFixture(RedisServer server, RedisClient driver) {
        this(server, driver, false, RedisSyncBackend.Builder::build);
    }

    /** @param generalOnly whether the fast scripts always fall back to the general scripts */
    RedisFixture(RedisServer server, RedisClient driver, boolean generalOnly) {
        this(server, driver, generalOnly, RedisSyncBackend.Builder::build);
    }

    /** @param backendFactory creates each backend from its Redis builder */
    public RedisFixture(
            RedisServer server, RedisClient driver, Function<RedisSyncBackend.Builder, SyncBackend> backendFactory) {
        this(server, driver, false, backendFactory);
    }

    private RedisFixture(
            RedisServer server,
            RedisClient driver,
            boolean generalOnly,
            Function<RedisSyncBackend.Builder, SyncBackend> backendFactory) {
        this.server = server;
        this.driver = driver;
        this.generalOnly = generalOnly;
        this.backendFactory = backendFactory;
        server.call("SET", NOW, String.valueOf(System.currentTimeMillis()));
    }

    /** Creates a client for a whole suite. */
    public static RedisClient driver() {
        RedisClient client = RedisClient.create();
        client.setOptions(RedisSyncBackend.safe(ClientOptions.create()));
        return client;
    }

    @Override
    public SyncBackend open() {
        FaultProxy proxy = FaultProxy.to(server.port());
        SyncBackend backend =
                backendFactory.apply(RedisSyncBackend.builder(driver, RedisURI.create("127.0.0.1", proxy.port()))
                        .heartbeat(HEARTBEAT)
                        .sweep(SWEEP)
                        .rewriteScripts(script ->
                                withoutBursts(onTestClock(generalOnly ? alwaysFallingBack(script) : script))));
        proxies.put(backend, proxy);
        return backend;
    }

    /** While the test clock stands still, all commits would count as one burst, and a followed log would never be trimmed. */
    private static String withoutBursts(String script) {
        return script.replace("< AWAITED_MILLIS", "< 0");
    }

    /** Makes {@code due.lua} list no topics. A long interval is not enough, because the first sweep starts at random. */
    static String withoutSweeps(String script) {
        return script.contains("'ZRANGEBYSCORE', KEYS[i]") ? "return {-1}" : script;
    }

    /** Makes a fast script always fall back to the general script. */
    static String alwaysFallingBack(String script) {
        if (script.contains("mayHavePlaces")) { // each member of a group has its own reply
            return script.replace("local reply = commit()", "local reply = {'G'}");
        }
        return script.contains("{'G'}")
                ? "return {'G'}"
                : script.replace("local renewed = 0", "local renewed, stored = 0, {}");
    }

    /** Makes a script use the test clock, and reply BUSY once after {@link #refuseNext}. */
    static String onTestClock(String script) {
        return "for _, key in ipairs(KEYS) do\n" // excludes background polls, which lack this key
                + "  if string.find(key, 'old:{', 1, true) and redis.call('DEL', '" + REFUSE + "') == 1 then\n"
                + "    return redis.error_reply('BUSY Redis is busy running a script')\n"
                + "  end\n"
                + "end\n"
                + script.replace(
                        "redis.call('TIME')",
                        "{math.floor(redis.call('GET', '" + NOW + "') / 1000), redis.call('GET', '" + NOW
                                + "') % 1000 * 1000}");
    }

    @Override
    public Map<Capability, String> lacking() {
        Map<Capability, String> lacking = new EnumMap<>(Capability.class);
        lacking.put(
                Capability.WALL_CLOCK,
                "Redis measures leases with the wall clock of its machine, so a clock jump affects them");
        return lacking;
    }

    @Override
    public Duration sweep() {
        return SWEEP;
    }

    @Override
    public Duration secondLook() {
        return SECOND_LOOK;
    }

    @Override
    public long forgottenAfter(long retained) {
        return 2 * retained + 512;
    }

    @Override
    public void advance(Duration time) {
        String now = String.valueOf(server.call("INCRBY", NOW, String.valueOf(time.toMillis())));
        eventually()
                .atMost(LONGEST_SWEEP)
                .untilAsserted(() -> assertThat(server.call("ZCOUNT", "due", "-inf", now))
                        .as("due topics")
                        .isEqualTo(0L));
        eventually()
                .pollDelay(Duration.ZERO)
                .until(() -> Objects.equals(server.call("ZCOUNT", "keys:{#surplus}", "0", now), 0L));
    }

    @Override
    public void cut(SyncBackend client) {
        proxy(client).refuse(true);
        proxy(client).cut();
    }

    @Override
    public void silence(SyncBackend client) {
        proxy(client).hold();
    }

    @Override
    public void heal(SyncBackend client) {
        proxy(client).refuse(false);
        proxy(client).release();
        awaitReconnect(client);
    }

    /** Waits until the client has reconnected, so that the reconnect does not affect the test. */
    private static void awaitReconnect(SyncBackend client) {
        eventually().ignoreExceptions().until(() -> {
            return client.read("probe", Selection.none()).toCompletableFuture().get() != null;
        });
    }

    @Override
    public void loseNextReply(SyncBackend client) {
        awaitSweeps();
        proxy(client).loseRepliesTo("old:{", 1); // matches commits and sweeps, but not head checks or polls
    }

    @Override
    public void refuseNext(SyncBackend client) {
        awaitSweeps();
        server.call("SET", REFUSE, "1");
    }

    /** A sweep would take a fault from the next commit. Leases of earlier tests end when a new fixture sets the clock. */
    private void awaitSweeps() {
        advance(Duration.ZERO);
    }

    @Override
    public void restart() {
        server.kill();
        server.start();
        proxies.keySet().forEach(RedisFixture::awaitReconnect);
    }

    @Override
    public Runnable remember() {
        Map<byte[], byte[]> dumps = new TreeMap<>(Arrays::compare); // a scan can return a key twice
        try (StatefulRedisConnection<byte[], byte[]> connection = connect()) {
            for (byte[] key : ScanIterator.scan(connection.sync()).stream().toList()) {
                byte[] dump = connection.sync().dump(key);
                if (dump != null) { // a key such as the outbox may have disappeared
                    dumps.put(key, dump);
                }
            }
        }
        return () -> {
            try (StatefulRedisConnection<byte[], byte[]> connection = connect()) {
                connection.sync().multi();
                var unused = connection.sync().flushall();
                dumps.forEach((key, dump) -> connection.sync().restore(key, 0, dump));
                connection.sync().exec();
            }
        };
    }

    private StatefulRedisConnection<byte[], byte[]> connect() {
        return driver.connect(ByteArrayCodec.INSTANCE, RedisURI.create("127.0.0.1", server.port()));
    }

    @Override
    public void loseState(String topic) {
        server.call("DEL", "kv:{" + topic + "}");
    }

    @Override
    public void loseLog(String topic) {
        server.call("DEL", "stream:{" + topic + "}");
    }

    @Override
    public void loseTopic(String topic) {
        String now = String.valueOf(server.call("GET", NOW));
        server.call("EVAL", "redis.call('FLUSHALL') return redis.call('SET', KEYS[1], ARGV[1] + 1)", "1", NOW, now);
    }

    @Override
    public void flushCaches() {
        server.call("SCRIPT", "FLUSH");
    }

    @Override
    public void plantForeignData(String topic) {
        server.call("SET", "kv:{" + topic + "}", "foreign data");
    }

    @Override
    public void plantUnknownLayout(String topic) {
        server.call("HSET", "kv:{" + topic + "}", "head", "1-1-0000000000000001", "info", "99 whatever");
    }

    private FaultProxy proxy(SyncBackend client) {
        return Objects.requireNonNull(proxies.get(client));
    }

    @Override
    public void close() {
        List<FaultProxy> all = new ArrayList<>(proxies.values());
        all.forEach(FaultProxy::close);
    }
}
