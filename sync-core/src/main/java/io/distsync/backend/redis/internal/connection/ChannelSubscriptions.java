package io.distsync.backend.redis.internal.connection;

import io.distsync.internal.concurrent.Futures;
import io.distsync.time.Scheduler;
import io.lettuce.core.pubsub.api.async.RedisPubSubAsyncCommands;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Subscribes to the pub/sub channels of one server. Without a session the methods do nothing, because {@code Feeds}
 * subscribes again after each connect.
 */
final class ChannelSubscriptions {

    private static final int CHANNELS_PER_COMMAND = 256;
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final SessionManager sessions;
    private final boolean sharded;
    private final Scheduler scheduler;

    /** The channels that a full server has refused, as Redis 8.8 does, and that are still needed. */
    private final Set<ByteBuffer> refused = ConcurrentHashMap.newKeySet();

    ChannelSubscriptions(SessionManager sessions, boolean sharded, Scheduler scheduler) {
        this.scheduler = scheduler;
        this.sessions = sessions;
        this.sharded = sharded;
    }

    void subscribe(List<byte[]> channels) {
        Session session = sessions.current();
        if (session == null) {
            return;
        }
        RedisPubSubAsyncCommands<byte[], byte[]> commands =
                session.channelConnection().async();
        int groupSize = sharded ? 1 : CHANNELS_PER_COMMAND; // one SSUBSCRIBE cannot span slots
        for (int from = 0; from < channels.size(); from += groupSize) {
            byte[][] group = channels.subList(from, Math.min(channels.size(), from + groupSize))
                    .toArray(byte[][]::new);
            reportFailure(session, List.of(group), sharded ? commands.ssubscribe(group) : commands.subscribe(group));
        }
    }

    void unsubscribe(byte[] channel) {
        refused.remove(ByteBuffer.wrap(channel));
        Session session = sessions.current();
        if (session != null) {
            RedisPubSubAsyncCommands<byte[], byte[]> commands =
                    session.channelConnection().async();
            var unused = sharded ? commands.sunsubscribe(channel) : commands.unsubscribe(channel);
        }
    }

    private void reportFailure(Session session, List<byte[]> channels, CompletionStage<Void> subscription) {
        subscription.whenComplete((done, failure) -> {
            if (failure != null) {
                Throwable cause = Futures.unwrap(failure);
                sessions.onCommandFailure(session, cause);
                if (SessionRule.dropsAfterSubscribe(cause)) {
                    sessions.dropSoon(session, cause);
                } else if (Failures.isOutOfMemory(cause)) {
                    channels.forEach(channel -> refused.add(ByteBuffer.wrap(channel)));
                    scheduler.schedule(
                            () -> subscribe(channels.stream()
                                    .filter(channel -> refused.remove(ByteBuffer.wrap(channel)))
                                    .toList()),
                            RETRY_DELAY);
                }
            }
        });
    }
}
