package io.distsync.benchmarks.keys;

import io.distsync.benchmarks.runner.Fixture;
import io.distsync.testsupport.redis.RedisServer;
import io.lettuce.core.RedisClient;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The hand-written contenders for Redis. A script writes one field of a hash, and publishes the value. It keeps no log. */
public final class ScriptMap implements SharedMap {

    private static final String HASH = "map";

    /** Returns nothing on success, and the current value on a conflict. */
    private static final String COMPARE_AND_SET = """
            local current = redis.call('HGET', KEYS[1], ARGV[1])
            if current ~= ARGV[2] then return current end
            redis.call('HSET', KEYS[1], ARGV[1], ARGV[3])
            redis.call('PUBLISH', KEYS[1], ARGV[3])""";

    private static final String INCREMENT = """
            local state = cjson.decode(redis.call('HGET', KEYS[1], ARGV[1]))
            state.counter = state.counter + 1
            local json = cjson.encode(state)
            redis.call('HSET', KEYS[1], ARGV[1], json)
            redis.call('PUBLISH', KEYS[1], json)""";

    /** The ways to update an entry. */
    public enum Way {
        /** Reads the entry before the compare-and-set. */
        READING,

        /** Starts from the last value that the node saw. The threads of a node update an entry one after another. */
        REMEMBERING,

        /** Computes the new value in Redis, so that no update conflicts. */
        IN_LUA;

        /** Starts a server, and returns the map of each new node. */
        public Supplier<SharedMap> start(Fixture fixture) {
            RedisServer redis = fixture.startRedis();
            return () -> new ScriptMap(fixture.lettuce(redis), this);
        }
    }

    private final RedisClient client;
    private final Way way;
    private final RedisCommands<String, String> commands;
    private final String script;
    private final Map<String, AtomicReference<String>> lastSeen = new ConcurrentHashMap<>();

    private ScriptMap(RedisClient client, Way way) {
        this.client = client;
        this.way = way;
        this.commands = client.connect().sync();
        this.script = commands.scriptLoad(way == Way.IN_LUA ? INCREMENT : COMPARE_AND_SET);
    }

    @Override
    public void putAll(Map<String, String> entries) {
        commands.hset(HASH, entries);
    }

    @Override
    public void increment(String key) {
        switch (way) {
            case READING -> incrementFrom(key, commands.hget(HASH, key));
            case REMEMBERING -> {
                AtomicReference<String> seen = lastSeen.computeIfAbsent(key, absent -> new AtomicReference<>(INITIAL));
                synchronized (seen) {
                    seen.set(incrementFrom(key, Objects.requireNonNull(seen.get())));
                }
            }
            case IN_LUA -> run(key);
        }
    }

    /** Returns the new value. */
    private String incrementFrom(String key, String guess) {
        for (String expected = guess; ; ) {
            String next = SharedMap.next(expected);
            expected = run(key, expected, next);
            if (expected == null) {
                return next;
            }
        }
    }

    private @Nullable String run(String... arguments) {
        return commands.evalsha(script, ScriptOutputType.VALUE, new String[] {HASH}, arguments);
    }

    @Override
    public Collection<String> fetchAll() {
        return commands.hvals(HASH);
    }

    @Override
    public void listen(String key, LongConsumer listener) {
        StatefulRedisPubSubConnection<String, String> subscriber = client.connectPubSub();
        subscriber.addListener(new RedisPubSubAdapter<>() {
            @Override
            public void message(String channel, String json) {
                listener.accept(SharedMap.counter(json));
            }
        });
        subscriber.sync().subscribe(HASH);
    }
}
