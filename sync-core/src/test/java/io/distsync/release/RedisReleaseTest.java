package io.distsync.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distsync.backend.faults.Servers.Mode;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Runs the release compatibility suite in Redis mode. */
class RedisReleaseTest extends ReleaseConformance {

    /** The time that both nodes need to detect the server's new replication id and agree on it. */
    private static final Duration AGREEMENT = Duration.ofSeconds(4);

    RedisReleaseTest() {
        super(Mode.REDIS);
    }

    /**
     * Redis changes its replication id when its first replica connects. Release 0.1.0 mistakes that for a restart and
     * opens an epoch.
     */
    @Test
    @Order(Integer.MAX_VALUE - 1) // runs late because it affects all topics
    void firstReplicaOpensOneEpochAtMost() {
        RedisServer redis = servers.redis();
        current.increment("replicated", 1);
        String id = replicationId(redis);
        Set<Long> epochs = new HashSet<>();
        try (RedisServer replica = RedisServer.start(Durability.NONE)) {
            replica.call("REPLICAOF", "127.0.0.1", String.valueOf(redis.port()));
            eventually().until(() -> !replicationId(redis).equals(id));

            await().during(AGREEMENT)
                    .atMost(AGREEMENT.multipliedBy(5))
                    .pollInterval(Duration.ofMillis(20))
                    .untilAsserted(() -> {
                        for (Node node : List.of(published, current)) {
                            node.increment("replicated", 1);
                            epochs.add(node.head("replicated").epoch());
                        }
                        assertThat(epochs).hasSizeLessThanOrEqualTo(2);
                    });
        }
    }

    private static String replicationId(RedisServer redis) {
        return String.valueOf(redis.call("INFO", "replication"))
                .lines()
                .filter(line -> line.startsWith("master_replid:"))
                .findFirst()
                .orElseThrow();
    }
}
