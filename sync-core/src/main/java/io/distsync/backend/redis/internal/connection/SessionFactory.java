package io.distsync.backend.redis.internal.connection;

import io.distsync.backend.redis.internal.script.Scripts;
import io.distsync.backend.redis.internal.script.Scripts.Kind;
import io.distsync.backend.redis.internal.script.Scripts.Script;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.RejectedException;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Creates sessions. The handshake opens the connections, runs the {@link ServerCheck}, reads the incarnation of the
 * server and loads those scripts for that incarnation that the server lacks.
 */
public final class SessionFactory {

    private static final byte[][] NO_KEYS = {};

    private final Connector connector;
    private final Scripts scripts;
    private final ServerSettings settings;

    public SessionFactory(Connector connector, Scripts scripts, ServerSettings settings) {
        this.connector = connector;
        this.scripts = scripts;
        this.settings = settings;
    }

    Connector connector() {
        return connector;
    }

    String serverName() {
        return connector.name();
    }

    /**
     * Opens the connections and runs the handshake. The caller may abort by failing the result. After any failure, all
     * connections are closed, including those that open later.
     */
    CompletableFuture<Session> open() {
        CompletableFuture<Session> opening = new CompletableFuture<>();
        CompletableFuture<StatefulRedisConnection<byte[], byte[]>> commands = connectFor(opening, connector::commands);
        CompletableFuture<StatefulRedisPubSubConnection<byte[], byte[]>> channels =
                connectFor(opening, connector::channels);
        CompletableFuture<Session> pending = commands.exceptionallyCompose(failure -> clearerFailure(failure, channels))
                .thenCombine(
                        channels,
                        (first, second) -> connector
                                .check()
                                .run(second)
                                .thenCompose(passed -> requireSameServer(handshake(first, second), second)))
                .thenCompose(Function.identity());
        var unused = pending.thenCompose(session -> session.replicas().onInfo(session.info())
                        ? connectForReplicas(session, opening)
                        : CompletableFuture.completedFuture(session))
                .whenComplete((session, failure) -> {
                    if (session == null) {
                        opening.completeExceptionally(failure);
                    } else {
                        opening.complete(session);
                    }
                });
        return opening;
    }

    /**
     * Creates a session on existing connections, after the server has lost the scripts or changed its id.
     *
     * @param recentlyConfirmed whether a recent heartbeat confirmed the previous id; evaluated when the server replies
     */
    CompletionStage<Session> refresh(Session previous, BooleanSupplier recentlyConfirmed) {
        return readInfo(previous.commands())
                .thenCompose(reported -> createSession(
                        previous.commandConnection(),
                        previous.channelConnection(),
                        previous.replicas(),
                        reported.asSuccessorOf(previous.info(), recentlyConfirmed.getAsBoolean())));
    }

    /** Reads the settings of the server again. It omits a command that the server has denied, because Redis logs each denial. */
    CompletionStage<ServerInfo> readAgain(Session session, ServerInfo before) {
        boolean isDenied = before.hasAppendOnlyFile() && !before.fields().containsKey(ServerInfo.APPEND_FSYNC);
        CompletionStage<ServerInfo> reported = readInfo(session.commands());
        return isDenied ? reported : reported.thenCompose(info -> withFsyncSetting(session.commands(), info));
    }

    /** Lettuce sometimes reports a refused handshake as a closed connection. The other connection then has the server's reply. */
    private <C> CompletionStage<C> clearerFailure(Throwable failure, CompletionStage<?> other) {
        CompletionStage<C> failed = CompletableFuture.failedFuture(failure);
        return Failures.ofServer(serverName(), failure) instanceof RejectedException
                ? failed
                : other.thenCompose(opened -> failed);
    }

    /**
     * Opens the connection on which commits wait for Redis replicas.
     *
     * @param opening closes the connection if it fails
     */
    CompletionStage<Session> connectForReplicas(Session session, CompletableFuture<Session> opening) {
        return connectFor(opening, connector::commands)
                .thenCompose(third -> connector
                        .check()
                        .runForReplicas(third)
                        .thenCompose(passed -> requireSameServer(CompletableFuture.completedFuture(session), third))
                        .thenApply(same -> {
                            session.replicas().use(third);
                            return session;
                        }));
    }

