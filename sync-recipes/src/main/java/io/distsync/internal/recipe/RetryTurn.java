package io.distsync.internal.recipe;

import io.distsync.SyncMap;
import io.distsync.backend.Turns;
import io.distsync.error.NotAppliedException;
import io.distsync.internal.service.RecipeMap;
import io.distsync.time.Scheduler;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The place in the store's {@link Turns} for one call of a recipe that reads, decides and commits in a loop. The place is for a
 * key that is never written. The recipe's commits check that this {@linkplain #keyOf key} is absent, so a node that always wins
 * learns from their replies that others wait.
 */
public final class RetryTurn implements AutoCloseable {

    /* Threads. One thread at a time calls the methods. Replies repeat the request. */

    private final RecipeMap<?> map;
    private final String subject;
    private final long deadlineNanos;
    private Turns.@Nullable Place place;
    private boolean attempted;
    private volatile boolean closed;

    /** @param subject names what the nodes contend for, within the map */
    public RetryTurn(SyncMap<?> map, String subject, long deadlineNanos) {
        this.map = RecipeMap.of(map);
        this.subject = subject;
        this.deadlineNanos = deadlineNanos;
    }

    /** Creates a turn that waits for at most the service's timeout. */
    public RetryTurn(SyncMap<?> map, String subject) {
        this(map, subject, RecipeMap.of(map).deadlineNanos());
    }

    /** Returns a short key. Subjects with the same key only share their turns. */
    public static String keyOf(String subject) {
        return "~" + Integer.toHexString(subject.hashCode());
    }

    /** Returns whether a node was waiting at the last commit that checked the subject's key. */
    public static boolean isContended(SyncMap<?> map, String subject) {
        Optional<Turns> turns = RecipeMap.of(map).turns();
        return turns.isPresent() && turns.get().isContended(map.topic().name(), keyOf(subject));
    }

    /** Waits for the turn, unless this is the first attempt and no node waits. Returns whether time is left. */
    public boolean awaitAttempt() {
        if (remainingNanos() > 0 && (attempted || isContended(map, subject))) {
            try {
                request().get(remainingNanos(), TimeUnit.NANOSECONDS);
            } catch (ExecutionException | TimeoutException e) {
                return false;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new NotAppliedException("interrupted while waiting for other writers; nothing was written", e);
            }
        }
        attempted = true;
        return remainingNanos() > 0;
    }

    /** Takes or renews the place. The future completes with the turn, after the deadline, or if the store grants no turns. */
    public CompletableFuture<Void> request() {
        CompletableFuture<Void> started = new CompletableFuture<>();
        map.turns()
                .ifPresentOrElse(
                        turns -> {
                            place = place == null ? map.newPlace(keyOf(subject)) : place;
                            repeat(turns, place, started);
                        },
                        () -> started.complete(null));
        return started;
    }

    private void repeat(Turns turns, Turns.Place own, CompletableFuture<Void> started) {
        Scheduler.Cancellable silence = map.timer().schedule(() -> started.complete(null), Turns.PLACE_LIFETIME);
        var unused = CompletableFuture.completedFuture(own)
                .thenCompose(turns::request)
                .whenComplete((turn, failure) -> {
                    silence.cancel();
                    if (closed) {
                        turns.leave(own); // The request may have created the place again.
                    } else if (failure != null || turn.isPresent() || remainingNanos() <= 0) {
                        started.complete(null);
                    } else if (!started.isDone()) {
                        repeat(turns, own, started);
                    }
                });
    }

    private long remainingNanos() {
        return deadlineNanos - map.time().nanos();
    }

    @Override
    public void close() {
        Turns.Place own = place;
        place = null;
        closed = true;
        if (own != null) {
            map.turns().ifPresent(turns -> turns.leave(own));
        }
    }
}
