package io.distsync.benchmarks.state;

import java.util.List;
import java.util.function.LongConsumer;

/** A state whose updates wait for each other inside the node, so that its threads cause no conflicts in the store. */
record QueuedState(SharedState state) implements SharedState {

    @Override
    public synchronized void increment() {
        state.increment();
    }

    @Override
    public long fetch() {
        return state.fetch();
    }

    @Override
    public void listen(List<LongConsumer> listeners) {
        state.listen(listeners);
    }

    @Override
    public void verify(long updates) {
        state.verify(updates);
    }
}
