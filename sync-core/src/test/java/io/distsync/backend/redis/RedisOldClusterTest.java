package io.distsync.backend.redis;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.NothingLeftBehind;
import io.distsync.backend.Commit;
import io.distsync.backend.Mutation;
import io.distsync.backend.RequestId;
import io.distsync.backend.SyncBackend;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.Machine;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a cluster older than 7.0. It runs only with {@code -Dsync.test.redis=<path of Redis 6.2>}. */
@ServerTest
@FullBuildTest
class RedisOldClusterTest {

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    @Test
    void clusterWithoutShardedChannelsIsRejectedBeforeAnyWrite() {
        try (RedisCluster cluster = RedisCluster.start(3, Durability.NONE)) {
            Machine.assume(!cluster.hasShardedChannels(), "no Redis before 7.0 is selected");
            RedisURI seed =
                    RedisURI.create("127.0.0.1", cluster.masters().get(0).port());
            RedisClusterClient driver = RedisClusterClient.create(seed);
            try (SyncBackend backend = RedisSyncBackend.builder(driver, seed).build()) {
                Commit commit =
                        Commit.of("t", new RequestId(7, 1), Version.ABSENT, List.of(), List.of(Mutation.add("n", 1)));

                eventually()
                        .untilAsserted(() -> assertThatThrownBy(() -> backend.commit(commit)
                                        .toCompletableFuture()
                                        .get())
                                .hasCauseInstanceOf(RejectedException.class)
                                .hasMessageContaining("7.0 or newer"));
                assertThat(backend.info().unreachableSince()).isNotNull();
            } finally {
                driver.shutdown();
            }
            assertThat(cluster.masters())
                    .allSatisfy(master -> assertThat(master.call("DBSIZE")).isEqualTo(0L));
        }
    }
}
