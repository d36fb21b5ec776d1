package io.distsync.cache;

import io.distsync.backend.CacheStore;
import io.distsync.cache.CacheLookup.Hit;
import io.distsync.cache.Levels.Answer;
import io.distsync.cache.Levels.Intent;
import io.distsync.cache.Levels.Ticket;
import io.distsync.internal.concurrent.Backoff;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Waits until a key has a value or the caller may load it. This limits both concurrent and repeated loads.
 *
 * <p>The waiters of a key share one poll of the store. A poll may be older than a waiter that joins it, so that waiter
 * learns from it only whether to keep waiting. Its result comes from memory, or else from a read of its own.
 */
final class Claims<V> {

    /* Threads. The steps of one Waiter run one after the other on its executor. No thread is blocked between them. */

    private static final Backoff POLL = new Backoff(Duration.ofMillis(2), Duration.ofMillis(50));
    /** A waiter that has lost this many tokens to other nodes loads anyway, so it cannot starve. */
    private static final int MAX_LOST_TOKENS = 3;

    private final Levels<V> levels;
    private final CacheContext context;
    private final CacheOptions options;
    private final ConcurrentHashMap<String, Poll<V>> polls = new ConcurrentHashMap<>();

    /** A read that is scheduled or in flight, and the number of reads before it. */
    private record Poll<V>(int round, CompletableFuture<Answer<V>> answer) {}

    Claims(Levels<V> levels) {
        this.levels = levels;
        context = levels.context;
        options = levels.options;
    }

    /**
     * Returns a value or a ticket.
     *
     * @param beforeRead runs before each read of the store or of memory
     */
    CompletableFuture<Answer<V>> claim(CacheKey key, Intent intent, Executor executor, Runnable beforeRead) {
        Waiter waiter = new Waiter(key, intent, executor, beforeRead);
        waiter.start(context.reloads().delay(key.address(), options, context.nanos()));
        return waiter.result;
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
        private int round;

        Waiter(CacheKey key, Intent intent, Executor executor, Runnable beforeRead) {
            this.key = key;
            this.intent = intent;
            this.executor = executor;
            this.beforeRead = beforeRead;
            Duration renewals = intent == Intent.LOAD ? CacheRules.maxHold(options) : Duration.ZERO;
            deadlineNanos = context.nanos() + options.loadWait().plus(renewals).toNanos();
        }

        void start(Duration delay) {
            then(after(delay), elapsed -> poll());
        }

        private void poll() {
            Poll<V> own = new Poll<>(round, new CompletableFuture<>());
            Poll<V> other = polls.putIfAbsent(key.id(), own);
            if (other != null) {
                round = Math.max(round, other.round());
                then(CacheContext.resumeOn(executor, other.answer()), this::onSharedAnswer);
                return;
            }
            // Publishes the answer before handling it, because a loader on this thread would delay the other waiters.
            then(
                    after(round == 0 ? Duration.ZERO : POLL.delay(round - 1))
                            .thenCompose(elapsed -> read())
                            .whenComplete((answer, failure) -> publish(own, answer, failure)),
                    this::onOwnAnswer);
        }

        private void publish(Poll<V> poll, Answer<V> answer, @Nullable Throwable failure) {
            polls.remove(key.id());
            if (failure == null) {
                poll.answer().complete(answer);
            } else {
                poll.answer().completeExceptionally(failure);
            }
        }

        private void onSharedAnswer(Answer<V> answer) {
            Ticket ticket = answer.ticket();
            boolean held = answer.hit() == null && (!ticket.granted() || ticket.first());
            beforeRead.run();
            Hit<V> hit = levels.memory.table.freshById(key);
            if (hit != null) {
                result.complete(new Answer<>(hit, ticket));
            } else if (held && keepsWaiting(ticket)) {
                pollAgain();
            } else {
                then(read(), this::onOwnAnswer);
            }
        }

        private void onOwnAnswer(Answer<V> answer) {
            Ticket ticket = answer.ticket();
            if (answer.hit() == null && !ticket.granted() && keepsWaiting(ticket)) {
                pollAgain();
                return;
            }
            if (answer.hit() == null && ticket.settling()) {
                context.reloads().countLoad(key.address(), ticket.token(), options, context.nanos());
            }
            result.complete(answer);
        }

        private void pollAgain() {
            round++;
            poll();
        }

        private CompletableFuture<Answer<V>> read() {
            beforeRead.run();
            return levels.read(key, intent, executor);
        }

        private CompletableFuture<Void> after(Duration delay) {
            return delay.isZero() ? CompletableFuture.completedFuture(null) : context.delay(delay, executor);
        }

        /** Runs the next step. A failure of either step ends the wait. */
        private <T> void then(CompletableFuture<T> step, Consumer<T> next) {
            var unused = step.thenAccept(next).exceptionally(failure -> {
                result.completeExceptionally(failure);
                return null;
            });
        }

        private boolean keepsWaiting(Ticket ticket) {
            if (ticket.token() != awaitedToken) {
                awaitedToken = ticket.token();
                lostTokens++;
            }
            return lostTokens <= MAX_LOST_TOKENS && context.nanos() < deadlineNanos;
        }
    }
}
