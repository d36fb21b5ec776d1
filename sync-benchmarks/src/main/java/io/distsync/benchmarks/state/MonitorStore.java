package io.distsync.benchmarks.state;

import java.util.HashMap;
import java.util.Map;

/** The usual hand-written contender for local mode: a mutable bean in {@code synchronized} methods. */
final class MonitorStore implements Store {

    private final Map<String, State> states = new HashMap<>();

    @Override
    public Node connect() {
        return topic -> states.computeIfAbsent(topic, absent -> new State());
    }

    private static final class State implements SharedState {

        private final AppBean bean = new AppBean();

        @Override
        public synchronized void increment() {
            bean.counter++;
        }

        @Override
        public synchronized long fetch() {
            return bean.counter;
        }
    }
}
