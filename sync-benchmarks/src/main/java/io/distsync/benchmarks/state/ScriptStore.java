package io.distsync.benchmarks.state;

import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.testsupport.redis.RedisServer;
import io.lettuce.core.RedisClient;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The hand-written contender for Redis: a compare-and-set script that also appends each state to a stream. The threads
 * of a node share one connection and retry conflicts without back-off.
 */
public record ScriptStore(Fixture fixture, RedisServer redis, Style style) implements Store {

    private static final String COMPARE_AND_SET = """
            local current = redis.call('GET', KEYS[1]) or ''
            if current ~= ARGV[1] then return current end
            redis.call('SET', KEYS[1], ARGV[2])
            """;
    private static final String APPEND = "redis.call('XADD', KEYS[2], '*', 'state', ARGV[2])\n";
    private static final String PUBLISH = "redis.call('PUBLISH', KEYS[1], ARGV[2])";

    /** The way in which a node learns the current state. */
    public enum Style {
        /** Reads the state before each attempt, which takes a second round trip. */
        READING,

        /** Starts from the last state that the node saw, and publishes the new state. */
        PUBLISHING
    }

    /** Starts a server for nodes that read before each attempt. */
    public static Store reading(Fixture fixture) {
        return new ScriptStore(fixture, fixture.startRedis(), Style.READING);
    }

    /** Starts a server for nodes that publish each state. */
    public static Store publishing(Fixture fixture) {
        return new ScriptStore(fixture, fixture.startRedis(), Style.PUBLISHING);
    }

    /** Returns a state that Redis stores without a stream, and passes each new state to the given broadcast. */
    static SharedState broadcasting(RedisCommands<String, String> commands, String topic, Consumer<String> broadcast) {
        State state = new State(commands, commands.scriptLoad(COMPARE_AND_SET), topic, Style.READING, listeners -> {});
        return new SharedState() {
            @Override
            public void increment() {
                broadcast.accept(state.update());
            }

            @Override
            public long fetch() {
                return state.fetch();
            }
        };
    }

    @Override
    public Node connect() {
        RedisClient client = fixture.lettuce(redis);
        RedisCommands<String, String> commands = client.connect().sync();
        String script = commands.scriptLoad(COMPARE_AND_SET + APPEND + (style == Style.PUBLISHING ? PUBLISH : ""));
        Map<String, List<LongConsumer>> channels = new ConcurrentHashMap<>();
        StatefulRedisPubSubConnection<String, String> subscriber = client.connectPubSub();
        subscriber.addListener(new RedisPubSubAdapter<>() {
            @Override
            public void message(String channel, String message) {
                SharedState.deliver(AppState.parse(message), channels.getOrDefault(channel, List.of()));
            }
        });
        return topic -> new State(commands, script, topic, style, listeners -> {
            channels.put(topic, listeners);
            subscriber.sync().subscribe(topic);
        });
    }

    private static final class State implements SharedState {

        private final RedisCommands<String, String> commands;
        private final String script;
        private final String[] keys;
        private final Style style;
        private final Consumer<List<LongConsumer>> subscribe;
        private volatile String lastSeen = "";

        State(
                RedisCommands<String, String> commands,
                String script,
                String topic,
                Style style,
                Consumer<List<LongConsumer>> subscribe) {
            this.commands = commands;
            this.script = script;
            this.keys = new String[] {topic, topic + ":stream"};
            this.style = style;
            this.subscribe = subscribe;
        }

        @Override
        public void increment() {
            var unused = update();
        }

        /** Returns the new state. The script returns nothing on success, and the current state on a conflict. */
        String update() {
            while (true) {
                String expected =
                        style == Style.READING ? Objects.requireNonNullElse(commands.get(keys[0]), "") : lastSeen;
                String next = AppState.parse(expected).incremented().toJson();
                String current = commands.evalsha(script, ScriptOutputType.VALUE, keys, expected, next);
                lastSeen = current == null ? next : current;
                if (current == null) {
                    return next;
                }
            }
        }

        @Override
        public long fetch() {
            return AppState.parse(commands.get(keys[0])).counter();
        }

        @Override
        public void listen(List<LongConsumer> listeners) {
            subscribe.accept(listeners);
        }

        @Override
        public void verify(long updates) {
            SharedState.super.verify(updates);
            Checks.requireEqual("length of the stream", commands.xlen(keys[1]), updates);
        }
    }
}
