package io.distsync.registry.balance;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Caches the table that a strategy computed for the most recent candidates. */
final class TableCache<T> {

    /*
     * Threads. Any thread reads. The first thread with new candidates computes the table while the others wait, because
     * all need it and it may take milliseconds. The computation performs no I/O.
     */

    private final Function<Candidates, T> compute;
    private volatile @Nullable Computed<T> last;

    TableCache(Function<Candidates, T> compute) {
        this.compute = compute;
    }

    T of(Candidates candidates) {
        Computed<T> computed = last;
        return computed != null && computed.from == candidates ? computed.value : rebuild(candidates);
    }

    private synchronized T rebuild(Candidates candidates) {
        Computed<T> computed = last;
        if (computed == null || computed.from != candidates) {
            computed = new Computed<>(candidates, compute.apply(candidates));
            last = computed;
        }
        return computed.value;
    }

    private record Computed<T>(Candidates from, T value) {}
}
