package io.distsync.backend.redis.internal.connection;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.util.concurrent.CompletionStage;

/**
 * Opens connections to one server.
 *
 * @param check the check that each handshake runs
 */
public record Connector(RedisClient client, RedisURI uri, ServerCheck check) {

    /** Opens a connection for commands or for {@link Confirmations}. */
    CompletionStage<StatefulRedisConnection<byte[], byte[]>> commands() {
        return client.connectAsync(new CountingCodec(), uri);
    }

    CompletionStage<StatefulRedisPubSubConnection<byte[], byte[]>> channels() {
        return client.connectPubSubAsync(new CountingCodec(), uri);
    }

    /** Returns the name of the server for messages. It contains no credentials. */
    String name() {
        return nameOf(uri);
    }

    public static String nameOf(RedisURI uri) {
        return uri.getSocket() != null ? uri.getSocket() : uri.getHost() + ":" + uri.getPort();
    }
}
