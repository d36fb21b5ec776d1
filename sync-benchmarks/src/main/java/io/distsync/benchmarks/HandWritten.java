package io.distsync.benchmarks;

import io.lettuce.core.RedisClient;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The hand-written baseline for Redis mode: a compare-and-set script that also appends each state to a stream. All
 * threads share one connection. Conflicts are retried without back-off.
 */
final class HandWritten implements SharedState {

    /** The source of the expected state for a compare-and-set. */
    enum ExpectedState {
        /** A {@code GET}, which costs an extra round trip. */
        READ,
        /** The last state that this client saw. On a conflict, the script returns the current state. */
        LAST_SEEN
    }

    private static final String CHANNEL = "changes:{app_state}";
    private static final String STREAM = "states:{app_state}";
    private static final String[] KEYS = {"state:{app_state}", STREAM};
    private static final String COMPARE_AND_SET = """
            local held = redis.call('GET', KEYS[1]) or ''
            if held ~= ARGV[1] then
              return held
            end
            redis.call('SET', KEYS[1], ARGV[2])
            """;
    private static final String ADD = """
            redis.call('XADD', KEYS[2], '*', 'state', ARGV[2])
            """;
    private static final String PUBLISH = "redis.call('PUBLISH', '" + CHANNEL + "', ARGV[2])";

    private final RedisClient client;
    private final RedisCommands<String, String> redis;
    private final ExpectedState expectedState;
    private final String script;
    private volatile String lastSeen;

    private HandWritten(String uri, ExpectedState expectedState, String script) {
        this.client = RedisClient.create(uri);
        this.redis = client.connect().sync();
        this.expectedState = expectedState;
        this.script = redis.scriptLoad(script);
        this.lastSeen = stored();
    }

    static HandWritten expecting(ExpectedState expectedState, String uri) {
        return new HandWritten(uri, expectedState, COMPARE_AND_SET + ADD);
    }

    /** Returns a client that stores only the current state. */
    static HandWritten withoutStream(ExpectedState expectedState, String uri) {
        return new HandWritten(uri, expectedState, COMPARE_AND_SET);
    }

    /** Returns a client whose script also publishes the state, which saves a round trip. */
    static HandWritten publishing(String uri) {
        return new HandWritten(uri, ExpectedState.LAST_SEEN, COMPARE_AND_SET + ADD + PUBLISH);
    }

    @Override
    public void increment() {
        var unused = incremented();
    }

    @Override
    public void incrementWithNote(String note) {
        var unused = updated(state -> state.incremented(note));
    }

    @Override
    public long fetchCounter() {
        return counter();
    }

    /** Increments the counter and returns the new state. */
    String incremented() {
        return updated(AppState::incremented);
    }

    /** Applies the change and returns the new state. */
    String updated(UnaryOperator<AppState> change) {
        String expected = expectedState == ExpectedState.READ ? stored() : lastSeen;
        while (true) {
            String next = SharedState.next(expected, change);
            String actual = replace(expected, next);
            if (actual == null) {
                lastSeen = next;
                return next;
            }
            expected = expectedState == ExpectedState.READ ? stored() : actual;
        }
    }

    /** Returns {@code null} on success, or the current state on a conflict. */
    private @Nullable String replace(String expected, String next) {
        return redis.evalsha(script, ScriptOutputType.VALUE, KEYS, expected, next);
    }

    private String stored() {
        String expected = redis.get(KEYS[0]);
        return expected == null ? "" : expected;
    }

    /** Returns the stored counter. */
    long counter() {
        return SharedState.counter(stored());
    }

    @Override
    public void check(long updates) {
        Checks.requireEqual("counter", counter(), updates);
        Checks.requireEqual("states in the stream", redis.xlen(STREAM), updates);
    }

    @Override
    public void listen(LongConsumer listener) {
        StatefulRedisPubSubConnection<String, String> subscriber = client.connectPubSub();
        subscriber.addListener(new RedisPubSubAdapter<>() {
            @Override
            public void message(String channel, String message) {
                listener.accept(SharedState.counter(message));
            }
        });
        subscriber.sync().subscribe(CHANNEL);
    }

    @Override
    public void close() {
        client.shutdown();
    }
}
