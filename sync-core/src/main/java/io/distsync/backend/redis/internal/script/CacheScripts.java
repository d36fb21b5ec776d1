package io.distsync.backend.redis.internal.script;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.distsync.backend.CacheStore.Reply;
import io.distsync.backend.redis.internal.script.Scripts.Script;
import io.lettuce.core.RedisNoScriptException;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.async.RedisAsyncCommands;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Runs the two scripts of caches on one connection. Their texts contain the incarnation of the server. */
public final class CacheScripts {

    /** The number of positions after the known one at which a put is valid. */
    public static final int PUT_WINDOW = 4_096;

    /** The position of a stripe that is unknown or does not exist. */
    public static final long NO_POSITION = 0;

    private static final int HEADER_BYTES = 13;
    private static final String GENERAL = Scripts.load("cache.lua");
    private static final String WRITE = Scripts.load("cache-write.lua");

    private final RedisAsyncCommands<byte[], byte[]> commands;
    private final int fingerprint;
    private final Script general;
    private final Script write;

    /** Sends the scripts to the server, ahead of all calls. */
    public CacheScripts(RedisAsyncCommands<byte[], byte[]> commands, String incarnation, boolean sharded) {
        this.commands = commands;
        fingerprint = ByteBuffer.wrap(Sha1.of(incarnation.getBytes(UTF_8))).getInt() >>> 1;
        general = resolve(GENERAL, sharded);
        write = resolve(WRITE, sharded);
        for (Script script : List.of(general, write)) {
            var unused = commands.eval(script.text(), ScriptOutputType.INTEGER, new byte[0][])
                    .exceptionallyCompose(
                            needsKey -> commands.scriptLoad(script.text()).thenApply(digest -> 0));
        }
    }

    private Script resolve(String source, boolean sharded) {
        String text = source.replace("@incarnation@", Integer.toString(fingerprint))
                .replace("@window@", Integer.toString(PUT_WINDOW))
                .replace("@publish@", sharded ? "SPUBLISH" : "PUBLISH");
        return new Script(text, HexFormat.of().formatHex(Sha1.of(text.getBytes(UTF_8))));
    }

    /** Runs an operation of {@code cache.lua} on an entry. */
    public CompletionStage<Reply> run(byte[][] keys, @Nullable Object... arguments) {
        return this.<List<?>>call(general, ScriptOutputType.MULTI, keys, encode(arguments))
                .thenApply(CacheScripts::parse);
    }

    /** Runs an operation of {@code cache.lua} on whole stripes, and returns a reply for each. */
    public CompletionStage<List<Reply>> runOnStripes(byte[][] keys, Object... arguments) {
        return this.<List<Long>>call(general, ScriptOutputType.MULTI, keys, encode(arguments))
                .thenApply(positions -> positions.stream()
                        .map(position -> new Reply(position, true))
                        .toList());
    }

    /** Runs {@code cache.lua} by its text, so that no retry can move the call behind later ones. */
    public CompletionStage<List<?>> runInOrder(byte[][] keys, Object... arguments) {
        return commands.eval(general.text(), ScriptOutputType.MULTI, keys, encode(arguments));
    }

    /**
     * Runs {@code cache-write.lua}. The script stores the entry as it arrives if the known position is still current.
     *
     * @param value the value of a put, or {@code null} for an eviction
     */
    public CompletionStage<Reply> write(
            byte[][] keys, byte @Nullable [] value, Duration timeToLive, long knownPosition) {
        ByteBuffer entry = ByteBuffer.allocate(HEADER_BYTES + (value == null ? 0 : value.length))
                .putDouble((double) (knownPosition == NO_POSITION ? NO_POSITION : knownPosition + 1))
                .put((byte) (value == null ? 'M' : 'V'))
                .putInt(fingerprint);
        if (value != null) {
            entry.put(value);
        }
        byte[][] arguments = {text(timeToLive).getBytes(US_ASCII), entry.array()};
        return this.<Long>call(write, ScriptOutputType.INTEGER, keys, arguments)
                .thenApply(position -> new Reply(Math.abs(position), position > 0));
    }

    private <R> CompletionStage<R> call(Script script, ScriptOutputType type, byte[][] keys, byte[][] arguments) {
        return commands.<R>evalsha(script.digest(), type, keys, arguments)
                .exceptionallyCompose(failure -> failure instanceof RedisNoScriptException
                        ? commands.<R>eval(script.text(), type, keys, arguments)
                        : CompletableFuture.<R>failedFuture(failure));
    }

    /** Encodes the arguments up to the first null. */
    private static byte[][] encode(@Nullable Object[] arguments) {
        byte[][] encoded = new byte[arguments.length][];
        for (int i = 0; i < arguments.length; i++) {
            Object argument = arguments[i];
            if (argument == null) {
                return Arrays.copyOf(encoded, i);
            }
            encoded[i] =
                    argument instanceof byte[] bytes ? bytes : text(argument).getBytes(US_ASCII);
        }
        return encoded;
    }

    private static String text(Object argument) {
        if (argument instanceof Boolean flag) {
            return flag ? "1" : "0";
        }
        return argument instanceof Duration time ? Long.toString(time.toMillis()) : argument.toString();
    }

    private static Reply parse(List<?> reply) {
        return new Reply(
                number(reply, 0),
                number(reply, 1) == 1,
                number(reply, 2),
                number(reply, 3) == 1,
                Duration.ofMillis(number(reply, 4)),
                reply.size() > 5 ? (byte[]) reply.get(5) : null);
    }

    private static long number(List<?> reply, int index) {
        return index < reply.size() ? (Long) reply.get(index) : 0;
    }
}
