package io.distsync.backend.redis;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.SlotHash;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Repeats on a real cluster what {@code HealthyLoadTest} checks in virtual time. */
@ServerTest
@FullBuildTest
class RedisWindowTest {

    private static final int CALLS_PER_SECOND = 60;
    private static final List<Topic<String>> STATES = IntStream.range(0, 200)
            .mapToObj(i -> Topic.of("state" + i, String.class))
            .toList();

    @Test
    @DisplayName("S42: a hung primary fails no read and no lock of the other primaries")
    void hungPrimarySparesTheOthers() {
        try (RedisCluster cluster = RedisCluster.start(3, Durability.NONE, "cluster-require-full-coverage no")) {
            cluster.assumeShardedChannels();
            RedisServer hung = cluster.masters().get(2);
            RedisURI seed =
                    RedisURI.create("127.0.0.1", cluster.masters().get(0).port());
            try (RedisClusterClient driver = RedisClusterClient.create(seed);
                    SyncBackend backend = RedisSyncBackend.builder(driver, seed).build();
                    SyncService node = SyncService.using(backend);
                    SyncLocks locks = SyncLocks.using(node)) {
                eventually().until(() -> backend.info().unreachableSince() == null);
                STATES.forEach(state -> node.send(state, "x".repeat(10_000)));
                STATES.forEach(node::fetchLatest);
                hung.pause();
                try {
                    assertThat(healthyCalls(
                                    node, locks, topic -> !hung.equals(cluster.initialMaster(SlotHash.getSlot(topic)))))
                            .hasSizeGreaterThan(400)
                            .allSatisfy(call ->
                                    assertThat(call).succeedsWithin(BOUND).isEqualTo(true));
                } finally {
                    hung.resume();
                }
            }
        }
    }

    private static List<CompletableFuture<Boolean>> healthyCalls(
            SyncService node, SyncLocks locks, Predicate<String> isHealthy) {
        List<CompletableFuture<Boolean>> healthy = new ArrayList<>();
        Random random = new Random(1);
        for (int i = 0; i < 12 * CALLS_PER_SECOND; i++) {
            Topic<String> state = STATES.get(random.nextInt(STATES.size()));
            var read = inTurn(i, () -> node.fetchLatestAsync(state));
            if (isHealthy.test(state.name())) {
                healthy.add(read);
            }
            String lock = "order" + i;
            if (i % 20 == 0 && isHealthy.test("lock:" + lock)) {
                healthy.add(inTurn(i, () -> locks.tryLockAsync(lock, Duration.ZERO)));
            }
        }
        return healthy;
    }

    private static <R> CompletableFuture<Boolean> inTurn(int turn, Supplier<CompletableFuture<Optional<R>>> call) {
        var later = CompletableFuture.delayedExecutor(
                turn * 1_000L / CALLS_PER_SECOND, TimeUnit.MILLISECONDS, Runnable::run);
        return CompletableFuture.supplyAsync(() -> call, later)
                .thenCompose(Supplier::get)
                .thenApply(Optional::isPresent);
    }
}
