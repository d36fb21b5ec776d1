package io.distsync.benchmarks.state;

import static io.distsync.benchmarks.state.StateWorkloads.ENTRY;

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
 *
 * @param afterWrite the rest of the script
 */
public record ScriptStore(Fixture fixture, RedisServer redis, Style style, Place place, String afterWrite)
        implements Store {

    private static final String APPEND = "redis.call('XADD', KEYS[2], '*', 'state', ARGV[2])\n";
    private static final String PUBLISH = "redis.call('PUBLISH', KEYS[1], ARGV[2])";

    /** The way in which a node learns the current state. */
    public enum Style {
        /** Reads the state before each attempt, which takes a second round trip. */
        READING,

        /** Starts from the last state that the node saw. */
        REMEMBERING
    }

    /** The place of a state in Redis. */
    public enum Place {
        /** A key of its own. */
        KEY("'GET', KEYS[1]", "'SET', KEYS[1]"),

        /** A field of a hash, which corresponds to an entry of a map. */
        FIELD("'HGET', KEYS[1], '" + ENTRY + "'", "'HSET', KEYS[1], '" + ENTRY + "'");

        private final String compareAndSet;

        Place(String get, String set) {
            compareAndSet = """
                    local current = redis.call(%s) or ''
                    if current ~= ARGV[1] then return current end
                    redis.call(%s, ARGV[2])
                    """.formatted(get, set);
        }

        private String read(RedisCommands<String, String> commands, String key) {
            return Objects.requireNonNullElse(this == KEY ? commands.get(key) : commands.hget(key, ENTRY), "");
        }
    }

    /** Starts a server for nodes that read before each attempt. */
    public static Store reading(Fixture fixture) {
        return new ScriptStore(fixture, fixture.startRedis(), Style.READING, Place.KEY, APPEND);
    }

    /** Returns the counterpart of {@link #reading} that supports listeners. */
    static Store readingAndPublishing(Fixture fixture) {
        return new ScriptStore(fixture, fixture.startRedis(), Style.READING, Place.KEY, APPEND + PUBLISH);
    }

    /** Returns the counterpart of {@link #reading} for maps. */
    public static Store readingFields(Fixture fixture) {
        return new ScriptStore(fixture, fixture.startRedis(), Style.READING, Place.FIELD, APPEND);
    }

    /** Starts a server for nodes that remember and publish each state. */
    public static Store publishing(Fixture fixture) {
        return new ScriptStore(fixture, fixture.startRedis(), Style.REMEMBERING, Place.KEY, APPEND + PUBLISH).queued();
    }

    /** Returns the counterpart of {@link #publishing} for maps. */
    public static Store publishingFields(Fixture fixture) {
        return new ScriptStore(fixture, fixture.startRedis(), Style.REMEMBERING, Place.FIELD, APPEND + PUBLISH)
                .queued();
    }

    /** Returns a state that Redis stores without a stream, and passes each new state to the given broadcast. */
    static SharedState broadcasting(
            RedisCommands<String, String> commands, String topic, Style style, Consumer<String> broadcast) {
        State state = new State(
                commands, commands.scriptLoad(Place.KEY.compareAndSet), topic, style, Place.KEY, listeners -> {});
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
        String script = commands.scriptLoad(place.compareAndSet + afterWrite);
        Map<String, List<LongConsumer>> channels = new ConcurrentHashMap<>();
        StatefulRedisPubSubConnection<String, String> subscriber = client.connectPubSub();
        subscriber.addListener(new RedisPubSubAdapter<>() {
            @Override
            public void message(String channel, String message) {
                SharedState.deliver(AppState.parse(message), channels.getOrDefault(channel, List.of()));
            }
        });
        return topic -> new State(commands, script, topic, style, place, listeners -> {
            channels.put(topic, listeners);
            subscriber.sync().subscribe(topic);
        });
    }

    private static final class State implements SharedState {

        private final RedisCommands<String, String> commands;
        private final String script;
        private final String[] keys;
        private final Style style;
        private final Place place;
        private final Consumer<List<LongConsumer>> subscribe;
        private volatile String lastSeen = "";

        State(
                RedisCommands<String, String> commands,
                String script,
                String topic,
                Style style,
                Place place,
                Consumer<List<LongConsumer>> subscribe) {
            this.commands = commands;
            this.script = script;
            this.keys = new String[] {topic, topic + ":stream"};
            this.style = style;
            this.place = place;
            this.subscribe = subscribe;
        }

        @Override
        public void increment() {
            var unused = update();
        }

        /** Returns the new state. The script returns nothing on success, and the current state on a conflict. */
        String update() {
            while (true) {
                String expected = style == Style.READING ? place.read(commands, keys[0]) : lastSeen;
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
            return AppState.parse(place.read(commands, keys[0])).counter();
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
