package io.distsync.backend.redis;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.MapTrafficCases;
import io.distsync.testsupport.net.CountingProxy;
import io.distsync.testsupport.net.Protocol;
import io.distsync.testsupport.net.Traffic;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.testsupport.wait.Waits;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

@ServerTest
class RedisMapTrafficTest extends MapTrafficCases {

    @AutoClose
    private final RedisServer server = RedisServer.start(RedisServer.Durability.NONE);

    @AutoClose
    private final CountingProxy link = CountingProxy.to(server.port(), Protocol.REDIS);

    @AutoClose("shutdown")
    private final RedisClient driver = RedisFixture.driver();

    private final RedisSyncBackend backend = RedisSyncBackend.builder(driver, RedisURI.create("127.0.0.1", link.port()))
            .withoutSweeps()
            .heartbeat(Duration.ofMinutes(1))
            .build();

    private final SyncService node =
            SyncService.builder(backend).timeout(Waits.BOUND).build();

    @AfterEach
    void close() {
        node.close();
        backend.close();
    }

    @Override
    protected SyncService node() {
        return node;
    }

    @Override
    protected CountingProxy link() {
        return link;
    }

    @Override
    protected long requests(Traffic traffic) {
        return traffic.calls("EVALSHA");
    }

    @Test
    void replicaFetchesOneLargeValueAtATime() {
        SyncMap<String> map = node.map(Topic.of("large", String.class));
        IntStream.range(0, 30).forEach(i -> map.put("k" + i, "x".repeat(900_000)));
        server.call("CONFIG", "SET", "slowlog-log-slower-than", "0");
        server.call("CONFIG", "SET", "slowlog-max-len", "10000");

        try (MapReplica<String> replica = map.replica()) {
            assertThat(replica.size()).isEqualTo(30);
        }

        Stream<?> arguments = ((List<?>) requireNonNull(server.call("SLOWLOG", "GET", "10000")))
                .stream()
                        .map(command -> (List<?>) ((List<?>) command).get(3))
                        .filter(command -> !"HSTRLEN".equals(command.get(0)))
                        .flatMap(List::stream);
        assertThat(arguments
                        .filter(argument -> String.valueOf(argument).matches("pk\\d+"))
                        .count())
                .isBetween(30L, 32L);
    }
}
