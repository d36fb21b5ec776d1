package io.distsync.testsupport.history;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A thread-safe recorder for concurrent calls. It reads one shared counter before each request and after each reply, so
 * the recorded order is consistent with real time.
 */
public final class HistoryRecorder<I, O> {

    private final AtomicLong clock = new AtomicLong();
    private final List<Operation<I, O>> operations = Collections.synchronizedList(new ArrayList<>());

    /** Records the start of a call. Call this just before sending the request. */
    public Call begin(int process, I input) {
        return new Call(process, input, clock.incrementAndGet());
    }

    /** Returns the operations recorded so far. */
    public List<Operation<I, O>> operations() {
        synchronized (operations) {
            return List.copyOf(operations);
        }
    }

    /** A call in flight. Call exactly one of its methods. */
    public final class Call {

        private final int process;
        private final I input;
        private final long called;

        private Call(int process, I input, long called) {
            this.process = process;
            this.input = input;
            this.called = called;
        }

        /** Records the result. */
        public void answered(O output) {
            operations.add(Operation.answered(process, input, output, called, clock.incrementAndGet()));
        }

        /** Records an unknown outcome. The call may have taken effect, or may do so later. */
        public void unknown() {
            operations.add(Operation.unanswered(process, input, called));
        }

        /** Omits the call from the history, because it had no effect. */
        public void notApplied() {}
    }
}
