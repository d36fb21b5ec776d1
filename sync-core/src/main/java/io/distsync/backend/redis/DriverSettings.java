package io.distsync.backend.redis;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.ClientOptions.DisconnectedBehavior;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SocketOptions;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.protocol.ProtocolVersion;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The settings of Lettuce that a backend depends on. The application may have chosen others for its own commands, which are
 * short and may fail one by one. Here one command that fails can make the outcome of a commit unknown.
 */
final class DriverSettings {

    /** Time for everything after the socket is open: TLS, authentication, the check of the server, the scripts. */
    static final Duration HANDSHAKE = Duration.ofSeconds(5);

    /** Replaces Lettuce's default of 10 s, which is long for a server that is tried again and again. */
    private static final Duration SOCKET = Duration.ofSeconds(2);

    private DriverSettings() {}

    /**
     * The same options, except for what a backend depends on.
     *
     * @param connectTimeout for opening a socket; if {@code null}, that of the options
     */
    static ClientOptions options(ClientOptions given, @Nullable Duration connectTimeout) {
        return given.mutate()
                .autoReconnect(false)
                .disconnectedBehavior(DisconnectedBehavior.REJECT_COMMANDS)
                .protocolVersion(ProtocolVersion.RESP3) // RESP2 mixes messages and replies on one connection
                .timeoutOptions(
                        TimeoutOptions.builder().timeoutCommands(false).build()) // heartbeats find a silent server
                .requestQueueSize(ClientOptions.DEFAULT_REQUEST_QUEUE_SIZE)
                .scriptCharset(StandardCharsets.UTF_8)
                .socketOptions(given.getSocketOptions()
                        .mutate()
                        .connectTimeout(connectTimeout == null ? connectTimeout(given) : connectTimeout)
                        .build())
                .build();
    }

    /**
     * The given client, or one with its resources if its options do not suit a backend. That one is never closed: the
     * backend closes its connections, and closing the client as well would end event loops while sockets are being opened.
     */
    static RedisClient suitableClient(RedisClient client, @Nullable Duration connectTimeout) {
        ClientOptions options = client.getOptions();
        if (areSuitable(options, connectTimeout)) {
            return client;
        }
        RedisClient suitable = RedisClient.create(client.getResources());
        suitable.setOptions(options(options, connectTimeout));
        return suitable;
    }

    /** Whether connections of a client with these options can be used as they are. */
    private static boolean areSuitable(ClientOptions given, @Nullable Duration connectTimeout) {
        return !given.isAutoReconnect()
                && given.getDisconnectedBehavior() != DisconnectedBehavior.ACCEPT_COMMANDS
                && given.getConfiguredProtocolVersion() == ProtocolVersion.RESP3
                && !given.getTimeoutOptions().isTimeoutCommands()
                && given.getRequestQueueSize() == ClientOptions.DEFAULT_REQUEST_QUEUE_SIZE
                && given.getScriptCharset().equals(StandardCharsets.UTF_8)
                && given.getSocketOptions()
                        .getConnectTimeout()
                        .equals(connectTimeout == null ? connectTimeout(given) : connectTimeout);
    }

    private static Duration connectTimeout(ClientOptions given) {
        Duration chosen = given.getSocketOptions().getConnectTimeout();
        return chosen.equals(SocketOptions.DEFAULT_CONNECT_TIMEOUT_DURATION) ? SOCKET : chosen;
    }

    /**
     * A copy of an address. Lettuce limits the whole handshake by the timeout of the address, which applications choose for
     * their commands.
     */
    static RedisURI address(RedisURI given, Duration timeout) {
        RedisURI.Builder copy = RedisURI.builder(given);
        if (given.getSentinelMasterId() != null) {
            copy.withSentinelMasterId(given.getSentinelMasterId());
        }
        for (RedisURI sentinel : given.getSentinels()) {
            copy.withSentinel(RedisURI.builder(sentinel).build());
        }
        RedisURI address = copy.withTimeout(timeout).build();
        // Sentinels are asked one after the other, so a silent one must leave time for the next.
        address.getSentinels().forEach(sentinel -> sentinel.setTimeout(timeout.dividedBy(3)));
        return address;
    }
}
