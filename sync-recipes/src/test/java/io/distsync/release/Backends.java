package io.distsync.release;

import io.distsync.backend.Change;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.faults.Store;
import io.distsync.backend.kafka.KafkaSyncBackend;
import io.distsync.backend.redis.Broadcaster;
import io.distsync.backend.redis.HeldDriver;
import io.distsync.backend.redis.RedisSyncBackend;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Opens the backend of a node from the Redis port and, in Kafka mode, the bootstrap servers. Keys and topics have a
 * prefix in Kafka mode and none in Redis mode. The stores of other modules name a {@link Store.Connector}.
 */
final class Backends {

    /** A topic with a dedicated Kafka topic. */
    static final String DECLARED = "declared";

    /** The Kafka topic that all undeclared topics share. */
    static final String SHARED = "shop_x3A_stream_shared";

    private Backends() {}

    static SyncBackend open(List<String> servers) {
        return usesRedis(servers) ? open(servers, redis(servers)) : Store.open(servers);
    }

    static boolean usesRedis(List<String> servers) {
        return !servers.get(servers.size() - 1).startsWith(Store.CONNECTOR);
    }

    /** Opens a backend in Redis or Kafka mode on the client of a driver. */
    static SyncBackend open(List<String> servers, HeldDriver driver) {
        return open(
                servers, RedisSyncBackend.builder(driver.client(), uri(servers)).withoutSweeps());
    }

    private static SyncBackend open(List<String> servers, RedisSyncBackend.Builder redis) {
        return servers.size() == 1
                ? redis.build()
                : KafkaSyncBackend.builder(redis.prefix("shop:"), Map.of("bootstrap.servers", servers.get(1)))
                        .topics(Set.of(DECLARED))
                        .build();
    }

    /** Opens a Kafka-mode backend that leaves its commits in the outbox. */
    static SyncBackend openWithoutBroker(List<String> servers) {
        return redis(servers).prefix("shop:").broadcaster(new NoBroker()).build();
    }

    private static RedisSyncBackend.Builder redis(List<String> servers) {
        return RedisSyncBackend.builder(uri(servers)).sweep(Duration.ofMillis(100));
    }

    private static RedisURI uri(List<String> servers) {
        return RedisURI.create("127.0.0.1", Integer.parseInt(servers.get(0)));
    }

    private static final class NoBroker implements Broadcaster {

        @Override
        public boolean isAble() {
            return false;
        }

        @Override
        public boolean brings(String topic) {
            return false;
        }

        @Override
        public void broadcast(String topic, List<Change> commit) {}
    }
}
