package io.distsync.event.internal.append;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The appends that wait for a commit. Any thread may add an append, and only the appender calls the other methods. */
final class AppendQueue {

    private final Queue<PendingAppend> arrivals = new ConcurrentLinkedQueue<>();
    private final Deque<PendingAppend> waiting = new ArrayDeque<>();

    void add(PendingAppend append) {
        arrivals.add(append);
    }

    /** Returns the next batch, which is empty if no append waits. */
    List<PendingAppend> take(int maxPayloadBytes) {
        return collect() == 0 ? List.of() : AppendBatch.take(waiting, maxPayloadBytes);
    }

    void putBack(List<PendingAppend> unfinished) {
        for (int i = unfinished.size() - 1; i >= 0; i--) {
            waiting.addFirst(unfinished.get(i));
        }
    }

    private int collect() {
        for (PendingAppend next = arrivals.poll(); next != null; next = arrivals.poll()) {
            waiting.add(next);
        }
        return waiting.size();
    }
}
