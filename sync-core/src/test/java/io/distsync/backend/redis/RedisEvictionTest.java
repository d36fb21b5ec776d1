package io.distsync.backend.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.redis.RedisRelay.Restriction;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the surplus on a server of 40 MB that evicts the keys of another client. The commits must keep the bound without sweeps. */
@ServerTest
@FullBuildTest
class RedisEvictionTest extends RedisTestCase {

    private static final int OTHER_KEYS = 100;

    @Test
    @DisplayName("F63: an import evicts nothing, although scripts cannot call INFO")
    void importEvictsNothing() throws IOException {
        share(server);
        try (RedisRelay relay = new RedisRelay(List.of(server), Set.of(Restriction.NO_INFO_IN_SCRIPTS));
                SyncBackend backend = RedisSyncBackend.builder(driver, RedisURI.create("127.0.0.1", relay.port()))
                        .withoutSweeps()
                        .build()) {
            BulkWriter writer = new BulkWriter(backend, "map");

            writer.write(200, 250, 1_000, 5_000);

            assertThat(otherKeys(server)).isEqualTo(OTHER_KEYS);
            assertThat(writer.logged()).as("changes with the surplus").isGreaterThan(1_500);
        }
    }

    @ParameterizedTest(name = "INFO in scripts: {0}")
    @ValueSource(booleans = {true, false})
    @DisplayName("F63: imports into many slots evict nothing")
    void importsIntoManySlotsEvictNothing(boolean hasInfo) {
        try (RedisCluster cluster = RedisCluster.start(1, Durability.NONE)) {
            cluster.assumeShardedChannels();
            RedisServer primary = cluster.masters().get(0);
            share(primary);
            try (RedisClusterClient client = RedisClusterClient.create(primary.uri());
                    SyncBackend backend = RedisSyncBackend.builder(client, RedisURI.create(primary.uri()))
                            .withoutSweeps()
                            .rewriteScripts(script -> hasInfo ? script : script.replace("'INFO'", "'UNKNOWN'"))
                            .build()) {
                for (int i = 0; i < 30; i++) {
                    new BulkWriter(backend, "map" + i).retaining(256, 0).write(20, 128, 600, 128);
                }

                assertThat(otherKeys(primary)).isEqualTo(OTHER_KEYS);
            }
        }
    }

    private static void share(RedisServer shared) {
        shared.call("CONFIG", "SET", "maxmemory", "40mb");
        shared.call("CONFIG", "SET", "maxmemory-policy", "volatile-lru");
        for (int i = 0; i < OTHER_KEYS; i++) {
            shared.call("SET", "other" + i, "x".repeat(100_000), "EX", "3600");
        }
    }

    private static long otherKeys(RedisServer shared) {
        return IntStream.range(0, OTHER_KEYS)
                .filter(i -> Long.valueOf(1).equals(shared.call("EXISTS", "other" + i)))
                .count();
    }
}
