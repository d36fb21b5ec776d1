package io.distsync.backend.redis.internal.connection;

import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.async.RedisAsyncCommands;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A script that asks about the server and changes no data. */
record ServerScript(String text, ScriptOutputType output) {

    /**
     * Runs the script. It declares a key, because proxies route by keys and refuse a script without any. If the server does
     * not serve that key, because of its slot or the user's permissions, the script runs without it.
     */
    <R> CompletionStage<R> run(RedisAsyncCommands<byte[], byte[]> commands, byte[] key, byte[]... arguments) {
        return commands.<R>eval(text, output, new byte[][] {key}, arguments)
                .exceptionallyCompose(failure -> Failures.isWrongServer(failure) || Failures.isPermissionDenied(failure)
                        ? commands.<R>eval(text, output, new byte[0][], arguments)
                                .exceptionallyCompose(second -> CompletableFuture.failedFuture(failure))
                        : CompletableFuture.failedFuture(failure));
    }
}
