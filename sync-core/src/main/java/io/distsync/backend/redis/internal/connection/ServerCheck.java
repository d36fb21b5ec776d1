package io.distsync.backend.redis.internal.connection;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.distsync.backend.redis.internal.script.Scripts;
import io.distsync.backend.redis.internal.script.Sharding;
import io.distsync.error.RejectedException;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import io.lettuce.core.pubsub.api.async.RedisPubSubAsyncCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Checks during the handshake that the server is of the expected kind and that the user has all required permissions. A
 * missing permission would otherwise appear late, as an applied commit that cannot be confirmed or as a subscription
 * that always fails.
 *
 * <p>Most users may not query their permissions, so the check sends harmless commands. It uses the channel connection,
 * which accepts all commands. It ignores other failures, because the rest of the handshake reports them.
 */
public final class ServerCheck {

    private static final String NO_SCRIPT = "0".repeat(40);
    private static final String WITHOUT_REPLICAS = ". Writes wait for a Redis replica. To accept that a failover loses"
            + " acknowledged writes, set sync.redis.replicas=0, or call waitForReplicas(0, timeout) on the builder";

    private final ServerScript permissionScript = new ServerScript(Scripts.load("rights.lua"), ScriptOutputType.VALUE);
    private final String prefix;
    private final String channels;
    private final Sharding sharding;
    private final boolean broadcast;

    /**
     * @param prefix the prefix of all keys
     * @param channels the prefix of all channels
     * @param sharding the expected kind of server
     * @param broadcast whether there is an outbox
     */
    public ServerCheck(String prefix, String channels, Sharding sharding, boolean broadcast) {
        this.prefix = prefix;
        this.channels = channels;
        this.sharding = sharding;
        this.broadcast = broadcast;
    }

    /**
     * Runs the check. A failure is a {@link RejectedException} that names all missing permissions or the kind of
     * server.
     */
    CompletionStage<Void> run(StatefulRedisPubSubConnection<byte[], byte[]> connection) {
        RedisPubSubAsyncCommands<byte[], byte[]> commands = connection.async();
        byte[] channel = ascii(channels + "{a}");
        List<CompletableFuture<String>> missing = new ArrayList<>();
        missing.add(missingForScripts(commands));
        missing.add(nameIfDenied(commands.evalsha(NO_SCRIPT, ScriptOutputType.VALUE, new byte[0][]), "EVALSHA"));
        if (sharding.hasSlots()) {
            missing.add(nameIfDenied(commands.ssubscribe(channel), "SSUBSCRIBE on channels " + channels + "*"));
            missing.add(nameIfDenied(commands.sunsubscribe(channel), "SUNSUBSCRIBE"));
        } else {
            missing.add(nameIfDenied(commands.subscribe(channel), "SUBSCRIBE on channels " + channels + "*"));
            missing.add(nameIfDenied(commands.unsubscribe(channel), "UNSUBSCRIBE"));
        }
        CompletionStage<?> kind = ShardingCheck.run(commands, prefix, sharding);
        return requireNone(missing, "").thenCompose(permitted -> kind.thenAccept(expected -> {}));
    }

    /** Runs the check for the connection of {@link Confirmations}. */
    CompletionStage<Void> runForReplicas(StatefulRedisConnection<byte[], byte[]> connection) {
        return requireNone(List.of(missingForReplicas(connection.async())), WITHOUT_REPLICAS);
    }

    private CompletionStage<Void> requireNone(List<CompletableFuture<String>> checks, String alternative) {
        return CompletableFuture.allOf(checks.toArray(CompletableFuture[]::new)).thenRun(() -> {
            String missing = checks.stream()
                    .map(CompletableFuture::join)
                    .filter(permission -> !permission.isEmpty())
                    .collect(Collectors.joining(", "));
            if (!missing.isEmpty()) {
                throw new RejectedException("NOPERM this user may not use " + missing + "; the rule ~" + prefix + "* &"
                        + prefix + "* +@all -@admin -@dangerous +info gives all rights that are needed" + alternative);
            }
        });
    }

    /** Returns the missing permissions for the keys of the prefix, as {@code rights.lua} reports them. */
    private CompletableFuture<String> missingForScripts(RedisPubSubAsyncCommands<byte[], byte[]> commands) {
        boolean sharded = sharding.hasSlots();
        CompletionStage<byte[]> reply = permissionScript.run(
                commands,
                ascii(prefix + "kv:{a}"),
                ascii(prefix),
                ascii(channels),
                ascii(sharded ? "SPUBLISH" : "PUBLISH"),
                ascii(sharded ? "SHARDNUMSUB" : "NUMSUB"),
                ascii(broadcast ? "yes" : "no"),
                ascii(sharded ? "yes" : "no"));
        return reply.handle((missing, failure) -> {
                    if (failure == null) {
                        return new String(missing, US_ASCII);
                    }
                    if (Failures.isUnknownCommand(failure)) {
                        throw new RejectedException("the server does not have EVAL; if it is a sentinel, use"
                                + " RedisURI.Builder.sentinel, or spring.data.redis.sentinel.nodes with Spring Boot");
                    }
                    if (Failures.isUnsupported(failure)) {
                        throw new RejectedException("it refuses a script: " + Failures.reason(failure));
                    }
                    return Failures.isPermissionDenied(failure) ? "EVAL" : "";
                })
                .toCompletableFuture();
    }

    private static CompletableFuture<String> missingForReplicas(RedisAsyncCommands<byte[], byte[]> commands) {
        return commands.waitForReplication(0, 0)
                .thenApply(count -> "")
                .exceptionally(failure -> {
                    if (Failures.isUnsupported(failure)) {
                        throw new RejectedException("it refuses WAIT: " + Failures.reason(failure) + WITHOUT_REPLICAS);
                    }
                    return Failures.isPermissionDenied(failure) ? "WAIT" : "";
                })
                .toCompletableFuture();
    }

    private static CompletableFuture<String> nameIfDenied(CompletionStage<?> attempt, String permission) {
        return attempt.handle(
                        (reply, failure) -> failure != null && Failures.isPermissionDenied(failure) ? permission : "")
                .toCompletableFuture();
    }

    private static byte[] ascii(String text) {
        return text.getBytes(US_ASCII);
    }
}
