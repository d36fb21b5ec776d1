package io.distsync.cache;

import io.distsync.backend.CacheStore.State;
import java.util.Collections;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** The state of the feed in each stripe, which all caches of a node share. */
final class FeedStates {

    /* Threads. The monitor orders the changes. Readers take no lock. */

    private final AtomicReferenceArray<Condition> conditions;
    private volatile CacheMode mode = CacheMode.LOCAL_ONLY;
    private CompletableFuture<Void> nextNormal = new CompletableFuture<>();

    /** The state of a stripe, and the time at which it was last known to be connected. */
    record Condition(State state, long feedLostAtNanos) {}

    FeedStates(int stripes) {
        Condition initial = new Condition(State.UNREACHABLE, Long.MIN_VALUE);
        conditions =
                new AtomicReferenceArray<>(Collections.nCopies(stripes, initial).toArray(Condition[]::new));
    }

    Condition of(int stripe) {
        return conditions.get(stripe);
    }

    /** Returns the mode of the worst stripe. */
    CacheMode mode() {
        return mode;
    }

    /**
     * Records a new state.
     *
     * @param apply runs before the mode changes, so that reads already behave as the reported mode says
     */
    synchronized void change(int stripe, State state, long sinceNanos, Consumer<Condition> apply) {
        Condition last = of(stripe);
        Condition next = new Condition(state, last.state() == State.CONNECTED ? sinceNanos : last.feedLostAtNanos());
        conditions.set(stripe, next);
        apply.accept(next);
        mode = IntStream.range(0, conditions.length())
                .mapToObj(each -> CacheRules.mode(of(each).state()))
                .max(Comparator.naturalOrder())
                .orElseThrow();
        if (mode == CacheMode.NORMAL) {
            nextNormal.complete(null);
            nextNormal = new CompletableFuture<>();
        }
    }

    /** Returns a future that completes when all stripes are connected. */
    synchronized CompletableFuture<Void> whenNormal() {
        return mode == CacheMode.NORMAL ? CompletableFuture.completedFuture(null) : nextNormal;
    }
}
