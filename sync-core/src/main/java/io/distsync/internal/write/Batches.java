package io.distsync.internal.write;

import io.distsync.internal.concurrent.CombiningLock;
import io.distsync.internal.context.Dispatcher;
import io.distsync.version.Limits;
import java.util.ArrayList;
import java.util.List;

/** Forms batches from the queue of a pipeline. A batch is one operation, or several that can share a commit. */
final class Batches {

    private Batches() {}

    /** Removes the next batch from the queue. The batch is empty if another thread has emptied the queue first. */
    static <T> List<WriteOperation<T, ?>> next(CombiningLock<WriteOperation<T, ?>> queue) {
        WriteOperation<T, ?> first = queue.poll();
        return first == null ? List.of() : extend(List.of(first), queue);
    }

    /** Returns the batch, followed by the queued operations that can join it. */
    static <T> List<WriteOperation<T, ?>> extend(
            List<WriteOperation<T, ?>> batch, CombiningLock<WriteOperation<T, ?>> queue) {
        if (!batch.get(0).sharesCommit() || !queue.hasQueued()) {
            return batch;
        }
        List<WriteOperation<T, ?>> extended = new ArrayList<>(batch);
        while (extended.size() < Limits.MAX_MUTATIONS) {
            WriteOperation<T, ?> next = queue.poll();
            if (next == null) {
                break;
            }
            if (!next.sharesCommit()) {
                queue.requeue(List.of(next));
                break;
            }
            extended.add(next);
        }
        return extended;
    }

    /** Runs the task on a waiting caller of the batch, or on the dispatcher if no caller waits. */
    static <T> void handOff(List<WriteOperation<T, ?>> batch, Dispatcher dispatcher, Runnable task) {
        for (int i = 0; i < batch.size(); i++) {
            if (batch.get(i).tryRunOnCaller(task)) {
                return;
            }
        }
        dispatcher.execute(task);
    }
}
