package io.distsync.cache;

import io.distsync.backend.CacheStore.Reply;
import io.distsync.cache.CacheLookup.Hit;
import io.distsync.cache.MemoryEntry.Content;
import io.distsync.cache.MemoryStripe.Watch;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One request to the store, which watches its key from its creation until its reply is handled. */
final class Exchange<V> {

    private final Levels<V> levels;
    private final CacheKey key;
    private final MemoryStripe<V> stripe;
    private final Watch watch;
    private final long sentAtNanos;

    /** Receives either a reply or the reason for its absence. */
    interface ReplyHandler<R> {
        R apply(@Nullable Reply reply, @Nullable Throwable failure);
    }

    Exchange(Levels<V> levels, CacheKey key) {
        this.levels = levels;
        this.key = key;
        sentAtNanos = levels.context.nanos();
        stripe = levels.memory.stripe(key.address());
        watch = stripe.watch(key.id());
    }

    <R> CompletableFuture<R> query(
            Supplier<CompletionStage<Reply>> request, Executor executor, ReplyHandler<R> handler) {
        if (levels.context.store().holdsValues()) {
            CompletionStage<Reply> sent = levels.invalidations.afterPending(key.address(), request);
            return handle(CacheContext.resumeOn(executor, sent.toCompletableFuture()), handler);
        }
        synchronized (stripe) { // memory has the only copy, so no reader may come between the token and the value
            return handle(request.get().toCompletableFuture(), handler);
        }
    }

    <R> CompletableFuture<R> handle(CompletableFuture<Reply> sent, ReplyHandler<R> handler) {
        return sent.handle((reply, failure) -> {
            try {
                if (failure != null) {
                    levels.invalidations.countFailure(failure);
                }
                return handler.apply(reply, failure);
            } finally {
                stripe.release(key.id(), watch);
            }
        });
    }

    /** Returns the value of the reply, or {@code null} if it has none that this node can use. */
    @Nullable
    Found<V> decode(Reply reply) {
        byte[] stored = reply.value();
        return stored == null || key.ambiguous() ? null : levels.encoding.decode(stored);
    }

    /** Returns and keeps the decoded value of the reply. Without one, returns the value in memory. */
    @Nullable
    Hit<V> current(Reply reply, @Nullable Found<V> decoded) {
        if (decoded == null) {
            return levels.memory.table.freshById(key);
        }
        keep(reply, decoded.value(), reply.timeToLive(), reply.settling());
        return decoded;
    }

    void keep(Reply reply, @Nullable V value, Duration timeToLive, boolean settling) {
        if (timeToLive.isZero()) {
            stripe.discard(key.id());
            return;
        }
        long expiresAt = sentAtNanos + timeToLive.toNanos();
        // An entry with a shortened time to live would be due for a refresh from the start.
        boolean refreshes = levels.refreshWindowNanos > 0 && value != null && !settling;
        long refreshAt = refreshes ? expiresAt - levels.refreshWindowNanos : Long.MAX_VALUE;
        long retainedUntil = expiresAt + levels.options.staleIfError().toNanos();
        stripe.keep(key, watch, reply.position(), new Content<>(value, refreshAt, expiresAt, retainedUntil));
    }
}
