package io.distsync.backend.redis.internal.connection;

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
 * The Lettuce settings that a backend requires. An application may use other settings for its own commands, which are
 * short and fail independently. In a backend, one failed command can make the outcome of a commit unknown.
 */
public final class DriverSettings {

    /**
     * The time for all steps after the socket is open: TLS, authentication, the server check and loading the scripts.
     */
    public static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(5);

    /** Replaces the Lettuce default of 10 s, which is too long for a connection attempt that is retried. */
    private static final Duration SOCKET_TIMEOUT = Duration.ofSeconds(2);

    private DriverSettings() {}

    /**
     * Returns a copy of the options with the required settings.
     *
     * @param connectTimeout the socket timeout, or {@code null} to take it from the options
     */
    public static ClientOptions options(ClientOptions given, @Nullable Duration connectTimeout) {
        return given.mutate()
                .autoReconnect(false)
                .disconnectedBehavior(DisconnectedBehavior.REJECT_COMMANDS)
                .protocolVersion(ProtocolVersion.RESP3) // RESP2 mixes messages and replies on one connection
                .timeoutOptions(
                        TimeoutOptions.builder().timeoutCommands(false).build()) // heartbeats detect a silent server
                .requestQueueSize(ClientOptions.DEFAULT_REQUEST_QUEUE_SIZE)
                .scriptCharset(StandardCharsets.UTF_8)
                .socketOptions(given.getSocketOptions()
                        .mutate()
                        .connectTimeout(connectTimeout == null ? connectTimeout(given) : connectTimeout)
                        .build())
                .build();
    }

    /**
     * Returns the client if its options are suitable, or else a new client on the same resources. The new client is
     * never closed. The backend closes its connections, and closing the client would stop event loops while sockets are
     * still opening.
     */
    public static RedisClient suitableClient(RedisClient client, @Nullable Duration connectTimeout) {
        ClientOptions options = client.getOptions();
        if (areSuitable(options, connectTimeout)) {
            return client;
        }
        RedisClient suitable = RedisClient.create(client.getResources());
        suitable.setOptions(options(options, connectTimeout));
        return suitable;
    }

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
        return chosen.equals(SocketOptions.DEFAULT_CONNECT_TIMEOUT_DURATION) ? SOCKET_TIMEOUT : chosen;
    }

    /**
     * Returns a copy of the address with the given timeout. Lettuce applies that timeout to the whole handshake, but
     * applications choose it for their commands.
     */
    public static RedisURI address(RedisURI given, Duration timeout) {
        RedisURI.Builder copy = RedisURI.builder(given);
        if (given.getSentinelMasterId() != null) {
            copy.withSentinelMasterId(given.getSentinelMasterId());
        }
        for (RedisURI sentinel : given.getSentinels()) {
            copy.withSentinel(RedisURI.builder(sentinel).build());
        }
        return copy.withTimeout(timeout).build();
    }
}
