package io.distsync.backend.redis;

import io.distsync.backend.redis.Scripts.Kind;
import io.distsync.backend.redis.Scripts.Script;
import io.distsync.error.BackendUnavailableException;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Begins sessions with a server: with a connection for commands, one for channels, and one for {@link Confirmations} if commits
 * wait for replicas, all to the same server, which has told its incarnation and taken the scripts made for it.
 */
final class Sessions {

    private static final byte[][] NO_KEYS = {};

    private final Connector connector;
    private final Scripts scripts;
    private final ServerSettings settings;

    Sessions(Connector connector, Scripts scripts, ServerSettings settings) {
        this.connector = connector;
        this.scripts = scripts;
        this.settings = settings;
    }

    String serverName() {
        return connector.name();
    }

    /**
     * Opens all connections and begins a session on them. When the result fails, by whomever, they are closed, or will be as
     * soon as they are made.
     */
    CompletableFuture<Session> open() {
        CompletableFuture<Session> opening = new CompletableFuture<>();
        CompletableFuture<StatefulRedisConnection<byte[], byte[]>> commands =
                closedIfLate(opening, connector::commands);
        CompletableFuture<StatefulRedisPubSubConnection<byte[], byte[]>> channels =
                closedIfLate(opening, connector::channels);
        CompletableFuture<Session> introduced = commands.thenCombine(
                        channels,
                        (first, second) -> connector
                                .check()
                                .passed(second)
                                .thenCompose(passed -> led(introduce(first, second), second)))
                .thenCompose(Function.identity());
        var unused = withConfirmations(opening, introduced).whenComplete((session, failure) -> {
            if (session == null) {
                opening.completeExceptionally(failure);
            } else {
                opening.complete(session);
            }
        });
        return opening;
    }

    /**
     * Begins another session on the connections of one, because the server has forgotten the scripts or may be another
     * incarnation.
     *
     * @param watched says when the server answers whether it confirmed its former incarnation a moment ago
     */
    CompletionStage<Session> introduceAgain(Session before, BooleanSupplier watched) {
        return identity(before.commands())
                .thenCompose(said -> begin(
                        before.commandConnection(),
                        before.channelConnection(),
                        before.confirmations(),
                        said.following(before.info(), watched.getAsBoolean())));
    }

    private CompletableFuture<Session> withConfirmations(
            CompletableFuture<Session> opening, CompletableFuture<Session> introduced) {
        return settings.replicas() == 0
                ? introduced
                : closedIfLate(opening, connector::commands)
                        .thenCompose(third -> led(introduced, third)
                                .thenApply(session -> session.confirmedBy(
                                        new Confirmations(third, settings.replicas(), settings.replicaTimeout()))));
    }

    /** The session, if another connection leads to the same server. */
    private static CompletionStage<Session> led(
            CompletionStage<Session> introduced, StatefulRedisConnection<byte[], byte[]> other) {
        return introduced.thenCombine(identity(other.async()), (session, identity) -> {
            if (!identity.incarnation().equals(session.info().incarnation())) {
                throw new BackendUnavailableException("the connections lead to different servers");
            }
            return session;
        });
    }

    private static <C extends StatefulConnection<byte[], byte[]>> CompletableFuture<C> closedIfLate(
            CompletableFuture<Session> opening, Supplier<CompletionStage<C>> connect) {
        CompletableFuture<C> connection = Failures.capture(connect).toCompletableFuture();
        var unused = opening.whenComplete((session, failure) -> {
            if (failure != null) {
                var ignored = connection.whenComplete((opened, other) -> {
                    if (opened != null) {
                        var unusedClosing = Session.closeQuietly(opened);
                    }
                });
            }
        });
        return connection;
    }

    private static CompletionStage<ServerInfo> identity(RedisAsyncCommands<byte[], byte[]> commands) {
        return commands.info().thenApply(ServerInfo::parse);
    }

    /** INFO does not tell when the append-only file is synced, and not every user may ask for the configuration. */
    private static CompletionStage<ServerInfo> durability(
            RedisAsyncCommands<byte[], byte[]> commands, ServerInfo said) {
        return said.hasAppendOnlyFile()
                ? commands.configGet(ServerInfo.APPEND_FSYNC)
                        .handle((found, refused) -> refused == null ? said.with(found) : said)
                : CompletableFuture.completedFuture(said);
    }

    /** Learns who the server is, and gives it the scripts for that. */
    private CompletionStage<Session> introduce(
            StatefulRedisConnection<byte[], byte[]> commands, StatefulRedisPubSubConnection<byte[], byte[]> channels) {
        return identity(commands.async()).thenCompose(said -> begin(commands, channels, null, said));
    }

    private CompletionStage<Session> begin(
            StatefulRedisConnection<byte[], byte[]> commands,
            StatefulRedisPubSubConnection<byte[], byte[]> channels,
            @Nullable Confirmations confirmations,
            ServerInfo said) {
        return durability(commands.async(), said).thenCompose(info -> {
            info.requireUsable(settings.clustered());
            Map<Kind, Script> texts = scripts.forIncarnation(info.incarnation(), info.former());
            return load(commands.async(), info, texts)
                    .thenApply(loaded -> new Session(commands, channels, confirmations, info, texts));
        });
    }

    private static CompletableFuture<Void> load(
            RedisAsyncCommands<byte[], byte[]> commands, ServerInfo info, Map<Kind, Script> texts) {
        List<CompletionStage<Void>> loads = new ArrayList<>();
        for (Script script : texts.values()) {
            loads.add(info.keepsScriptsToItself() ? load(commands, script) : evaluate(commands, script));
        }
        return CompletableFuture.allOf(
                loads.stream().map(CompletionStage::toCompletableFuture).toArray(CompletableFuture[]::new));
    }

    /** By SCRIPT LOAD, because newer servers evict the scripts of EVAL. By EVAL if the user may not use SCRIPT. */
    private static CompletionStage<Void> load(RedisAsyncCommands<byte[], byte[]> commands, Script script) {
        return commands.scriptLoad(script.text())
                .thenAccept(digest -> {})
                .exceptionallyCompose(refused -> evaluate(commands, script));
    }

    private static CompletionStage<Void> evaluate(RedisAsyncCommands<byte[], byte[]> commands, Script script) {
        return commands.eval(script.text(), ScriptOutputType.VALUE, NO_KEYS).thenAccept(answer -> {});
    }
}
