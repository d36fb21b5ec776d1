package io.distsync.benchmarks.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.benchmarks.runner.Trial;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Verifies that each workload fails if a store has a wrong result. */
class WrongContenderTest {

    private static final int TURNS = 6;

    private LongUnaryOperator stored = counter -> counter;
    private LongUnaryOperator delivered = counter -> counter;

    @Test
    void correctContenderIsMeasured() {
        assertThat(measure(StateWorkloads.updates(store(), 2, 2))).isPositive();
        assertThat(measure(StateWorkloads.propagation(store(), 2, 2))).isNotNegative();
    }

    @Test
    void lostUpdateFailsTheRun() {
        stored = counter -> counter - 1;

        assertThatThrownBy(() -> measure(StateWorkloads.updates(store(), 2, 2)))
                .hasMessageStartingWith("Check failed: counter ");
        assertThatThrownBy(() -> measure(StateWorkloads.propagation(store(), 1, 1)))
                .hasMessage("Check failed: counter is 5, expected 6");
    }

    @Test
    void duplicateDeliveryFailsTheRun() {
        delivered = counter -> counter == 3 ? 2 : counter;

        assertThatThrownBy(() -> measure(StateWorkloads.propagation(store(), 1, 1)))
                .hasMessageEndingWith("received 2 after 2");
    }

    @Test
    void skippedDeliveryFailsTheRun() {
        delivered = counter -> counter >= 3 ? counter + 1 : counter;

        assertThatThrownBy(() -> measure(StateWorkloads.propagation(store(), 1, 1)))
                .hasMessageEndingWith("received 4 after 2");
    }

    /** A turn without a duration runs each operation at least once. */
    private static double measure(Trial trial) {
        double sum = IntStream.range(0, TURNS)
                .mapToDouble(turn -> trial.run(Duration.ZERO))
                .sum();
        trial.verify();
        return sum;
    }

    private Store store() {
        Map<String, SharedState> states = new HashMap<>();
        return () -> topic -> states.computeIfAbsent(topic, absent -> new DistortedState());
    }

    /** A state that notifies synchronously, and distorts its counters as the test says. */
    private final class DistortedState implements SharedState {

        private final AtomicLong counter = new AtomicLong();
        private final List<LongConsumer> listeners = new ArrayList<>();

        @Override
        public void increment() {
            long next = delivered.applyAsLong(counter.incrementAndGet());
            listeners.forEach(listener -> listener.accept(next));
        }

        @Override
        public long fetch() {
            return stored.applyAsLong(counter.get());
        }

        @Override
        public void listen(List<LongConsumer> added) {
            listeners.addAll(added);
        }
    }
}
