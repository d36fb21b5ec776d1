package io.distsync.backend.redis.internal.connection;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.lettuce.core.pubsub.RedisPubSubAdapter;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Forwards the pub/sub events of a connection with decoded channel names, for both plain and sharded channels. */
public final class ChannelEvents extends RedisPubSubAdapter<byte[], byte[]> {

    private final BiConsumer<String, byte[]> messages;
    private final Consumer<String> subscribed;
    private final Consumer<String> unsubscribed;

    public ChannelEvents(
            BiConsumer<String, byte[]> messages, Consumer<String> subscribed, Consumer<String> unsubscribed) {
        this.messages = messages;
        this.subscribed = subscribed;
        this.unsubscribed = unsubscribed;
    }

    @Override
    public void message(byte[] channel, byte[] message) {
        messages.accept(new String(channel, US_ASCII), message);
    }

    @Override
    public void smessage(byte[] channel, byte[] message) {
        message(channel, message);
    }

    @Override
    public void subscribed(byte[] channel, long count) {
        subscribed.accept(new String(channel, US_ASCII));
    }

    @Override
    public void ssubscribed(byte[] channel, long count) {
        subscribed(channel, count);
    }

    /** A server ends a sharded subscription when the slot moves. It never ends a plain subscription by itself. */
    @Override
    public void sunsubscribed(byte[] channel, long count) {
        unsubscribed.accept(new String(channel, US_ASCII));
    }
}
