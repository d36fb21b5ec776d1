package io.distsync.benchmarks.event;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.kafka.KafkaSyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.event.EventStore;
import io.distsync.testsupport.kafka.KafkaProcess;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.lettuce.core.RedisURI;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.util.FileSystemUtils;

/** A node and its servers on loopback. In Raft mode, all three members run in this process. */
final class Deployment implements AutoCloseable {

    enum Mode {
        LOCAL,
        REDIS,
        KAFKA,
        RAFT
    }

    private static final List<String> MEMBERS = List.of("a", "b", "c");

    private final Mode mode;
    private final Deque<Runnable> cleanUps = new ArrayDeque<>();
    private final SyncService service;
    private @Nullable RedisServer redis;

    Deployment(Mode mode) throws IOException, InterruptedException {
        this.mode = mode;
        SyncBackend backend = switch (mode) {
            case LOCAL -> LocalSyncBackend.create();
            case REDIS -> startRedis().build();
            case KAFKA -> startKafka();
            case RAFT -> startRaft();
        };
        service = startNode(backend);
    }

    private SyncService startNode(SyncBackend backend) {
        cleanUps.push(backend::close);
        SyncService node =
                SyncService.builder(backend).timeout(Duration.ofMinutes(1)).build();
        cleanUps.push(node::close);
        return node;
    }

    private RedisSyncBackend.Builder startRedis() {
        redis = RedisServer.start(Durability.NONE);
        cleanUps.push(redis::close);
        return RedisSyncBackend.builder(RedisURI.create(redis.uri()));
    }

    private SyncBackend startKafka() throws InterruptedException {
        KafkaProcess broker = KafkaProcess.launchToMeasure();
        cleanUps.push(broker::close);
        KafkaSyncBackend backend = KafkaSyncBackend.builder(
                        startRedis(), Map.of("bootstrap.servers", broker.bootstrapServers()))
                .build();
        backend.awaitTopics(Duration.ofSeconds(30));
        return backend;
    }

    private SyncBackend startRaft() throws IOException {
        Path directory = Files.createTempDirectory("event-benchmark");
        cleanUps.push(() -> FileSystemUtils.deleteRecursively(directory.toFile()));
        Map<String, String> addresses =
                MEMBERS.stream().collect(Collectors.toMap(name -> name, name -> "127.0.0.1:" + Ports.free()));
        List<RaftSyncBackend> members = MEMBERS.stream()
                .map(name -> RaftSyncBackend.builder(directory.resolve(name))
                        .name(name)
                        .members(addresses)
                        .build())
                .toList();
        members.forEach(member -> cleanUps.push(member::close));
        return members.get(0);
    }

    SyncService service() {
        return service;
    }

    RedisServer redis() {
        return Objects.requireNonNull(redis, "this mode has no Redis");
    }

    EventStore<ItemAdded> open(String name) {
        return open(service, name);
    }

    /** Opens the event store on a further node with its own connection to Redis. */
    EventStore<ItemAdded> openOnNewNode(String name) {
        return open(
                startNode(
                        RedisSyncBackend.builder(RedisURI.create(redis().uri())).build()),
                name);
    }

    private static EventStore<ItemAdded> open(SyncService node, String name) {
        return EventStore.builder(node, name, ItemAdded.TYPES)
                .maxBytes(Long.MAX_VALUE)
                .build();
    }

    /** Returns the memory of Redis, or the live heap per member. */
    long usedBytes() {
        if (redis != null) {
            return Long.parseLong(
                    String.valueOf(redis.call("INFO", "memory")).replaceAll("(?s).*used_memory:(\\d+).*", "$1"));
        }
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed()
                / (mode == Mode.RAFT ? MEMBERS.size() : 1);
    }

    @Override
    public void close() {
        cleanUps.forEach(Runnable::run);
    }
}
