package io.distsync.internal.write;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Calls the update functions of one topic, and detects a function that writes to its own topic. Thread-safe. */
final class FunctionCaller {

    /** The topics in whose functions a thread is. An empty list keeps no class loader reachable. */
    private static final ThreadLocal<List<FunctionCaller>> ENTERED = ThreadLocal.withInitial(() -> new ArrayList<>(2));

    private static final long NO_THREAD = -1;

    private final String topic;

    // These fields spare the single state the thread-local. A thread only looks for its own writes, so a stale read is
    // harmless.
    private long combinerId = NO_THREAD;
    private boolean hasRunOutsideLock;

    FunctionCaller(String topic) {
        this.topic = topic;
    }

    <T> T callUnderLock(UnaryOperator<T> function, T before) {
        combinerId = Thread.currentThread().getId();
        try {
            return call(function, before);
        } finally {
            combinerId = NO_THREAD;
        }
    }

    <T> T callOutsideLock(UnaryOperator<T> function, T before) {
        hasRunOutsideLock = true;
        List<FunctionCaller> entered = ENTERED.get();
        entered.add(this);
        try {
            return call(function, before);
        } finally {
            entered.remove(entered.size() - 1);
        }
    }

    private <T> T call(UnaryOperator<T> function, T before) {
        T after = function.apply(before);
        if (after == null) {
            throw new NullPointerException("the update function of topic '" + topic
                    + "' returned null; return the state unchanged, or delete it");
        }
        return after;
    }

    /** Rejects a write from inside an update function of the same topic, because the write could wait for the function. */
    void requireOutsideFunction() {
        if (combinerId == Thread.currentThread().getId()
                || (hasRunOutsideLock && ENTERED.get().contains(this))) {
            throw new IllegalStateException("an update function of topic '" + topic
                    + "' must not update its own topic: return the new state instead");
        }
    }
}
