package io.distsync.backend.redis.internal.connection;

import io.distsync.backend.redis.internal.script.GroupScript.Call;
import io.distsync.backend.redis.internal.script.Scripts.Kind;
import io.distsync.backend.redis.internal.script.Scripts.Script;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections to a server, with the scripts for its incarnation. A new incarnation on the same connections gets a
 * new session.
 *
 * @param confirmations {@code null} if commits do not wait for Redis replicas
 * @param successor the next session on these connections; it is set when a refresh starts
 */
public record Session(
        StatefulRedisConnection<byte[], byte[]> commandConnection,
        StatefulRedisPubSubConnection<byte[], byte[]> channelConnection,
        @Nullable Confirmations confirmations,
        ServerInfo info,
        Map<Kind, Script> scripts,
        AtomicReference<@Nullable CompletableFuture<Session>> successor) {

    private static final Logger log = LoggerFactory.getLogger(Session.class);

    Session(
            StatefulRedisConnection<byte[], byte[]> commandConnection,
            StatefulRedisPubSubConnection<byte[], byte[]> channelConnection,
            @Nullable Confirmations confirmations,
            ServerInfo info,
            Map<Kind, Script> scripts) {
        this(commandConnection, channelConnection, confirmations, info, scripts, new AtomicReference<>());
    }

    public RedisAsyncCommands<byte[], byte[]> commands() {
        return commandConnection.async();
    }

    /** Queues a script call. The driver's thread obtains the call when it writes to the connection. */
    CompletionStage<List<?>> evalsha(Supplier<Call> call) {
        var command = CountingCodec.of(commandConnection)
                .evalsha(call, kind -> script(kind).digest());
        var unused = commandConnection.dispatch(command);
        return command.thenApply(reply -> reply);
    }

    CompletionStage<List<?>> eval(Kind kind, byte[][] keys, byte[][] arguments) {
        return commands().eval(script(kind).text(), ScriptOutputType.MULTI, keys, arguments);
    }

    private Script script(Kind kind) {
        return Objects.requireNonNull(scripts.get(kind));
    }

    /** Returns all connections except the command connection. */
    List<StatefulRedisConnection<byte[], byte[]>> otherConnections() {
        return confirmations == null
                ? List.of(channelConnection)
                : List.of(channelConnection, confirmations.connection());
    }

    public boolean isOpen() {
        return commandConnection.isOpen() && otherConnections().stream().allMatch(StatefulConnection::isOpen);
    }

    /** Runs the action when a connection closes, or immediately if one is closed. The action may run several times. */
    void onDisconnect(Runnable action) {
        RedisConnectionStateListener listener = new RedisConnectionStateListener() {
            @Override
            public void onRedisDisconnected(RedisChannelHandler<?, ?> connection) {
                action.run();
            }
        };
        commandConnection.addListener(listener);
        otherConnections().forEach(connection -> connection.addListener(listener));
        if (!isOpen()) {
            action.run();
        }
    }

    public boolean sharesConnectionsWith(Session other) {
        return commandConnection == other.commandConnection;
    }

    Session withConfirmations(Confirmations value) {
        return new Session(commandConnection, channelConnection, value, info, scripts);
    }

    /** Closes the connections, which fails all commands in flight. The result completes when they are closed. */
    CompletableFuture<Void> close() {
        List<CompletableFuture<Void>> closing = new ArrayList<>();
        closing.add(closeQuietly(commandConnection));
        otherConnections().forEach(connection -> closing.add(closeQuietly(connection)));
        return CompletableFuture.allOf(closing.toArray(CompletableFuture[]::new));
    }

    public static CompletableFuture<Void> closeQuietly(StatefulConnection<?, ?> connection) {
        return connection.closeAsync().whenComplete((done, failure) -> {
            if (failure != null) {
                log.debug("Failed to close a connection", failure);
            }
        });
    }
}
