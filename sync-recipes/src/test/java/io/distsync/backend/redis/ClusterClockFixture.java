package io.distsync.backend.redis;

import io.distsync.ServiceFixture;
import io.distsync.backend.SyncBackend;
import io.distsync.testsupport.redis.RedisCluster;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** A service fixture on a cluster of three primaries, whose scripts add an offset to the real time. */
final class ClusterClockFixture implements ServiceFixture {

    /** A script can read only the keys of its own server, so each primary has one key with the offset in ms. */
    private static final List<String> OFFSETS = List.of("test:offset:{a}", "test:offset:{b}", "test:offset:{c}");

    private static final String CLOCK = """
            local function testTime()
              local time = redis.call('TIME')
              local millis = time[1] * 1000 + math.floor(time[2] / 1000)
              for _, key in ipairs({'%s'}) do
                millis = millis + (tonumber(redis.pcall('GET', key)) or 0)
              end
              return {math.floor(millis / 1000), millis %% 1000 * 1000}
            end
            """.formatted(String.join("', '", OFFSETS));

    private final RedisClusterClient driver;
    private final ServiceFixture store;

    ClusterClockFixture(RedisCluster cluster, RedisClusterClient driver) {
        this.driver = driver;
        this.store = ServiceFixture.of(new RedisClusterFixture(
                cluster,
                driver,
                builder -> builder.rewriteScripts(script -> CLOCK + script.replace("redis.call('TIME')", "testTime()"))
                        .build()));
    }

    @Override
    public SyncBackend connect() {
        return store.connect();
    }

    @Override
    public Map<Capability, String> missing() {
        Map<Capability, String> missing = new EnumMap<>(store.missing());
        missing.remove(Capability.STORE_TIME);
        return missing;
    }

    /** Leases are overdue on return, and the next sweep removes them. */
    @Override
    public void advance(Duration time) {
        try (StatefulRedisClusterConnection<String, String> connection = driver.connect()) {
            OFFSETS.forEach(key -> connection.sync().incrby(key, time.toMillis()));
        }
    }

    @Override
    public void close() {
        store.close();
    }
}
