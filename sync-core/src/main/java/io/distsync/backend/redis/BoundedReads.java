package io.distsync.backend.redis;

import io.distsync.backend.redis.internal.connection.ConcurrencyLimit;
import io.distsync.backend.redis.internal.script.Replies;
import io.distsync.backend.redis.internal.script.Scripts;
import io.distsync.error.BackendUnavailableException;
import io.distsync.internal.concurrent.MemoryBudget;
import io.distsync.internal.message.Text;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;

/**
 * Bounds the bytes that the reads of snapshots and logs have in flight. Commits, renewals and heartbeats share the connection, so
 * they wait for at most these bytes. Redis buffers no more for them either.
 */
final class BoundedReads {

    /*
     * The size of a reply is unknown in advance. Each request therefore names an allowance, and the script replies with only the size
     * if the reply would exceed it. The read then waits until that size fits into the window, and is sent again.
     *
     * While the window has room, a read is allowed a whole page, and needs one round trip. Otherwise it first tries a small allowance
     * outside the window, so that many small reads run in parallel and never queue behind large ones.
     */

    /** This many reads take a server a few milliseconds. Ten thousand subscriptions that start together would block it for seconds. */
    private static final int MAX_SMALL_READS = 128;

    private static final int SMALL_BYTES = 4 << 10;

    /** A link of 80 Mbit/s carries the window in 0.2 s. At a distance of 10 ms, the window permits 200 MB/s. */
    private static final int WINDOW_BYTES = 4 * Scripts.PAGE_BYTES;

    /** A follower repeats a read after 30 seconds. Without this limit, a long queue would carry only replies that nobody awaits. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(20);

    private final ConcurrencyLimit small = new ConcurrencyLimit((long) MAX_SMALL_READS * SMALL_BYTES);
    private final ConcurrencyLimit window = new ConcurrencyLimit(WINDOW_BYTES);
    private final MemoryBudget budget;
    private final TimeSource time;

    BoundedReads(MemoryBudget budget, TimeSource time) {
        this.budget = budget;
        this.time = time;
    }

    /**
     * Returns the reply to a read of unknown size.
     *
     * @param request runs the script with the given allowance in bytes
     */
    CompletionStage<List<?>> read(LongFunction<CompletionStage<List<?>>> request) {
        return window.hasRoomFor(Scripts.PAGE_BYTES)
                ? readFullPage(request)
                : submit(small, SMALL_BYTES, time.nanos(), request);
    }

    /** Returns the reply to a read that probably fills a page. */
    CompletionStage<List<?>> readFullPage(LongFunction<CompletionStage<List<?>>> request) {
        return submit(window, Scripts.PAGE_BYTES, time.nanos(), request);
    }

    private CompletionStage<List<?>> submit(
            ConcurrencyLimit limit, long allowance, long sinceNanos, LongFunction<CompletionStage<List<?>>> request) {
        boolean isDelayed = !limit.hasRoomFor(allowance);
        return limit.submit(allowance, () -> send(allowance, sinceNanos, request))
                .thenCompose(reply -> {
                    if (isDelayed) {
                        budget.countDelayedRead();
                    }
                    long size = Replies.withheldBytes(reply);
                    if (size > 0) {
                        return submit(window, size + size / 8, sinceNanos, request); // The data may grow meanwhile.
                    }
                    return CompletableFuture.completedFuture(reply);
                });
    }

    private CompletionStage<List<?>> send(
            long allowance, long sinceNanos, LongFunction<CompletionStage<List<?>>> request) {
        if (time.nanos() - sinceNanos > MAX_WAIT.toNanos()) {
            throw new BackendUnavailableException("the read has waited behind other reads for " + Text.of(MAX_WAIT)
                    + "; the connection to Redis is too slow for the views of this node");
        }
        CompletionStage<List<?>> sent = request.apply(allowance);
        var unused = budget.charge(allowance); // The read proceeds anyway, because it is the remedy for a full buffer.
        return sent.whenComplete((reply, failure) -> budget.refund(allowance));
    }
}
