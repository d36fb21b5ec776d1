package io.distsync.backend.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.Turns;
import io.distsync.testsupport.net.CountingProxy;
import io.distsync.testsupport.net.Protocol;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Counts the calls of a fleet that updates one state. No place expires, however slow the machine is. */
@ServerTest
class RedisContentionTest extends RedisTestCase {

    private static final int UPDATES_PER_NODE = 10;
    private static final Topic<Long> STATE = Topic.of("state", Long.class).withInitial(() -> 0L);

    private final AtomicInteger functionRuns = new AtomicInteger();

    @Test
    void twentyNodesNeedAtMostThreeCallsPerUpdate() {
        assertCalls(20);
    }

    @FullBuildTest
    @Test
    void aHundredNodesNeedAtMostThreeCallsPerUpdate() {
        assertCalls(100);
    }

    private void assertCalls(int size) {
        long updates = (long) size * UPDATES_PER_NODE;
        server.call("SET", RedisFixture.NOW, "1700000000000");
        List<SyncBackend> backends = new ArrayList<>();
        List<SyncService> nodes = new ArrayList<>();
        try (CountingProxy proxy = CountingProxy.to(server.port(), Protocol.REDIS)) {
            try {
                for (int i = 0; i < size; i++) {
                    backends.add(RedisSyncBackend.builder(driver, RedisURI.create("127.0.0.1", proxy.port()))
                            .heartbeat(Duration.ofMinutes(1))
                            .withoutSweeps()
                            .rewriteScripts(RedisFixture::onTestClock)
                            .build());
                    nodes.add(SyncService.builder(backends.get(i))
                            .timeout(Duration.ofMinutes(1))
                            .build());
                    nodes.get(i).send(STATE, 0L);
                }
                proxy.delay(Duration.ofMillis(1));
                proxy.reset();
                long start = System.nanoTime();

                nodes.stream()
                        .map(node ->
                                CompletableFuture.runAsync(() -> increment(node), task -> new Thread(task).start()))
                        .toList()
                        .forEach(CompletableFuture::join);

                // A waiting node repeats its request periodically, which only a slow machine makes necessary here.
                long renewals = size * ((System.nanoTime() - start) / Turns.MAX_WAIT.toNanos());
                assertThat(proxy.traffic().calls()).isLessThanOrEqualTo(3 * updates + renewals);
                assertThat(functionRuns.longValue()).isLessThanOrEqualTo(2 * updates);
                assertThat(proxy.traffic().calls("SUBSCRIBE")).isLessThanOrEqualTo(size);
                assertThat(nodes.get(0).fetchLatest(STATE).orElseThrow().value())
                        .isEqualTo(updates);
            } finally {
                nodes.forEach(SyncService::close);
                backends.forEach(SyncBackend::close);
            }
        }
    }

    private void increment(SyncService node) {
        for (int i = 0; i < UPDATES_PER_NODE; i++) {
            node.optimisticUpdate(STATE, value -> {
                functionRuns.incrementAndGet();
                return value + 1;
            });
        }
    }
}
