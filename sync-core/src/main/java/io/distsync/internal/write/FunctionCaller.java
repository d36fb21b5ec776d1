package io.distsync.internal.write;

import java.util.function.UnaryOperator;

/** Calls the update functions of one topic, and detects a function that writes to its own topic. */
final class FunctionCaller {

    /* Threads. Only the combiner calls functions. Any thread may call requireOutsideFunction(). */

    private static final long NO_THREAD = -1;

    private final String topic;

    /** The thread inside an update function. A thread only compares this with its own id, so a stale read is harmless. */
    private long functionThreadId = NO_THREAD;

    FunctionCaller(String topic) {
        this.topic = topic;
    }

    <T> T call(UnaryOperator<T> function, T before) {
        functionThreadId = Thread.currentThread().getId();
        try {
            T after = function.apply(before);
            if (after == null) {
                throw new NullPointerException("the update function of topic '" + topic
                        + "' returned null; return the state unchanged, or delete it");
            }
            return after;
        } finally {
            functionThreadId = NO_THREAD;
        }
    }

    /** Rejects a write from inside an update function of the same topic, because the write would wait for the function. */
    void requireOutsideFunction() {
        if (functionThreadId == Thread.currentThread().getId()) {
            throw new IllegalStateException("an update function of topic '" + topic
                    + "' must not update its own topic: return the new state instead");
        }
    }
}
