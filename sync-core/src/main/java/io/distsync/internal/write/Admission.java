package io.distsync.internal.write;

import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.internal.context.RequestWindow;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a batch waits for before its commit can be planned: the lines of its keys, the window, its turn, earlier reads and its entries,
 * in this order. Only the combiner uses this class.
 *
 * @param dismiss receives the functions whose callers have found no carrier
 */
record Admission<T>(
        TopicClient<T> client,
        CommitPlanner<T> planner,
        TurnKeeper<T> turns,
        KeyLines<T> lines,
        Consumer<List<FunctionOperation<T, ?>>> dismiss) {

    /** The batch has changed, and starts again at the first step. */
    private static final CompletableFuture<?> AGAIN = CompletableFuture.completedFuture(Boolean.TRUE);

    private record ReadReply(Set<String> keys, Page page) {}

    /** Returns {@code null} if the batch may be planned. Otherwise, the result of the future belongs to {@link #onArrival}. */
    @Nullable
    CompletableFuture<?> awaited(Batch<T> batch, boolean isRetry) {
        if (lines.isUsed() && batch.set(lines.admit(batch.writes(), planner.cache()))) {
            dismissAbsent(batch);
        }
        CompletableFuture<?> step = batch.isEmpty() ? AGAIN : room(batch);
        step = step == null ? turn(batch) : step;
        step = step == null ? earlierReads(batch) : step;
        return step == null ? entries(batch, isRetry) : step;
    }

    /** Takes what the batch has waited for. Returns whether other writes may have replaced those of the batch. */
    boolean onArrival(Batch<T> batch, @Nullable Object result) {
        if (result instanceof ReadReply read) {
            planner.cache().recordRead(read.keys(), read.page());
            planner.holderReads().onRead(batch.writes(), read.keys());
        } else if (result instanceof Turn) {
            batch.set(turns.afterWait(batch.writes()));
        } else if (result instanceof RequestWindow.Slot reserved) {
            reserved.release();
            batch.awaitsRoom = false;
            batch.refill();
            return true;
        }
        return false;
    }

    void dismissAbsent(Batch<T> batch) {
        List<FunctionOperation<T, ?>> absent = List.of();
        for (int i = 0; i < batch.size(); i++) {
            if (batch.writes().get(i) instanceof FunctionOperation<T, ?> function && function.isAbsent()) {
                absent = absent.isEmpty() ? new ArrayList<>() : absent;
                absent.add(function);
            }
        }
        if (!absent.isEmpty()) {
            turns.forget(absent);
            batch.remove(absent);
            dismiss.accept(absent);
        }
    }

    private @Nullable CompletableFuture<?> room(Batch<T> batch) {
        Throttle throttle = client.throttle();
        if (throttle == null) {
            return null;
        }
        CommitOperation<T> explicit = batch.explicitCommit();
        CompletableFuture<?> slot = throttle.enterWrite(
                explicit != null && explicit.onlyAppends(),
                batch.hasEntered || batch.first().isUnderWay());
        batch.hasEntered = true;
        batch.awaitsRoom = slot != null;
        if (batch.awaitsRoom && Batches.precedesLaterReads(batch.writes())) {
            throttle.order.holdLaterReads();
        }
        return slot;
    }

    /** Lets the reads continue that {@link #room} has held, unless the batch still waits there. */
    void releaseReads(Batch<T> batch) {
        Throttle throttle = client.throttle();
        if (throttle != null && !batch.awaitsRoom) {
            throttle.order.releaseReads();
        }
    }

    private @Nullable CompletableFuture<?> turn(Batch<T> batch) {
        var admitted = turns.admit(batch.writes());
        if (admitted == null) {
            return null;
        }
        return batch.set(admitted.batch()) ? admitted.turn() : AGAIN;
    }

    private @Nullable CompletableFuture<?> earlierReads(Batch<T> batch) {
        Throttle throttle = client.throttle();
        int ready = throttle == null ? batch.size() : throttle.sendEarlierReads(batch.writes());
        if (ready == batch.size()) {
            return null;
        }
        batch.keepFirst(Math.max(1, ready));
        batch.hasEntered = ready > 0;
        return batch.hasEntered ? null : AGAIN; // The reads before the first write need further room.
    }

    private @Nullable CompletableFuture<?> entries(Batch<T> batch, boolean isRetry) {
        if (batch.size() > 1) {
            batch.keepFirst(Batches.countFitting(batch.writes()));
        }
        List<WriteOperation<T, ?>> writes = batch.writes();
        if (lines.isUsed()) {
            planner.takeEntriesOf(writes);
        }
        if (!isRetry && client.isRemote()) {
            planner.startFromViews(writes);
        }
        Set<String> missing = planner.missingKeys(writes);
        Set<String> unconfirmed = planner.holderReads().unconfirmedKeys(writes);
        if (missing.isEmpty()) {
            return unconfirmed.isEmpty() ? null : read(unconfirmed);
        }
        missing.addAll(unconfirmed);
        planner.addKeysToRenew(writes, missing);
        return read(missing);
    }

    private CompletableFuture<ReadReply> read(Set<String> keys) {
        try {
            return client.read(Selection.keys(List.copyOf(keys)))
                    .thenApply(page -> new ReadReply(keys, page))
                    .toCompletableFuture();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
