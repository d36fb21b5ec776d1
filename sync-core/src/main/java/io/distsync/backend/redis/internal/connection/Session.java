package io.distsync.backend.redis.internal.connection;

import io.distsync.backend.redis.internal.script.GroupScript.Call;
import io.distsync.backend.redis.internal.script.Scripts.Kind;
import io.distsync.backend.redis.internal.script.Scripts.Script;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.protocol.AsyncCommand;
import io.lettuce.core.protocol.CommandType;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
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
 * @param successor the next session on these connections; it is set when a refresh starts
 */
public record Session(
        StatefulRedisConnection<byte[], byte[]> commandConnection,
        StatefulRedisPubSubConnection<byte[], byte[]> channelConnection,
        Replicas replicas,
        ServerInfo info,
        Map<Kind, Script> scripts,
        AtomicReference<@Nullable CompletableFuture<Session>> successor) {

    private static final Logger log = LoggerFactory.getLogger(Session.class);

    Session(
            StatefulRedisConnection<byte[], byte[]> commandConnection,
            StatefulRedisPubSubConnection<byte[], byte[]> channelConnection,
            Replicas replicas,
            ServerInfo info,
            Map<Kind, Script> scripts) {
        this(commandConnection, channelConnection, replicas, info, scripts, new AtomicReference<>());
    }

    public RedisAsyncCommands<byte[], byte[]> commands() {
        return commandConnection.async();
    }

    /** Queues a script call. The driver's thread obtains the call when it writes to the connection. */
    CompletionStage<List<?>> evalsha(Supplier<Call> call) {
        return send(command(commandConnection, call, false));
    }

    CompletionStage<List<?>> send(AsyncCommand<byte[], byte[], List<Object>> command) {
        var unused = commandConnection.dispatch(command);
        return command.thenApply(reply -> reply);
    }

    /** Returns an unsent call of a script, by its text or by its digest. */
    AsyncCommand<byte[], byte[], List<Object>> command(
            StatefulRedisConnection<byte[], byte[]> connection, Supplier<Call> call, boolean hasText) {
        return CountingCodec.of(connection)
                .script(
                        hasText ? CommandType.EVAL : CommandType.EVALSHA,
                        call,
                        kind -> hasText ? script(kind).text() : script(kind).digest());
    }

    private Script script(Kind kind) {
        return Objects.requireNonNull(scripts.get(kind));
    }

    /** Returns all connections except the command connection. */
    List<StatefulRedisConnection<byte[], byte[]>> otherConnections() {
        Confirmations confirmations = replicas.confirmations();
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

    /** Closes the connections, which fails all commands in flight. The result completes when they are closed. */
    CompletableFuture<Void> close() {
        return CompletableFuture.allOf(
                closeQuietly(commandConnection), closeQuietly(channelConnection), replicas.close());
    }

    public static CompletableFuture<Void> closeQuietly(StatefulConnection<?, ?> connection) {
        return connection.closeAsync().whenComplete((done, failure) -> {
            if (failure != null) {
                log.debug("Failed to close a connection", failure);
            }
        });
    }
}
