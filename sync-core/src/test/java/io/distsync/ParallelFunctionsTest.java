package io.distsync;

import static io.distsync.Nodes.failureOf;
import static io.distsync.Together.queue;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.DeadlineExceededException;
import io.distsync.error.ServiceClosedException;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the requests, runs and bytes of functions that run side by side. */
class ParallelFunctionsTest extends ScriptedStoreTestBase {

    private final AtomicLong nanos = new AtomicLong();

    @Test
    @DisplayName("S50: functions that have waited for a slow one on their key still share commits")
    void waitersShareCommits() {
        SyncMap<Counter> map = nodes.open().map(nodes.counters());
        Gate gate = nodes.gate();
        List<Together.Running<?>> callers =
                new ArrayList<>(List.of(Together.start("slow", () -> map.update("key", behind(gate)))));
        gate.awaitArrival();
        AtomicInteger runs = new AtomicInteger();
        for (int i = 0; i < 30; i++) {
            callers.add(queue(() -> map.update("key", value -> value.plus(runs.incrementAndGet() > 0 ? 1 : 0))));
        }

        gate.open();

        callers.forEach(Together.Running::result);
        assertThat(map.asMap()).containsEntry("key", Counter.of(31));
        assertThat(runs).hasValue(30);
        assertThat(connection().attempts()).hasSizeLessThan(10);
    }

    @Test
    @DisplayName("S50: a function does not run again because the node has forgotten its entry in the meantime")
    void slowFunctionKeepsItsEntry() {
        Topic<Counter> topic = nodes.counters();
        nodes.rival(topic, "slow", Counter.of(1));
        SyncMap<Counter> map = nodes.open().map(topic);
        Gate gate = nodes.gate();
        AtomicInteger runs = new AtomicInteger();
        var slow = Together.start(
                "slow", () -> map.update("slow", value -> behind(gate).apply(value.plus(runs.incrementAndGet()))));
        gate.awaitArrival();
        IntStream.range(0, 600).forEach(i -> map.put("key" + i, Counter.ZERO));

        gate.open();

        assertThat(slow.result().value()).isEqualTo(Counter.of(3));
        assertThat(connection().reads()).isOne();
    }

    @ParameterizedTest(name = "entries exist: {0}")
    @ValueSource(booleans = {true, false})
    @DisplayName("S69: the functions of large values wait for memory, and all succeed")
    void largeValuesWaitForMemory(boolean exist) {
        int callers = 20;
        Counter large = new Counter(0, "x".repeat(10_000));
        Topic<Counter> topic = nodes.counters();
        SyncService node = nodes.open();
        SyncMap<Counter> map = node.map(topic);
        for (int i = 0; exist && i < callers; i++) {
            nodes.rival(topic, "key" + i, large);
        }
        if (!exist) {
            map.update("first", value -> large);
        }
        nodes.budgetOf(node).setViewLimit(6 * 12 * 10_100L); // twelve copies of a value
        Gate gate = nodes.gate();
        AtomicInteger running = new AtomicInteger();
        List<Together.Running<?>> all = new ArrayList<>();
        for (int i = 0; i < callers; i++) {
            String key = "key" + i;
            all.add(queue(() -> map.update(key, value -> {
                running.incrementAndGet();
                return behind(gate).apply(large);
            })));
        }
        map.put("small", Counter.ZERO);
        eventually().until(() -> running.get() >= 2);

        assertThat(running).hasValueLessThan(8);
        gate.open();

        all.forEach(Together.Running::result);
        assertThat(map.asMap().values()).filteredOn(large.plus(1)::equals).hasSize(callers);
    }

    @Test
    @DisplayName("S50: a timeout behind a slow function names that cause")
    void timeoutNamesTheFunction() {
        SyncMap<Counter> map =
                nodes.open(builder -> builder.timeout(SHORT_TIMEOUT)).map(nodes.counters());
        Gate gate = nodes.gate();
        Together.start("slow", () -> map.update("key", behind(gate)));
        gate.awaitArrival();

        assertThatThrownBy(() -> map.remove("key"))
                .isInstanceOf(DeadlineExceededException.class)
                .hasMessageContainingAll("slow update function", "not applied");
    }

