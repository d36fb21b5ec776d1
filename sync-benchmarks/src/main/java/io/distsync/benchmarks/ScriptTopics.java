package io.distsync.benchmarks;

import io.distsync.backend.Commit;
import io.distsync.backend.redis.ScriptTexts;
import io.lettuce.core.RedisClient;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;

/**
 * The lower bound for many topics: uses the Redis backend's scripts and channels directly. Lost messages are not
 * recovered.
 */
final class ScriptTopics implements SharedTopics {

    private static final String CHANNEL = CommitScript.CHANNEL + "{" + SharedTopics.PREFIX;

    private final RedisClient client;
    private final RedisAsyncCommands<String, byte[]> redis;
    private final StatefulRedisPubSubConnection<String, byte[]> subscriber;
    private final String update;
    private final String commit;
    private final List<UpdateChain> topics;
    private final AtomicReferenceArray<Listener> listeners;

    /** Chains the updates of a topic, because each update needs the version of its predecessor. */
    private static final class UpdateChain {

        final CommitScript.Entry entry;
        CompletionStage<?> last = CompletableFuture.completedFuture(null);

        UpdateChain(String topic) {
            this.entry = new CommitScript.Entry(topic);
        }
    }

    ScriptTopics(String uri, int count) {
        client = RedisClient.create(uri);
        redis = client.connect(CommitScript.CODEC).async();
        listeners = new AtomicReferenceArray<>(count);
        subscriber = client.connectPubSub(CommitScript.CODEC);
        subscriber.addListener(new RedisPubSubAdapter<>() {
            @Override
            public void message(String channel, byte[] message) {
                int topic = Integer.parseInt(channel, CHANNEL.length(), channel.length() - 1, 10);
                listeners.get(topic).onState(topic, CommitScript.counterIn(message));
            }
        });
        update = redis.scriptLoad(CommitScript.update()).toCompletableFuture().join();
        commit = redis.scriptLoad(CommitScript.commit()).toCompletableFuture().join();
        topics = IntStream.range(0, count)
                .mapToObj(topic -> new UpdateChain(SharedTopics.name(topic)))
                .toList();
    }

    @Override
    public CompletionStage<?> increment(int topic) {
        UpdateChain chain = topics.get(topic);
        chain.last = chain.last.thenCompose(done -> increment(chain.entry));
        return chain.last;
    }

    private CompletionStage<?> increment(CommitScript.Entry entry) {
        Commit next = entry.next();
        CompletionStage<List<Object>> reply =
                redis.evalsha(update, ScriptOutputType.MULTI, entry.updateKeys(), ScriptTexts.updateArguments(next));
        return reply.thenCompose(response -> CommitScript.Entry.isDeclined(response)
                        ? redis.<List<Object>>evalsha(
                                commit, ScriptOutputType.MULTI, entry.keys(), ScriptTexts.commitArguments(next))
                        : CompletableFuture.completedFuture(response))
                .thenAccept(response -> entry.committed(next, response));
    }

    @Override
    public CompletionStage<?> follow(int topic, Listener listener) {
        listeners.set(topic, listener);
        return subscriber
                .async()
                .subscribe(CHANNEL + topic + "}")
                .thenCompose(subscribed -> counter(topic))
                .thenAccept(counter -> listener.onState(topic, counter));
    }

    @Override
    public CompletionStage<Long> counter(int topic) {
        return redis.hget(topics.get(topic).entry.stateKey(), "p").thenApply(CommitScript::counterIn);
    }

    @Override
    public void close() {
        client.shutdown();
    }
}
