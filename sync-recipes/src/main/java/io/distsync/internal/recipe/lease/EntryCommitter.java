package io.distsync.internal.recipe.lease;

import io.distsync.CommitBuilder;
import io.distsync.CommitOutcome;
import io.distsync.CommitOutcome.Committed;
import io.distsync.internal.recipe.lease.LeasedEntry.Write;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Sends the writes of {@linkplain LeasedEntry leased entries} to the store, one commit at a time. It reports the result
 * first to the entries and then to the recipe, which decides whether to retry. Internal: not for applications.
 *
 * @param <V> the type of the values
 */
public final class EntryCommitter<V> {

    /* Threads. The recipe calls all methods in its mailbox, and receives each result in a later task of that mailbox. */

    private final LeasedEntry.Context<V> context;
    private boolean inFlight;

    public EntryCommitter(LeasedEntry.Context<V> context) {
        this.context = context;
    }

    public boolean isInFlight() {
        return inFlight;
    }

    /**
     * Sends one commit, and later calls exactly one of the two callbacks.
     *
     * @param prepare adds checks, and any mutations that precede the writes
     * @param onReply receives the reply of the store, which may be a conflict
     * @throws IllegalStateException if a commit is in flight
     */
    public void commit(
            Consumer<CommitBuilder<V>> prepare,
            List<Write<V>> writes,
            Consumer<CommitOutcome<V>> onReply,
            Consumer<Throwable> onFailure) {
        if (inFlight) {
            throw new IllegalStateException("the previous commit is still in flight");
        }
        inFlight = true;
        long sentNanos = context.keeper().now();
        var unused = send(prepare, writes)
                .whenComplete((outcome, failure) -> context.mailbox().execute(() -> {
                    inFlight = false;
                    if (outcome instanceof Committed<V> committed) {
                        reportApplied(writes, committed, sentNanos);
                    } else {
                        writes.forEach(Write::failed);
                    }
                    if (failure == null) {
                        onReply.accept(outcome);
                    } else {
                        onFailure.accept(failure);
                    }
                }));
    }

    private CompletableFuture<CommitOutcome<V>> send(Consumer<CommitBuilder<V>> prepare, List<Write<V>> writes) {
        try {
            return context.map().commitAsync(prepare.andThen(commit -> writes.forEach(write -> write.addTo(commit))));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void reportApplied(List<Write<V>> writes, Committed<V> committed, long sentNanos) {
        int first = committed.written().size() - writes.size();
        for (int i = 0; i < writes.size(); i++) {
            writes.get(i).applied(committed.written().get(first + i), sentNanos);
        }
    }
}
