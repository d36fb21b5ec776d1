package io.distsync.backend.redis;

import static io.distsync.testsupport.redis.RedisSentinels.MASTER;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.NothingLeftBehind;
import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests sentinels that an operator points to another server after a failover, which restarts their epoch. */
@ServerTest
class RedisSentinelResetTest {

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private RedisServer former;
    private RedisServer other;
    private List<RedisServer> sentinels;
    private SyncBackend running;

    @BeforeEach
    void start() {
        former = closeLater(RedisServer.start(Durability.NONE));
        other = closeLater(RedisServer.start(Durability.NONE));
        sentinels = Stream.generate(() -> closeLater(RedisServer.startSentinel(List.of(
                        "sentinel monitor " + MASTER + " 127.0.0.1 " + former.port() + " 2",
                        "sentinel config-epoch " + MASTER + " 1"))))
                .limit(3)
                .toList();
        running = connect();
        eventually().until(() -> running.info().unreachableSince() == null);
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    @Test
    void runningNodeFollowsAndSharesItsLocksWithNewNodes() {
        Warnings warnings = closeLater(new Warnings());

        monitor(sentinels, other);

        eventually().until(() -> clients(former) == 0 && clients(other) == 2);
        try (LockGrant held = locks(connect()).tryLock("order", Duration.ZERO).orElseThrow()) {
            assertThat(locks(running).tryLock(held.name(), Duration.ZERO)).isEmpty();
        }
        assertThat(warnings.containing("name 127.0.0.1:" + other.port() + " as the primary"))
                .hasSize(1);
    }

    @Test
    @FullBuildTest
    void runningNodeStaysUntilTheNamedServerIsAPrimary() {
        other.call(
                "REPLICAOF",
                "127.0.0.1",
                Integer.toString(closeLater(RedisServer.start(Durability.NONE)).port()));

        monitor(sentinels, other);

        awaitPolls();
        assertThat(clients(former)).isEqualTo(2);
        assertThat(locks(running).tryLock("order", Duration.ZERO)).isPresent();

        other.call("REPLICAOF", "NO", "ONE");
        eventually().until(() -> clients(former) == 0 && clients(other) == 2);
    }

    @Test
    @FullBuildTest
    void runningNodeStaysIfTheNamedServerIsDown() {
        other.kill();

        monitor(sentinels, other);

        awaitPolls();
        assertThat(clients(former)).isEqualTo(2);
        assertThat(running.info().unreachableSince()).isNull();
    }

    @Test
    @FullBuildTest
    void runningNodeIgnoresAMinorityWhileTheOthersAreDown() {
        sentinels.subList(1, 3).forEach(RedisServer::kill);

        monitor(sentinels.subList(0, 1), other);

        awaitPolls();
        assertThat(clients(former)).isEqualTo(2);
        assertThat(running.info().unreachableSince()).isNull();
    }

    private static void monitor(List<RedisServer> sentinels, RedisServer primary) {
        sentinels.forEach(each -> each.call("SENTINEL", "REMOVE", MASTER));
        sentinels.forEach(each -> each.call("SENTINEL", "MONITOR", MASTER, "127.0.0.1", "" + primary.port(), "2"));
        sentinels.forEach(each -> each.call("SENTINEL", "SET", MASTER, "down-after-milliseconds", "3600000"));
    }

    /** Waits for five heartbeats on the former primary, in which the node polls each sentinel several times. */
    private void awaitPolls() {
        long before = pings();
        eventually().until(() -> pings() >= before + 5 || clients(former) == 0);
    }

    private long pings() {
        return Pattern.compile("cmdstat_ping:calls=(\\d+)")
                .matcher(String.valueOf(former.call("INFO", "commandstats")))
                .results()
                .mapToLong(found -> Long.parseLong(found.group(1)))
                .sum();
    }

    private static long clients(RedisServer server) {
        return String.valueOf(server.call("CLIENT", "LIST"))
                .lines()
                .filter(line -> line.contains(" name=node "))
                .count();
    }

    private SyncBackend connect() {
        RedisURI.Builder uri = RedisURI.builder().withSentinelMasterId(MASTER).withClientName("node");
        sentinels.forEach(sentinel -> uri.withSentinel("127.0.0.1", sentinel.port()));
        return closeLater(RedisSyncBackend.builder(uri.build()).build());
    }

    private SyncLocks locks(SyncBackend backend) {
        return closeLater(SyncLocks.using(closeLater(SyncService.using(backend))));
    }

    private <R extends AutoCloseable> R closeLater(R resource) {
        resources.push(resource);
        return resource;
    }
}
