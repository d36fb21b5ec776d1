package io.distsync.backend.redis.internal.connection;

import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.async.RedisAsyncCommands;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Waits for Redis replicas to confirm the commits of one server, on a separate connection (ADR 0014). One round of WAIT
 * is in flight at a time, and all later commits share the next round. A commit therefore waits for at most two rounds,
 * and other requests do not wait.
 */
final class Confirmations {

    /*
     * Threads. Driver threads, and sometimes callers, call confirm(). The driver thread of this connection receives the
     * reply to a round, starts the next round and then completes the finished one. The monitor guards `roundInFlight`
     * and `next`. No thread holds it while it sends commands or completes stages.
     */

    private static final long MARKER_TTL_MILLIS = 60_000;

    private record Round(String markerKey, CompletableFuture<Long> count) {}

    private final StatefulRedisConnection<byte[], byte[]> connection;
    private final int replicas;
    private final Duration timeout;

    private boolean roundInFlight;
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
     * Returns the number of Redis replicas that have every write that preceded this call. The result fails if WAIT
     * fails.
     *
     * @param key a key of the commit; its slot must belong to the server
     */
    CompletionStage<Long> confirm(byte[] key) {
        Round joined;
        synchronized (this) {
            if (next != null) {
                return next.count();
            }
            joined = new Round(new String(key, StandardCharsets.US_ASCII) + ":wait", new CompletableFuture<>());
            if (roundInFlight) {
                next = joined;
                return joined.count();
            }
            roundInFlight = true;
        }
        startRound(joined);
        return joined.count();
    }

    /** Writes a marker first, because from Redis 7.2 on WAIT covers only the writes of its own connection. */
    @SuppressWarnings("deprecation") // Newer Lettuce prefers SET, but existing ACLs grant PSETEX.
    private void startRound(Round round) {
        CompletionStage<Long> counted;
        try {
            RedisAsyncCommands<byte[], byte[]> commands = connection.async();
            counted = commands.psetex(
                            round.markerKey().getBytes(StandardCharsets.US_ASCII), MARKER_TTL_MILLIS, new byte[0])
                    .thenCombine(commands.waitForReplication(replicas, timeout.toMillis()), (written, count) -> count);
        } catch (RuntimeException e) {
            counted = CompletableFuture.failedFuture(e);
        }
        counted.whenComplete((count, failure) -> {
            startNextRound();
            if (failure == null) {
                round.count().complete(count);
            } else {
                round.count().completeExceptionally(failure);
            }
        });
    }

    private void startNextRound() {
        Round waiting;
        synchronized (this) {
            waiting = next;
            next = null;
            roundInFlight = waiting != null;
        }
        if (waiting != null) {
            startRound(waiting);
        }
    }
}
