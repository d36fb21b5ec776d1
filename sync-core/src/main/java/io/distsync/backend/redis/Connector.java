package io.distsync.backend.redis;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.util.concurrent.CompletionStage;

/**
 * Opens connections to a fixed address, or to the primary that the sentinels currently report.
 *
 * @param check the check that each handshake runs
 */
record Connector(RedisClient client, RedisURI uri, ServerCheck check) {

    /** Opens a connection for commands or for {@link Confirmations}. */
    CompletionStage<StatefulRedisConnection<byte[], byte[]>> commands() {
        return client.connectAsync(ByteArrayCodec.INSTANCE, uri);
    }

    CompletionStage<StatefulRedisPubSubConnection<byte[], byte[]>> channels() {
        return client.connectPubSubAsync(ByteArrayCodec.INSTANCE, uri);
    }

    /** Returns the name of the server for messages. It contains no credentials. */
    String name() {
        if (uri.getSentinelMasterId() != null) {
            return "sentinel master " + uri.getSentinelMasterId();
        }
        return uri.getSocket() != null ? uri.getSocket() : uri.getHost() + ":" + uri.getPort();
    }
}
