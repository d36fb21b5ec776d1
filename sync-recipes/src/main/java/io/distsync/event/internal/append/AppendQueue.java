package io.distsync.event.internal.append;

import io.distsync.event.AppendResult;
import io.distsync.internal.concurrent.AdaptiveYield;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The appends that wait for a commit. Any thread may add and await an append, and only the appender calls the other methods. */
final class AppendQueue {

    private final Queue<PendingAppend> arrivals = new ConcurrentLinkedQueue<>();
    private final Deque<PendingAppend> waiting = new ArrayDeque<>();
    private final AdaptiveYield yielding;
    private int expected;

    AppendQueue(AdaptiveYield yielding) {
        this.yielding = yielding;
    }

    void add(PendingAppend append) {
        arrivals.add(append);
    }

    AppendResult await(PendingAppend append) {
        return append.await(yielding);
    }

    /** Takes note of the blocked callers that are about to receive their results, because they often append again. */
    void expectCallersOf(List<PendingAppend> batch) {
        int callers = 0;
        for (PendingAppend each : batch) {
            callers += each.isAwaited() ? 1 : 0;
        }
        expected = collect() + callers;
    }

    /** Returns the next batch, which is empty if no append waits. The expected callers get a moment to join it. */
    List<PendingAppend> take(int maxPayloadBytes) {
        yielding.gather(() -> expected - collect());
        expected = 0;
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
