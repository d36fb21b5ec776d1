package io.distsync.benchmarks.state;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/** The hand-written contender for local mode: an {@link AtomicReference} without versions or a log. */
final class AtomicStore implements Store {

    private final Map<String, State> states = new HashMap<>();

    @Override
    public Node connect() {
        return topic -> states.computeIfAbsent(topic, absent -> new State(new AtomicReference<>(new AppState())));
    }

    private record State(AtomicReference<AppState> reference) implements SharedState {

        @Override
        public void increment() {
            reference.updateAndGet(AppState::incremented);
        }

        @Override
        public long fetch() {
            return Objects.requireNonNull(reference.get()).counter();
        }
    }
}