    /** Returns the session, or fails if the other connection leads to a different server. */
    private CompletionStage<Session> requireSameServer(
            CompletionStage<Session> pending, StatefulRedisConnection<byte[], byte[]> other) {
        return pending.thenCombine(readInfo(other.async()), (session, identity) -> {
            if (!identity.mayBeSameProcess(session.info())) {
                throw new BackendUnavailableException("the connections lead to different servers");
            }
            return session;
        });
    }

    private static <C extends StatefulConnection<byte[], byte[]>> CompletableFuture<C> connectFor(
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

    private CompletionStage<ServerInfo> readInfo(RedisAsyncCommands<byte[], byte[]> commands) {
        return commands.info().thenApply(ServerInfo::parse).thenApply(settings.identity()::apply);
    }

    /** Adds the {@code appendfsync} setting, which INFO lacks, if the user may read the configuration. */
    private static CompletionStage<ServerInfo> withFsyncSetting(
            RedisAsyncCommands<byte[], byte[]> commands, ServerInfo reported) {
        return reported.hasAppendOnlyFile()
                ? commands.configGet(ServerInfo.APPEND_FSYNC)
                        .handle((found, denied) -> denied == null ? reported.with(found) : reported)
                : CompletableFuture.completedFuture(reported);
    }

    private CompletionStage<Session> handshake(
            StatefulRedisConnection<byte[], byte[]> commands, StatefulRedisPubSubConnection<byte[], byte[]> channels) {
        return readInfo(commands.async())
                .thenCompose(reported -> createSession(commands, channels, new Replicas(settings), reported));
    }

    private CompletionStage<Session> createSession(
            StatefulRedisConnection<byte[], byte[]> commands,
            StatefulRedisPubSubConnection<byte[], byte[]> channels,
            Replicas replicas,
            ServerInfo reported) {
        return withFsyncSetting(commands.async(), reported).thenCompose(info -> {
            info.requireUsable(settings.clustered());
            if (!settings.acceptsEviction().get()) {
                info.requireNoEviction();
                settings.acceptsEviction().set(true);
            }
            Map<Kind, Script> texts = scripts.forIncarnation(info.incarnation(), info.former());
            return loadMissing(commands.async(), info, List.copyOf(texts.values()))
                    .thenApply(loaded -> new Session(commands, channels, replicas, info, texts));
        });
    }

    /** A digest covers the incarnation, so a script of another incarnation never counts as present. */
    private static CompletableFuture<Void> loadMissing(
            RedisAsyncCommands<byte[], byte[]> commands, ServerInfo info, List<Script> texts) {
        CompletionStage<List<Boolean>> existing =
                commands.scriptExists(texts.stream().map(Script::digest).toArray(String[]::new));
        return CompletableFuture.allOf(IntStream.range(0, texts.size())
                .mapToObj(i -> existing.thenApply(found -> found.get(i))
                        .exceptionallyCompose(denied -> probe(commands, texts.get(i)))
                        .thenCompose(exists ->
                                exists ? CompletableFuture.completedFuture(null) : load(commands, info, texts.get(i)))
                        .toCompletableFuture())
                .toArray(CompletableFuture[]::new));
    }

    /** Finds out whether the server has a script, for a user who may not run SCRIPT. Without keys, a script has no effect. */
    private static CompletionStage<Boolean> probe(RedisAsyncCommands<byte[], byte[]> commands, Script script) {
        return commands.evalsha(script.digest(), ScriptOutputType.VALUE, NO_KEYS)
                .handle((reply, failure) -> failure == null);
    }

    /** Prefers SCRIPT LOAD, because newer servers evict scripts that EVAL has loaded. Uses EVAL if SCRIPT is denied. */
    private static CompletionStage<Void> load(
            RedisAsyncCommands<byte[], byte[]> commands, ServerInfo info, Script script) {
        if (!info.loadsScriptsLocally()) {
            return evaluate(commands, script);
        }
        return commands.scriptLoad(script.text())
                .thenAccept(digest -> {})
                .exceptionallyCompose(denied -> evaluate(commands, script));
    }

    private static CompletionStage<Void> evaluate(RedisAsyncCommands<byte[], byte[]> commands, Script script) {
        return commands.eval(script.text(), ScriptOutputType.VALUE, NO_KEYS).thenAccept(reply -> {});
    }
}
