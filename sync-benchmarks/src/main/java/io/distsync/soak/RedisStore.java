package io.distsync.soak;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RespClient;
import io.lettuce.core.RedisURI;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A Redis server that forces each write to its append-only file. */
final class RedisStore implements Store {

    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Pattern TOPIC = Pattern.compile("\\{(.*)}");

    /** Redis rewrites its file from 8 MB on, so that each half of a run sees several rewrites. */
    private final RedisServer redis = RedisServer.start(RedisServer.Durability.ALWAYS, "auto-aof-rewrite-min-size 8mb");

    private final List<FaultProxy> proxies = Store.proxiesTo(redis.port());

    @Override
    public String description() {
        return "Redis " + info("server", "redis_version");
    }

    @Override
    public List<FaultProxy> proxies() {
        return proxies;
    }

    @Override
    public SyncBackend connect(int slot) {
        return builder(slot).build();
    }

    RedisSyncBackend.Builder builder(int slot) {
        return RedisSyncBackend.builder(
                        RedisURI.create("127.0.0.1", proxies.get(slot).port()))
                .heartbeat(HEARTBEAT)
                .connectTimeout(Duration.ofSeconds(1))
                .sweep(SWEEP);
    }

    @Override
    public void addTo(Disruptions disruptions) {
        Random random = disruptions.random();
        disruptions.fault(
                "replies to scripts are lost",
                () -> disruptions.anyProxy().loseRepliesTo("EVALSHA", 1 + random.nextInt(3)));
        disruptions.fault(
                "Redis closes connections",
                () -> query("CLIENT", "KILL", "TYPE", random.nextBoolean() ? "PUBSUB" : "NORMAL"));
        disruptions.fault("Redis flushes its scripts", () -> query("SCRIPT", "FLUSH"));
        disruptions.fault("Redis is paused", () -> {
            redis.pause();
            disruptions.pauseAbout(6_000);
            redis.resume();
        });
        disruptions.fault("Redis is killed", () -> {
            redis.kill();
            disruptions.pauseAbout(3_000);
            redis.start();
        });
        disruptions.procedure("restart of Redis", () -> {
            redis.stopWith("SHUTDOWN", "NOSAVE");
            redis.start();
        });
    }

    @Override
    public Map<Resource, Long> measure() {
        return Map.of(
                Resource.CONNECTIONS, connections(),
                Resource.KEYS, number("DBSIZE"),
                Resource.STORE_MEMORY, Long.parseLong(info("memory", "used_memory")),
                Resource.DISK,
                        DiskUse.bytes(redis.directory(), file -> file.toString().contains("appendonly")));
    }

    @Override
    public List<String> leaks() {
        List<String> leaks = new ArrayList<>();
        long connections = connections();
        if (connections > 0) {
            leaks.add(connections + " connections to Redis");
        }
        texts("KEYS", "*").filter(key -> !isExpected(key)).forEach(key -> leaks.add("key " + key));
        return leaks;
    }

    /** Returns whether a key is global or belongs to a topic that outlives the nodes. */
    private static boolean isExpected(String key) {
        Matcher topic = TOPIC.matcher(key);
        if (!topic.find()) {
            return Set.of("due", "expiring", "floor", "slots", "outbox").contains(key);
        }
        return key.startsWith("lease:")
                ? Names.LONG_LEASE_TOPICS.contains(topic.group(1))
                : !topic.group(1).startsWith(Names.ROOM) || key.startsWith("kv:");
    }

    /** Excludes the connection of this query. */
    private long connections() {
        return Long.parseLong(info("clients", "connected_clients")) - 1;
    }

    long number(String... command) {
        return (Long) Objects.requireNonNull(query(command));
    }

    private Stream<String> texts(String... command) {
        return ((List<?>) Objects.requireNonNull(query(command))).stream().map(String::valueOf);
    }

    private String info(String section, String name) {
        return String.valueOf(query("INFO", section))
                .lines()
                .filter(line -> line.startsWith(name + ":"))
                .map(line -> line.substring(name.length() + 1).trim())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("INFO has no field " + name));
    }

    /** Sends a command that may be repeated, and retries while the server is unavailable. */
    private @Nullable Object query(String... command) {
        long end = System.nanoTime() + RunContext.TIMEOUT.toNanos();
        while (true) {
            try (RespClient client = new RespClient(redis.port())) {
                return client.call(command);
            } catch (IOException e) {
                if (System.nanoTime() - end > 0) {
                    throw new UncheckedIOException(String.join(" ", command), e);
                }
            }
            RunContext.pause(PAUSE);
        }
    }

    @Override
    public void close() {
        proxies.forEach(FaultProxy::close);
        redis.close();
    }
}
