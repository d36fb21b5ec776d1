package io.distsync.internal.write;

import io.distsync.backend.CommitResult;
import io.distsync.internal.concurrent.CombiningLock;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The writes of one {@code CommitAttempt}: one operation, or several that can share a commit. The attempt ends when none remains. */
final class Batch<T> {

    /*
     * Threads. The combiner owns all fields. Other threads may call size() and abort() once the pipeline has published the attempt. They may
     * see an older list, which is harmless because no list is ever modified.
     *
     * Loops on the path of a successful commit use an index, to avoid allocating an iterator.
     */

    /** Whether the batch has passed the window since the last failure. */
    boolean hasEntered;

    boolean awaitsRoom;

    private final CombiningLock<WriteOperation<T, ?>> queue;
    private List<WriteOperation<T, ?>> writes;

    /** @param queue takes back the operations that do not fit into the commit */
    Batch(CombiningLock<WriteOperation<T, ?>> queue, List<WriteOperation<T, ?>> writes) {
        this.queue = queue;
        this.writes = writes;
    }

    List<WriteOperation<T, ?>> writes() {
        return writes;
    }

    WriteOperation<T, ?> first() {
        return writes.get(0);
    }

    int size() {
        return writes.size();
    }

    boolean isEmpty() {
        return writes.isEmpty();
    }

    boolean allDone() {
        return writes.stream().allMatch(Operation::isDone);
    }

    @Nullable
    CommitOperation<T> explicitCommit() {
        return first() instanceof CommitOperation ? CommitOperation.cast(first()) : null;
    }

    /** Returns {@code false} if no write remains. */
    boolean set(List<WriteOperation<T, ?>> remaining) {
        writes = remaining;
        return !remaining.isEmpty();
    }

    void remove(List<? extends WriteOperation<T, ?>> leaving) {
        Set<WriteOperation<T, ?>> removed = Set.copyOf(leaving);
        writes = writes.stream().filter(write -> !removed.contains(write)).toList();
    }

    void keepFirst(int count) {
        if (count < writes.size()) {
            queue.requeue(writes.subList(count, writes.size()));
            writes = List.copyOf(writes.subList(0, count));
        }
    }

    /** Replaces the operations that have become late while the batch waited for the window. */
    void refill() {
        queue.requeue(writes);
        writes = List.copyOf(Batches.next(queue));
    }

    SheddingRule.Moment momentOfCommit() {
        return queue.hasQueued() ? SheddingRule.Moment.FULL_COMMIT : SheddingRule.Moment.LAST_COMMIT;
    }

    void removeDoneAndLate() {
        if (writes.size() > 1) {
            Batches.shedBacklogOfFunctions(writes, queue.hasQueued());
        }
        SheddingRule.Moment moment = momentOfCommit();
        for (int i = 0; i < writes.size(); i++) {
            if (writes.get(i).shedIfLate(moment)) {
                writes = writes.stream()
                        .filter(operation -> !operation.shedIfLate(moment))
                        .toList();
                return;
            }
        }
    }

    void complete(CommitResult.Committed committed) {
        for (int i = 0; i < writes.size(); i++) {
            writes.get(i).showToIterations(committed);
            writes.get(i).complete(committed);
        }
    }

    void abort() {
        writes.forEach(Operation::abort);
    }

    void endConfinement() {
        writes.forEach(Operation::endConfinement);
    }
}
