package io.distsync.backend.faults;

import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.kafka.KafkaSyncBackend;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.codec.Codec;
import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.kafka.KafkaBroker;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The servers that the {@link Processes} of a test share: Redis and, in Kafka mode, a broker. */
public final class Servers implements AutoCloseable {

    /** The interval at which a node sweeps expired leases. */
    static final Duration SWEEP = Duration.ofMillis(100);

    /** The servers that a node is connected to. */
    public enum Mode {
        REDIS,
        KAFKA
    }

    private final @Nullable KafkaBroker kafka;
    private final RedisServer redis;

    private Servers(@Nullable KafkaBroker kafka, RedisServer redis) {
        this.kafka = kafka;
        this.redis = redis;
    }

    public static Servers start(Mode mode, Durability durability) {
        return new Servers(mode == Mode.KAFKA ? EmbeddedKafka.launch() : null, RedisServer.start(durability));
    }

    public RedisServer redis() {
        return redis;
    }

    /** Returns the given arguments followed by those that a process passes to {@link #open(List)}. */
    public List<String> arguments(String... before) {
        List<String> all = new ArrayList<>(List.of(before));
        all.add(String.valueOf(redis.port()));
        if (kafka != null) {
            all.add(kafka.bootstrapServers());
        }
        return all;
    }

    /** Opens a new backend in this process. */
    SyncBackend open() {
        return open(arguments());
    }

    /** Opens a backend that uses only Redis, to inspect the stored entries and logs. */
    SyncBackend openRedis() {
        return open(arguments().subList(0, 1));
    }

    /** Returns the values written to a topic, in log order. */
    List<String> written(Topic<String> topic) {
        try (SyncBackend store = openRedis()) {
            return StoreReader.changes(store, topic.name()).stream()
                    .<String>map(change -> Objects.requireNonNull(change.payload())
                            .value(Codec.json().format(String.class)))
                    .toList();
        }
    }

    /**
     * Opens a backend.
     *
     * @param arguments the Redis port and, in Kafka mode, the bootstrap servers
     */
    static SyncBackend open(List<String> arguments) {
        RedisSyncBackend.Builder redis = RedisSyncBackend.builder(
                        RedisURI.create("127.0.0.1", Integer.parseInt(arguments.get(0))))
                .sweep(SWEEP);
        return arguments.size() == 1
                ? redis.build()
                : KafkaSyncBackend.builder(redis, Map.of("bootstrap.servers", arguments.get(1)))
                        .build();
    }

    @Override
    public void close() {
        redis.close();
        if (kafka != null) {
            kafka.close();
        }
    }
}
