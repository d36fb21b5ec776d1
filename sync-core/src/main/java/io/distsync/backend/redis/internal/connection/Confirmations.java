package io.distsync.backend.redis.internal.connection;

import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.output.IntegerOutput;
import io.lettuce.core.protocol.AsyncCommand;
import io.lettuce.core.protocol.Command;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.CommandType;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Sends the commits that wait for Redis replicas, on a connection of their own (ADR 0014). A round is one request: the waiting commits, a
 * marker and one WAIT. Thread-safe.
 */
final class Confirmations {

    /* Threads. The monitor guards `inFlight` and `next`. No thread holds it while it sends commands or completes stages. */

    private static final int MAX_ROUNDS_IN_FLIGHT = 2;

    /**
     * From Redis 7.2 on, WAIT covers only the writes of its own connection, and a repeated commit or a check writes nothing. The marker rewrites
     * the head, because a migrating slot accepts no new key. The deletion, of a field that never exists, lets a full server accept it.
     */
    private static final String MARK = """
            local head = redis.pcall('HGET', KEYS[1], 'head')
            redis.pcall('HDEL', KEYS[1], 'wait')
            if type(head) == 'string' then
              redis.call('HSET', KEYS[1], 'head', head)
            else
              redis.call('SET', KEYS[1] .. ':wait', '', 'PX', 60000)
            end
            return 1""";

    private record Round(
            String markerKey, List<AsyncCommand<byte[], byte[], ?>> commands, CompletableFuture<Long> count) {}

    private final StatefulRedisConnection<byte[], byte[]> connection;
    private final int replicas;
    private final Duration timeout;

    private int inFlight;
    private @Nullable Round next;

    Confirmations(StatefulRedisConnection<byte[], byte[]> connection, int replicas, Duration timeout) {
        this.connection = connection;
        this.replicas = replicas;
        this.timeout = timeout;
    }

    StatefulRedisConnection<byte[], byte[]> connection() {
        return connection;
    }

    /**
     * Sends the commit with the next round, and returns the number of Redis replicas that have it.
     *
     * @param key the state key of the commit's topic; its slot must belong to the server
     */
    CompletionStage<Long> send(AsyncCommand<byte[], byte[], ?> commit, byte[] key) {
        Round round;
        synchronized (this) {
            round = next != null
                    ? next
                    : new Round(
                            new String(key, StandardCharsets.US_ASCII), new ArrayList<>(), new CompletableFuture<>());
            round.commands().add(commit);
            if (inFlight == MAX_ROUNDS_IN_FLIGHT) {
                next = round;
                return round.count();
            }
            inFlight++;
        }
        start(round);
        return round.count();
    }

    private void start(Round round) {
        var marker = command(CommandType.EVAL, arguments().add(MARK).add(1).add(round.markerKey()));
        var wait = command(CommandType.WAIT, arguments().add(replicas).add(timeout.toMillis()));
        round.commands().addAll(List.of(marker, wait));
        try {
            var unused = connection.dispatch(round.commands());
        } catch (RuntimeException e) {
            round.commands().forEach(command -> command.completeExceptionally(e));
        }
        var unused = marker.thenCombine(wait, (written, count) -> count).whenComplete((count, failure) -> {
            startNext();
            if (failure == null) {
                round.count().complete(count);
            } else {
                round.count().completeExceptionally(failure);
            }
        });
    }

    private void startNext() {
        Round waiting;
        synchronized (this) {
            waiting = next;
            next = null;
            inFlight -= waiting == null ? 1 : 0;
        }
        if (waiting != null) {
            start(waiting);
        }
    }

    private static CommandArgs<byte[], byte[]> arguments() {
        return new CommandArgs<>(ByteArrayCodec.INSTANCE);
    }

    private static AsyncCommand<byte[], byte[], Long> command(CommandType type, CommandArgs<byte[], byte[]> arguments) {
        return new AsyncCommand<>(new Command<>(type, new IntegerOutput<>(ByteArrayCodec.INSTANCE), arguments));
    }
}
