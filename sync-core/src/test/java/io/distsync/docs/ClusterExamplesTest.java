package io.distsync.docs;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Runs the example in docs/modes/redis.md on a real cluster. */
@ServerTest
@FullBuildTest
class ClusterExamplesTest {

    static class Carts {

        private final List<SyncMap<String>> parts;

        Carts(SyncService service) {
            parts = IntStream.range(0, 64)
                    .mapToObj(part -> service.map(Topic.of("carts:" + part, String.class)))
                    .toList();
        }

        SyncMap<String> mapOf(String user) {
            return parts.get(Math.floorMod(user.hashCode(), parts.size()));
        }
    }

    @Test
    void keysSpreadOverAllPrimaries() {
        try (RedisCluster cluster = RedisCluster.start(3, Durability.NONE)) {
            cluster.assumeShardedChannels();
            RedisURI seed =
                    RedisURI.create("127.0.0.1", cluster.masters().get(0).port());
            try (RedisClusterClient driver = RedisClusterClient.create(seed);
                    SyncBackend backend = RedisSyncBackend.builder(driver, seed).build();
                    SyncService writer =
                            SyncService.builder(backend).timeout(BOUND).build();
                    SyncService reader =
                            SyncService.builder(backend).timeout(BOUND).build()) {
                List<String> users =
                        IntStream.range(0, 900).mapToObj(i -> "user-" + i).toList();
                Carts written = new Carts(writer);

                users.forEach(user -> written.mapOf(user).put(user, "tea"));

                Carts read = new Carts(reader);
                assertThat(users)
                        .allSatisfy(user -> assertThat(read.mapOf(user)
                                        .read(Selection.keys(List.of(user)))
                                        .entries())
                                .hasSize(1));
                assertThat(cluster.masters())
                        .map(ClusterExamplesTest::entries)
                        .allSatisfy(count -> assertThat(count).isBetween(200L, 400L));
            }
        }
    }

    private static long entries(RedisServer primary) {
        List<?> indexes = (List<?>) primary.call("KEYS", "keys:{carts:*");
        return indexes.stream()
                .mapToLong(index -> (Long) primary.call("ZCARD", index.toString()))
                .sum();
    }
}
