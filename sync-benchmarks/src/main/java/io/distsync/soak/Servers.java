package io.distsync.soak;

import io.distsync.testsupport.kafka.KafkaProcess;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.redis.RespClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** The Redis server and the optional Kafka broker, each in a separate process on loopback. */
final class Servers implements AutoCloseable {

    /* Threads. One thread at a time injects faults. Any thread may query Redis. */

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final RedisServer redis;
    private final @Nullable KafkaProcess kafka;

    private Servers(RedisServer redis, @Nullable KafkaProcess kafka) {
        this.redis = redis;
        this.kafka = kafka;
    }

    static Servers start(Plan.Mode mode) {
        RedisServer redis = RedisServer.start(Durability.ALWAYS);
        boolean ready = false;
        try {
            // The retention keeps a long run from filling the disk.
            Servers servers = new Servers(
                    redis,
                    mode == Plan.Mode.KAFKA
                            ? KafkaProcess.launch("log.retention.ms=900000", "log.segment.bytes=16777216")
                            : null);
            ready = true;
            return servers;
        } finally {
            if (!ready) {
                redis.close();
            }
        }
    }

    RedisServer redis() {
        return redis;
    }

    @Nullable
    KafkaProcess kafka() {
        return kafka;
    }

    /** Sends a read-only command and retries while the server is unavailable. */
    @Nullable
    Object query(String... command) {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try (RespClient client = new RespClient(redis.port())) {
                return client.call(command);
            } catch (IOException e) {
                if (System.nanoTime() - end > 0) {
                    throw new UncheckedIOException(String.join(" ", command), e);
                }
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    long number(String... command) {
        return (Long) Objects.requireNonNull(query(command));
    }

    /** Returns a numeric field of {@code INFO}, or -1 if the field is missing. */
    long info(String section, String name) {
        return String.valueOf(query("INFO", section))
                .lines()
                .filter(line -> line.startsWith(name + ":"))
                .mapToLong(
                        line -> Long.parseLong(line.substring(name.length() + 1).trim()))
                .findFirst()
                .orElse(-1);
    }

    List<String> keys(String pattern) {
        Object reply = query("KEYS", pattern);
        return reply instanceof List<?> list
                ? list.stream().map(String::valueOf).sorted().toList()
                : List.of();
    }

    /** Returns the topics that have leases. It omits the index's mark of the server, which starts with a space. */
    List<String> topicsWithLeases() {
        Object reply = query("ZRANGE", "expiring", "0", "-1");
        return reply instanceof List<?> list
                ? list.stream()
                        .map(String::valueOf)
                        .filter(member -> !member.startsWith(" "))
                        .toList()
                : List.of();
    }

    @Override
    public void close() {
        try {
            if (kafka != null) {
                kafka.close();
            }
        } finally {
            redis.close();
        }
    }
}
