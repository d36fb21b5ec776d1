package io.distsync.backend.faults;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.kafka.KafkaSyncBackend;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.kafka.KafkaBroker;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The servers that the {@link Processes} of a test share: Redis and, in Kafka mode, a broker. */
public final class Servers implements Store {

    /** The interval at which a node sweeps expired leases. */
    static final Duration SWEEP = Duration.ofMillis(100);

    /** The servers that a node is connected to. */
    public enum Mode implements Store.Kind {
        REDIS,
        KAFKA;

        @Override
        public Servers start(Durability durability) {
            return Servers.start(this, durability);
        }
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

    /** Returns the store that consists of a running Redis. */
    static Servers of(RedisServer redis) {
        return new Servers(null, redis);
    }

    public RedisServer redis() {
        return redis;
    }

    @Override
    public int port() {
        return redis.port();
    }

    @Override
    public void kill() {
        redis.kill();
    }

    @Override
    public void start() {
        redis.start();
    }

    @Override
    public void pause() {
        redis.pause();
    }

    @Override
    public void resume() {
        redis.resume();
    }

    /** Omits this query's connection, sentinels and Redis replicas. */
    @Override
    public List<String> clients() {
        return String.valueOf(redis.call("CLIENT", "LIST"))
                .lines()
                .filter(line ->
                        !line.contains("cmd=client") && !line.contains("name=sentinel") && !line.contains("flags=S"))
                .toList();
    }

    @Override
    public List<String> arguments(String... before) {
        List<String> all = new ArrayList<>(List.of(before));
        all.add(String.valueOf(redis.port()));
        if (kafka != null) {
            all.add(kafka.bootstrapServers());
        }
        return all;
    }

    @Override
    public SyncBackend openDirect() {
        return connect(arguments().subList(0, 1));
    }

    /**
     * Opens a backend.
     *
     * @param arguments the Redis port and, in Kafka mode, the bootstrap servers
     */
    static SyncBackend connect(List<String> arguments) {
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