    @Test
    @DisplayName("S20: close fails the writes that wait for a slow function")
    void closeFailsTheWaitingWrites() {
        SyncService node = nodes.open(builder -> builder.shutdownGrace(Duration.ZERO));
        Topic<Counter> topic = nodes.counters();
        SyncMap<Counter> map = node.map(topic);
        Gate gate = nodes.gate();
        var slow = Together.start("slow", () -> map.update("key", behind(gate)));
        gate.awaitArrival();
        var waiting = queue(() -> map.put("key", Counter.of(5)));
        var later = map.putAsync("key", Counter.of(6));

        node.close();

        assertThat(List.of(waiting.failure(), failureOf(() -> later)))
                .hasOnlyElementsOfType(ServiceClosedException.class);
        gate.open();
        assertThat(slow.failure()).isInstanceOf(ServiceClosedException.class);
        assertThat(nodes.log(topic)).isEmpty();
    }

    @ParameterizedTest(name = "key ''{0}''")
    @ValueSource(strings = {"", "key"})
    @DisplayName("S65: local mode keeps committing while more functions wait for one key than fit into the timeout")
    void backlogOfFunctionsKeepsItsRate(String key) {
        int callers = 150;
        int succeeding = 400;
        Duration run = Duration.ofMillis(50);
        AtomicInteger runs = new AtomicInteger();
        AtomicInteger applied = new AtomicInteger();
        try (LocalSyncBackend store = LocalSyncBackend.create();
                SyncService node = SyncService.builder(store)
                        .time(steppedTime())
                        .timeout(run.multipliedBy(100))
                        .build()) {
            Topic<Counter> topic = Topic.of("backlog", Counter.class).withInitial(() -> Counter.ZERO);
            Together.run(callers, thread -> {
                while (applied.get() < succeeding && runs.get() < 2 * succeeding) {
                    try {
                        node.map(topic).update(key, value -> {
                            runs.incrementAndGet();
                            eventually()
                                    .pollInterval(Duration.ofMillis(1))
                                    .until(() -> node.status().pendingUpdates() > callers * 9 / 10
                                            || applied.get() >= succeeding
                                            || runs.get() >= 2 * succeeding);
                            nanos.addAndGet(run.toNanos());
                            return value.plus(1);
                        });
                        applied.incrementAndGet();
                    } catch (DeadlineExceededException shed) {
                        // The caller tries again.
                    }
                }
            });
        }

        assertThat(applied).hasValueGreaterThanOrEqualTo(succeeding);
    }

    @Test
    @DisplayName("S50: a function runs although the writes before it on its key fill more than a commit")
    void functionBehindLargePuts() {
        SyncService node = nodes.open(builder -> builder.timeout(Duration.ofSeconds(5)));
        Topic<Counter> topic = nodes.counters();
        SyncMap<Counter> map = node.map(topic);
        Counter large = new Counter(1, "x".repeat(node.backend().info().maxPayloadBytes() * 2 / 3));
        Gate gate = nodes.occupy(node, topic, "key");
        var puts = List.of(queue(() -> map.put("key", large)), queue(() -> map.put("key", large)));
        var update = queue(() -> map.update("key", value -> Counter.of(value.value() + 1)));

        gate.open();

        puts.forEach(Together.Running::result);
        assertThat(update.result().value()).isEqualTo(Counter.of(2));
    }

    @Test
    @DisplayName("S50: a node remembers only a few megabytes of a map's entries")
    void cacheDropsLargeEntries() {
        try (LocalSyncBackend store = LocalSyncBackend.create();
                ScriptedBackend connection = new ScriptedBackend(store, 1 << 20);
                SyncService node = SyncService.using(connection)) {
            SyncMap<String> map = node.map(Topic.of("documents", String.class));
            IntStream.range(0, 9).forEach(i -> map.put("key" + i, "x".repeat(500_000)));

            map.update("key0", value -> "");

            assertThat(connection.reads()).isOne();
        }
    }

    @Test
    @DisplayName("S54: an addition that the node computes starts from its last sum, and conflicts use up no budget")
    void computedAdditionsNeedOneRead() {
        Topic<Integer> topic = Topic.of(nodes.newName(), Integer.class);
        SyncMap<Integer> map = nodes.open(builder -> builder.maxConflicts(1)).map(topic);
        IntStream.range(0, 5).forEach(i -> map.commit(commit -> commit.add("key", 1)));
        nodes.rival(topic, "key", 100);

        map.commit(commit -> commit.add("key", 1));

        assertThat(connection().reads()).isOne();
        assertThat(map.asMap()).containsEntry("key", 101);
    }

    /** Only the functions let time pass. */
    private TimeSource steppedTime() {
        return new TimeSource() {
            @Override
            public long nanos() {
                return nanos.get();
            }

            @Override
            public long epochMillis() {
                return Duration.ofNanos(nanos.get()).toMillis();
            }
        };
    }

    private static UnaryOperator<Counter> behind(Gate gate) {
        return value -> {
            gate.pass();
            return value.plus(1);
        };
    }
}
