package io.distsync.backend.support;

import io.distsync.backend.History;
import io.distsync.backend.Page;
import io.distsync.internal.backend.feed.Commits;
import io.distsync.internal.concurrent.MemoryBudget;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.ToLongFunction;

/**
 * Charges the replies for subscriptions to the budget of the node while their callbacks run. The backend limits the number
 * and the size of these replies, so a read never waits for the budget. Thread-safe.
 */
final class ChargedReplies {

    private final MemoryBudget budget;

    ChargedReplies(MemoryBudget budget) {
        this.budget = budget;
    }

    CompletionStage<Page> ofEntries(CompletionStage<Page> read) {
        return charge(
                read,
                page -> page.entries().stream()
                        .mapToLong(entry -> Math.max(0, entry.payload().knownSize()))
                        .sum());
    }

    CompletionStage<History> ofLog(CompletionStage<History> read) {
        return charge(read, history -> history instanceof History.Changes page ? Commits.bytes(page.changes()) : 0);
    }

    private <R> CompletionStage<R> charge(CompletionStage<R> read, ToLongFunction<R> size) {
        CompletableFuture<R> result = new CompletableFuture<>();
        read.whenComplete((reply, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
                return;
            }
            long bytes = size.applyAsLong(reply);
            var unused = budget.charge(bytes);
            result.complete(reply);
            budget.refund(bytes);
        });
        return result;
    }
}
