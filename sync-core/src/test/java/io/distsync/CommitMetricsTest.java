package io.distsync;

import static io.distsync.Nodes.failureOf;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.ScriptedBackend.Fault;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.AbsentStateException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests the measurements that the writes report. */
class CommitMetricsTest extends ScriptedStoreTestBase {

    @Test
    @DisplayName("API: meters count commits, conflicts, writes that were not applied and unknown outcomes")
    void metrics() {
        CountingMetrics metrics = new CountingMetrics();
        SyncService node = ScheduledService.onTimerOf(nodes.open(
                builder -> builder.metrics(metrics).timeout(SHORT_TIMEOUT).maxConflicts(2)));
        Topic<Counter> topic = nodes.counters();
        node.send(topic, Counter.of(1));
        eventually().untilAsserted(() -> assertThat(metrics.count("committed")).isEqualTo(1));
        connection().next(Fault.after(() -> nodes.rival(topic, Counter.of(5)), Fault.pass()));
        node.optimisticUpdate(topic, state -> state.plus(1));
        assertThat(metrics.count("conflict")).isEqualTo(1);
        connection().always(Fault.requestLost());
        failureOf(() -> node.sendAsync(topic, Counter.of(2)));
        eventually().untilAsserted(() -> assertThat(metrics.count("unknown")).isEqualTo(1));
        connection().always(Fault.unavailable());
        failureOf(() -> node.sendAsync(topic, Counter.of(2)));
        eventually().untilAsserted(() -> {
            assertThat(metrics.count("notApplied")).isEqualTo(1);
            assertThat(metrics.count("committed")).isEqualTo(2);
        });
    }

    @Test
    @DisplayName("API: a meter that throws fails no update, and the topic remains usable")
    void metersThatThrow() {
        SyncMetrics broken = new SyncMetrics() {
            @Override
            public void committed(String topic, int updates, Duration elapsed) {
                throw new IllegalStateException("a broken meter");
            }
        };
        Topic<Counter> topic = nodes.counters();
        try (LocalSyncBackend store = LocalSyncBackend.create();
                SyncService node = SyncService.builder(store).metrics(broken).build()) {
            node.send(topic, Counter.of(1));
            for (int i = 2; i <= 4; i++) {
                assertThat(node.optimisticUpdate(topic, state -> state.plus(1)).value())
                        .isEqualTo(Counter.of(i));
            }
            assertThat(Nodes.join(node.sendAsync(topic, Counter.of(9))).value()).isEqualTo(Counter.of(9));
        }
    }

    @Test
    @DisplayName("API: meters count an update of an absent state as not applied, also in local mode")
    void updateOfAbsentStateCountsAsNotApplied() {
        CountingMetrics metrics = new CountingMetrics();
        Topic<Counter> topic = nodes.uninitialised();
        try (LocalSyncBackend store = LocalSyncBackend.create();
                SyncService node = SyncService.builder(store).metrics(metrics).build()) {
            for (int i = 1; i <= 3; i++) {
                assertThatThrownBy(() -> node.optimisticUpdate(topic, state -> state.plus(1)))
                        .isInstanceOf(AbsentStateException.class);
                assertThat(metrics.count("notApplied")).isEqualTo(i);
            }
            assertThat(metrics.count("committed")).isZero();
        }
    }

    private static final class CountingMetrics implements SyncMetrics {

        private final Map<String, Integer> counts = new ConcurrentHashMap<>();

        int count(String meter) {
            return counts.getOrDefault(meter, 0);
        }

        private void add(String meter, int count) {
            counts.merge(meter, count, Integer::sum);
        }

        @Override
        public void committed(String topic, int updates, Duration elapsed) {
            add("committed", updates);
        }

        @Override
        public void conflict(String topic) {
            add("conflict", 1);
        }

        @Override
        public void notApplied(String topic, int updates) {
            add("notApplied", updates);
        }

        @Override
        public void unknown(String topic, int updates) {
            add("unknown", updates);
        }
    }
}
