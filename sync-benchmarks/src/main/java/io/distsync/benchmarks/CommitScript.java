package io.distsync.benchmarks;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.redis.ScriptTexts;
import io.distsync.version.Version;
import io.lettuce.core.RedisClient;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.codec.RedisCodec;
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

    static final RedisCodec<String, byte[]> CODEC = RedisCodec.of(StringCodec.ASCII, ByteArrayCodec.INSTANCE);

    /** The prefix of a topic's Pub/Sub channel. The topic name follows in braces. */
    static final String CHANNEL = "watch:";

    /** Differs from the topic of {@link AppState}, so that both contenders can share a server. */
    private static final String TOPIC = "raw_state";

    private static final int KEYS_OF_AN_UPDATE = 4;

    private final RedisClient client;
    private final RedisCommands<String, byte[]> redis;
    private final String update;
    private final String commit;
    private final Entry entry = new Entry(TOPIC);

    CommitScript(String uri) {
        client = RedisClient.create(uri);
        redis = client.connect(CODEC).sync();
        update = redis.scriptLoad(update());
        commit = redis.scriptLoad(commit());
    }

    /** Returns a client that also subscribes to the changes and discards the messages. */
    static CommitScript following(String uri) {
        CommitScript script = new CommitScript(uri);
        script.subscribe(message -> {});
        return script;
    }

    /** Returns the fast-path script. */
    static String update() {
        return ScriptTexts.update(CHANNEL);
    }

    /** Returns the general script, which handles the commits that the fast path declines. */
    static String commit() {
        return ScriptTexts.commit(CHANNEL);
    }

    @Override
    public void increment() {
        Commit next = entry.next();
        List<Object> reply =
                redis.evalsha(update, ScriptOutputType.MULTI, entry.updateKeys(), ScriptTexts.updateArguments(next));
        if (Entry.isDeclined(reply)) {
            reply = redis.evalsha(commit, ScriptOutputType.MULTI, entry.keys(), ScriptTexts.commitArguments(next));
        }
        entry.committed(next, reply);
    }

    @Override
    public void listen(LongConsumer listener) {
        subscribe(message -> listener.accept(counterIn(message)));
    }

    private void subscribe(Consumer<byte[]> listener) {
        StatefulRedisPubSubConnection<String, byte[]> subscriber = client.connectPubSub(CODEC);
        subscriber.addListener(new RedisPubSubAdapter<>() {
            @Override
            public void message(String channel, byte[] message) {
                listener.accept(message);
            }
        });
        subscriber.sync().subscribe(CHANNEL + "{" + TOPIC + "}");
    }

    /** Extracts the counter from a Pub/Sub message, which ends with the state as JSON. */
    static long counterIn(byte[] message) {
        String text = text(message);
        return SharedState.counter(text.substring(text.lastIndexOf("{\"counter")));
    }

    private static String text(Object bytes) {
        return new String((byte[]) bytes, StandardCharsets.ISO_8859_1);
    }

    @Override
    public void check(long updates) {
        Checks.requireEqual("revision", entry.version.revision(), updates);
        Checks.requireEqual("counter", counterIn(redis.hget(entry.stateKey(), "p")), updates);
    }

    @Override
    public void close() {
        client.shutdown();
    }

    /** The state of a topic that has a single writer. */
    static final class Entry {

        private static final long SENDER = 0x531a52b87b1e9735L;

        private final String topic;
        private final String[] keys;
        private final String[] updateKeys;
        private AppState state = new AppState();
        private Version version = Version.ABSENT;

        Entry(String topic) {
            String tag = "{" + topic + "}";
            this.topic = topic;
            this.keys = new String[] {
                "kv:" + tag, "stream:" + tag, "req:" + tag, "old:" + tag, "lease:" + tag, "keys:" + tag, "due", "floor"
            };
            this.updateKeys = Arrays.copyOf(keys, KEYS_OF_AN_UPDATE);
        }

        String stateKey() {
            return keys[0];
        }

        String[] keys() {
            return keys;
        }

        String[] updateKeys() {
            return updateKeys;
        }

        /** Returns the next commit. The caller sends it with either script and then calls {@link #committed}. */
        Commit next() {
            state = state.incremented();
            return new Commit(
                    topic,
                    new RequestId(SENDER, state.counter()),
                    version,
                    List.of(Check.versionIs("", version)),
                    List.of(Mutation.put("", Payload.ofBytes(JSON.writeValueAsBytes(state)))),
                    Selection.none(),
                    TopicOptions.defaults(),
                    List.of());
        }

        /** Returns whether the fast-path script declined the commit. */
        static boolean isDeclined(List<Object> reply) {
            return text(reply.get(0)).equals("G");
        }

        void committed(Commit commit, List<Object> reply) {
            Checks.require("the commit was applied", text(reply.get(0)).equals("C"));
            version = ScriptTexts.head(commit, reply);
        }
    }
}
