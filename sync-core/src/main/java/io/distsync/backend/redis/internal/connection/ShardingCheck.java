package io.distsync.backend.redis.internal.connection;

import io.distsync.backend.redis.internal.script.ScriptArguments;
import io.distsync.backend.redis.internal.script.Sharding;
import io.distsync.error.RejectedException;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.async.RedisAsyncCommands;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Checks that one address is sharded if and only if the node expects that. The two cases have different keys and channels,
 * and this check admits the nodes of only one of them.
 */
final class ShardingCheck {

    private static final String SCRIPT = "return 0";

    /** Each of these hash tags has its slot in another third of the slot range. */
    private static final List<String> TAGS = List.of("a", "b", "c");

    private static final String USE_CLUSTER = "use RedisSyncBackend.builder(RedisClusterClient, RedisURI), or"
            + " spring.data.redis.cluster.nodes with Spring Boot";

    static final String FOR_CACHES = ". A separate Redis for caches has this setting below sync.cache.redis";

    private ShardingCheck() {}

    static CompletionStage<?> run(RedisAsyncCommands<byte[], byte[]> commands, String prefix, Sharding expected) {
        byte[][] keys = TAGS.stream()
                .map(tag -> ScriptArguments.ascii(prefix + "kv:{" + tag + "}"))
                .toArray(byte[][]::new);
        return switch (expected) {
            case CLUSTER -> CompletableFuture.completedFuture(null); // the slot map has settled the question
            case NONE ->
                isSharded(commands, keys)
                        .exceptionally(undecided -> false)
                        .thenAccept(sharded -> rejectIf(
                                sharded,
                                "the keys of a script must share a slot. For a node of a Redis Cluster, "
                                        + USE_CLUSTER
                                        + ". For one address in front of all shards, set sync.redis.sharded=true, or call sharded() on the builder"
                                        + FOR_CACHES));
            case PROXY ->
                isSharded(commands, keys)
                        .thenAccept(sharded -> rejectIf(
                                !sharded,
                                "the server is not sharded, so other nodes could use it with other keys; remove sync.redis.sharded, or sharded() from the builder"
                                        + FOR_CACHES))
                        .thenCompose(
                                passed -> Stages.all(List.of(keys), key -> failsWith(Failures::isMoved, commands, key)))
                        .thenAccept(moved -> rejectIf(
                                moved.contains(true),
                                "the server has only some slots of a Redis Cluster; " + USE_CLUSTER));
        };
    }

    private static CompletionStage<Boolean> isSharded(RedisAsyncCommands<byte[], byte[]> commands, byte[][] keys) {
        return failsWith(failure -> Failures.isCrossSlot(failure) || Failures.isMoved(failure), commands, keys);
    }

    /** Runs an empty script. The result fails with any other failure. */
    private static CompletionStage<Boolean> failsWith(
            Predicate<Throwable> expected, RedisAsyncCommands<byte[], byte[]> commands, byte[]... keys) {
        return commands.eval(SCRIPT, ScriptOutputType.INTEGER, keys)
                .thenApply(reply -> false)
                .exceptionallyCompose(failure -> expected.test(failure)
                        ? CompletableFuture.completedFuture(true)
                        : CompletableFuture.failedFuture(failure));
    }

    private static void rejectIf(boolean condition, String reason) {
        if (condition) {
            throw new RejectedException(reason);
        }
    }
}
