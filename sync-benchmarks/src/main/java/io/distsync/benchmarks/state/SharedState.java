package io.distsync.benchmarks.state;

import io.distsync.benchmarks.runner.Checks;
import java.util.List;
import java.util.function.LongConsumer;

/** One node's access to the state of one topic. */
public interface SharedState {

    /** Increments the counter and waits until the store has the new state. */
    void increment();

    /** Reads the counter from the store. */
    long fetch();

    /** Registers listeners for the counter of each new state, and waits until they are subscribed. */
    default void listen(List<LongConsumer> listeners) {
        throw new UnsupportedOperationException("This contender has no listeners");
    }

    /** Fails unless the store reflects exactly the given number of updates by all nodes. */
    default void verify(long updates) {
        Checks.requireEqual("counter", fetch(), updates);
    }

    /** Calls the listeners one after another. */
    static void deliver(AppState state, List<LongConsumer> listeners) {
        listeners.forEach(listener -> listener.accept(state.counter()));
    }
}
