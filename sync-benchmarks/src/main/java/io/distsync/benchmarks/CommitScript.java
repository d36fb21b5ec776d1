package io.distsync.benchmarks;

import io.distsync.backend.redis.ScriptTexts;
import io.lettuce.core.RedisClient;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The lower bound for an update in Redis mode: calls the backend's scripts directly, with the arguments that the
 * backend would send. Not thread-safe.
 */
final class CommitScript implements SharedState {

    /** Maps each character to one byte, so that strings can carry MessagePack. The states are ASCII. */
    static final StringCodec CODEC = new StringCodec(StandardCharsets.ISO_8859_1);

    /** The prefix of a topic's Pub/Sub channel. The topic name follows in braces. */
    static final String CHANNEL = "watch:";

    private static final String TOPIC = "app_state";
    private static final int KEYS_OF_A_PUT = 4;

    private final RedisClient client;
    private final RedisCommands<String, String> redis;
    private final String put;
    private final String commit;
    private final Entry entry = new Entry(TOPIC);

    CommitScript(String uri) {
        client = RedisClient.create(uri);
        redis = client.connect(CODEC).sync();
        put = redis.scriptLoad(put());
        commit = redis.scriptLoad(commit());
    }

    /** Returns a client that also subscribes to the changes and discards the messages. */
    static CommitScript following(String uri) {
        CommitScript script = new CommitScript(uri);
        script.subscribe(message -> {});
        return script;
    }

    /** Returns the fast-path script. */
    static String put() {
        return ScriptTexts.put(CHANNEL);
    }

    /** Returns the general script, which handles the commits that the fast path declines. */
    static String commit() {
        return ScriptTexts.commit(CHANNEL);
    }

    @Override
    public void increment() {
        entry.advance();
        List<Object> reply = redis.evalsha(put, ScriptOutputType.MULTI, entry.putKeys(), entry.putArguments());
        if (Entry.isDeclined(reply)) {
            reply = redis.evalsha(commit, ScriptOutputType.MULTI, entry.keys(), entry.commitArguments());
        }
        entry.committed(reply);
    }

    @Override
    public void listen(LongConsumer listener) {
        subscribe(message -> listener.accept(counterIn(message)));
    }

    private void subscribe(Consumer<String> listener) {
        StatefulRedisPubSubConnection<String, String> subscriber = client.connectPubSub(CODEC);
        subscriber.addListener(new RedisPubSubAdapter<>() {
            @Override
            public void message(String channel, String message) {
                listener.accept(message);
            }
        });
        subscriber.sync().subscribe(CHANNEL + "{" + TOPIC + "}");
    }

    /** Extracts the counter from a Pub/Sub message, which ends with the state as JSON. */
    static long counterIn(String message) {
        return SharedState.counter(message.substring(message.lastIndexOf("{\"counter")));
    }

    @Override
    public void check(long updates) {
        Checks.requireEqual("revision", Long.parseLong(entry.version.split("-", 3)[1]), updates);
        Checks.requireEqual("counter", SharedState.counter(redis.hget(entry.stateKey(), "p")), updates);
    }

    @Override
    public void close() {
        client.shutdown();
    }

    /** The state of a topic that has a single writer. */
    static final class Entry {

        private static final String NOTHING = "0-0-0000000000000000";

        private final String topic;
        private final String[] keys;
        private final String[] putKeys;
        private AppState state = new AppState();
        private String version = NOTHING;

        Entry(String topic) {
            String tag = "{" + topic + "}";
            this.topic = topic;
            this.keys = new String[] {
                "kv:" + tag, "stream:" + tag, "req:" + tag, "old:" + tag, "lease:" + tag, "keys:" + tag, "due", "floor"
            };
            this.putKeys = Arrays.copyOf(keys, KEYS_OF_A_PUT);
        }

        String stateKey() {
            return keys[0];
        }

        String[] keys() {
            return keys;
        }

        String[] putKeys() {
            return putKeys;
        }

        /**
         * Computes the next state. The caller writes the state with either script and then calls {@link #committed}.
         */
        void advance() {
            state = state.incremented();
        }

        String[] putArguments() {
            String json = JSON.writeValueAsString(state);
            return arguments(
                    "1000", // changes retained
                    "W", // one put, logged with its payload, in two pieces
                    "2",
                    "1", // the entry with the empty key: first change, payload in the last argument
                    "",
                    "1",
                    "17",
                    "1", // check: the version of that entry
                    "",
                    version,
                    // an array of the key and the payload in MessagePack
                    "\u0092\u00A0"
                            + (json.length() < 32
                                    ? "" + (char) (0xA0 | json.length())
                                    : "\u00D9" + (char) json.length()),
                    json);
        }

        String[] commitArguments() {
            return arguments(
                    "1000", // changes retained; no age limit; with payloads; no idle expiry; no headers
                    "0",
                    "1",
                    "0",
                    "",
                    "1", // check: the version of the entry with the empty key
                    "v",
                    "",
                    version,
                    "1", // mutation: a put that leaves the lease unchanged
                    "pk",
                    "",
                    JSON.writeValueAsString(state),
                    "n"); // nothing selected
        }

        private String[] arguments(String... own) {
            String[] known = version.split("-", 3);
            String request = "531a52b87b1e9735-" + Long.toHexString(state.counter());
            String[] all =
                    Arrays.copyOf(new String[] {topic, request, "3ed5ac6.60", known[0], known[1]}, 5 + own.length);
            System.arraycopy(own, 0, all, 5, own.length);
            return all;
        }

        /** Returns whether the fast-path script declined the commit. */
        static boolean isDeclined(List<Object> reply) {
            return reply.get(0).equals("G");
        }

        void committed(List<Object> reply) {
            Checks.require("committed: " + reply.get(0), reply.get(0).equals("C"));
            version = (String) reply.get(1);
        }
    }
}
