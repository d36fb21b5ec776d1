package io.distsync;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.ScriptedBackend.Fault;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Timeout;

/** Runs many callers against one topic of a store that replies on another thread. */
@Timeout(120)
class PipelineStressTest {

    private static final int CALLERS = 50;
    private static final int UPDATES = 400;

    @RepeatedTest(5)
    @DisplayName("S33: every update of 50 threads is applied once, with one commit in flight at a time")
    void everyUpdateIsAppliedOnce() {
        AtomicInteger inFlight = new AtomicInteger();
        AtomicInteger maxInFlight = new AtomicInteger();
        ExecutorService wire = Executors.newSingleThreadExecutor(work -> new Thread(work, "wire"));
        Fault arrival = (commit, store) -> {
            inFlight.decrementAndGet();
            return store.apply(commit);
        };
        Fault slow = (commit, store) -> {
            maxInFlight.accumulateAndGet(inFlight.incrementAndGet(), Math::max);
            return Fault.over(wire, arrival).intercept(commit, store);
        };
        try (Nodes nodes = new Nodes(new ScriptedFixture(connection -> connection.always(slow)))) {
            SyncService node = nodes.open();
            Topic<Counter> topic = nodes.counters();

            Together.run(CALLERS, caller -> {
                for (int i = 0; i < UPDATES; i++) {
                    node.optimisticUpdate(topic, state -> state.plus(1));
                }
            });

            assertThat(node.fetchLatest(topic).orElseThrow().value()).isEqualTo(Counter.of(CALLERS * UPDATES));
            assertThat(nodes.head(topic).revision()).isEqualTo(CALLERS * UPDATES);
            assertThat(maxInFlight).hasValue(1);
        } finally {
            wire.shutdown();
        }
    }
}
