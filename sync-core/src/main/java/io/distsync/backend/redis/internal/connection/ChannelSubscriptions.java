package io.distsync.backend.redis.internal.connection;

import io.distsync.internal.concurrent.Futures;
import io.lettuce.core.pubsub.api.async.RedisPubSubAsyncCommands;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Subscribes to the pub/sub channels of one server. Without a session the methods do nothing, because {@code Feeds}
 * subscribes again after each connect.
 */
final class ChannelSubscriptions {

    private static final int CHANNELS_PER_COMMAND = 256;

    private final SessionManager sessions;
    private final boolean sharded;

    ChannelSubscriptions(SessionManager sessions, boolean sharded) {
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
            reportFailure(session, sharded ? commands.ssubscribe(group) : commands.subscribe(group));
        }
    }

    void unsubscribe(byte[] channel) {
        Session session = sessions.current();
        if (session != null) {
            RedisPubSubAsyncCommands<byte[], byte[]> commands =
                    session.channelConnection().async();
            var unused = sharded ? commands.sunsubscribe(channel) : commands.unsubscribe(channel);
        }
    }

    private void reportFailure(Session session, CompletionStage<Void> subscription) {
        subscription.whenComplete((done, failure) -> {
            if (failure != null) {
                Throwable cause = Futures.unwrap(failure);
                sessions.onCommandFailure(session, cause);
                if (SessionRule.dropsAfterSubscribe(cause)) {
                    sessions.dropSoon(session, cause);
                }
            }
        });
    }
}
