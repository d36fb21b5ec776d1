package io.distsync.cache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.distsync.backend.CacheStore;
import io.distsync.cache.Levels.Answer;
import io.distsync.cache.Levels.Intent;
import io.distsync.cache.Levels.Ticket;
import io.distsync.concurrent.Backoff;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Waits until a key has a value or the caller may load it. This limits both concurrent and repeated loads. */
final class Claims<V> {

    /* Threads. The steps of one Waiter run one after the other on its executor. No thread is blocked between them. */

    private static final Backoff POLL = new Backoff(Duration.ofMillis(2), Duration.ofMillis(50));
    private static final int MAX_PACED_KEYS = 10_000;
    /** A waiter that has lost this many tokens to other nodes loads anyway, so it cannot starve. */
    private static final int MAX_LOST_TOKENS = 3;

    private final Levels<V> levels;
    private final CacheContext context;
    private final CacheOptions options;
    private final Cache<String, Backlog> backlogs = Caffeine.newBuilder()
            .maximumSize(MAX_PACED_KEYS)
            .executor(Runnable::run)
            .build();

    /** The time at which the recent loads of a settling key would end at one per interval, and their last token. */
    private record Backlog(long endNanos, long token) {}

    Claims(Levels<V> levels) {
        this.levels = levels;
        context = levels.context;
        options = levels.options;
    }

    /**
     * Returns a value or a ticket.
     *
     * @param beforeRead runs before each read
     */
    CompletableFuture<Answer<V>> claim(CacheKey key, Intent intent, Executor executor, Runnable beforeRead) {
        Waiter waiter = new Waiter(key, intent, executor, beforeRead);
        Backlog backlog = backlogs.getIfPresent(key.id());
        Duration delay =
                backlog == null ? Duration.ZERO : CacheRules.reloadDelay(options, backlog.endNanos() - context.nanos());
        waiter.follow(delay.isZero() ? waiter.read() : waiter.readAfter(delay));
        return waiter.result;
    }

    /** Counts each token once, so that only evictions cause delays. */
    private void recordReload(Ticket ticket) {
        long now = context.nanos();
        long interval = options.reloadInterval().toNanos();
        backlogs.asMap()
                .merge(
                        ticket.key().id(),
                        new Backlog(now + interval, ticket.token()),
                        (last, first) -> last.token() == ticket.token()
                                ? last
                                : new Backlog(Math.max(last.endNanos(), now) + interval, ticket.token()));
    }

    private final class Waiter {

        final CompletableFuture<Answer<V>> result = new CompletableFuture<>();
        private final CacheKey key;
        private final Intent intent;
        private final Executor executor;
        private final Runnable beforeRead;
        private final long deadlineNanos;
        private long awaitedToken = CacheStore.NO_TOKEN;
        private int lostTokens;
        private int polls;

        Waiter(CacheKey key, Intent intent, Executor executor, Runnable beforeRead) {
            this.key = key;
            this.intent = intent;
            this.executor = executor;
            this.beforeRead = beforeRead;
            Duration renewals = intent == Intent.LOAD ? CacheRules.maxHold(options) : Duration.ZERO;
            deadlineNanos = context.nanos() + options.loadWait().plus(renewals).toNanos();
        }

        CompletableFuture<Answer<V>> read() {
            beforeRead.run();
            return levels.read(key, intent, executor);
        }

        CompletableFuture<Answer<V>> readAfter(Duration delay) {
            return context.delay(delay, executor).thenCompose(elapsed -> read());
        }

        void follow(CompletableFuture<Answer<V>> reading) {
            var unused = reading.whenComplete((answer, failure) -> {
                if (failure != null) {
                    result.completeExceptionally(failure);
                } else if (answer.hit() == null && keepsWaiting(answer.ticket())) {
                    follow(readAfter(POLL.delay(polls++)));
                } else {
                    if (answer.hit() == null && answer.ticket().settling()) {
                        recordReload(answer.ticket());
                    }
                    result.complete(answer);
                }
            });
        }

        private boolean keepsWaiting(Ticket ticket) {
            if (ticket.token() != awaitedToken) {
                awaitedToken = ticket.token();
                lostTokens++;
            }
            return !ticket.granted() && lostTokens <= MAX_LOST_TOKENS && context.nanos() < deadlineNanos;
        }
    }
}
