package io.distsync.backend.redis;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.SlotHash;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A slot has no primary, while all known primaries respond. */
@ServerTest
class RedisClusterCoverageTest {

    @Test
    void slotThatLosesItsPrimaryIsOneOutageUntilItHasOne() {
        try (RedisCluster cluster = RedisCluster.start(1, Durability.NONE, "cluster-require-full-coverage no")) {
            cluster.assumeShardedChannels();
            RedisServer primary = cluster.masters().get(0);
            primary.call("CLUSTER", "DELSLOTS", "9"); // Was never assigned, as far as the node knows.
            RedisURI seed = RedisURI.create("127.0.0.1", primary.port());
            try (RedisClusterClient driver = RedisClusterClient.create(seed);
                    SyncBackend backend = RedisSyncBackend.builder(driver, seed).build()) {
                eventually().until(() -> backend.info().unreachableSince() == null);

                primary.call("CLUSTER", "DELSLOTS", "7", "8");
                eventually().until(() -> {
                    var unused = backend.read(topicInSlot(9), Selection.none()); // makes the node read the slot map
                    return "2".equals(backend.info().details().get("slotsWithoutMaster"));
                });
                Instant since = backend.info().unreachableSince();
                assertThat(since).isNotNull();

                primary.call("CLUSTER", "ADDSLOTS", "7");
                eventually().until(() -> "1".equals(backend.info().details().get("slotsWithoutMaster")));
                assertThat(backend.info().unreachableSince()).isEqualTo(since);

                primary.call("CLUSTER", "ADDSLOTS", "8");
                Duration beforeTheRegularRefresh = Duration.ofSeconds(15);
                eventually()
                        .atMost(beforeTheRegularRefresh)
                        .until(() -> backend.info().unreachableSince() == null);
            }
        }
    }

    private static String topicInSlot(int slot) {
        return Stream.iterate(0, i -> i + 1)
                .map(i -> "t" + i)
                .filter(name -> SlotHash.getSlot(name) == slot)
                .findFirst()
                .orElseThrow();
    }
}
