package io.distsync;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.ScriptedBackend.Fault;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.ServiceClosedException;
import io.distsync.testsupport.tier.SlowTest;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Threads that write without a pause, 2 ms from the store, and the calls beside them. */
@SlowTest
class LoopingWritersTest extends ScriptedStoreTestBase {

    private static final Executor WIRE = CompletableFuture.delayedExecutor(2, TimeUnit.MILLISECONDS, Runnable::run);
    private static final int THREADS = 8;
    private static final int ROUNDS = 40;

    private Topic<Counter> topic;
    private SyncService node;
    private SyncMap<Counter> map;

    @BeforeEach
    void openNode() {
        topic = nodes.counters();
        node = nodes.open();
        connection().always(Fault.over(WIRE, Fault.pass()));
        map = node.map(topic);
        Nodes.awaitCurrent(map.replica());
    }

    @Test
    void writesOfOneNodeDoNotConflict() {
        AtomicInteger runs = new AtomicInteger();
        Together.run(THREADS, thread -> {
            Random random = new Random(thread);
            for (int i = 0; i < ROUNDS; i++) {
                String key = "k" + random.nextInt(20);
                var unused = switch (random.nextInt(6)) {
                    case 0 -> map.remove(key);
                    case 1 -> map.putAsync(key, Counter.ZERO);
                    case 2 -> map.commit(commit -> commit.put(key, Counter.ZERO));
                    default -> key;
                };
                map.update(key, counter -> Counter.of(runs.incrementAndGet()));
            }
        });

        assertThat(runs).hasValue(THREADS * ROUNDS);
    }

    @Test
    @DisplayName("S33: asynchronous writes without a function keep their order beside loops and conflicts")
    void asynchronousCallsKeepTheirOrder() {
        SyncMap<Counter> rival = nodes.open().map(topic);
        besideLoops(() -> map.update("k0", counter -> counter.plus(1)), () -> {
            for (int i = 0; i < ROUNDS; i++) {
                var calls = Stream.of("k0", "k1", "k2")
                        .map(key -> map.putAsync(key, Counter.ZERO))
                        .toList();
                rival.update("k1", counter -> counter.plus(1));
                assertThat(calls.stream().map(call -> Nodes.join(call).version()))
                        .isSorted();
            }
        });
    }

    @Test
    void quietCallersProceed() {
        long looped = besideLoops(() -> map.update("hot", counter -> counter.plus(1)), () -> {
            for (int i = 0; i < ROUNDS; i++) {
                map.commit(commit -> commit.put("quiet", Counter.ZERO));
                map.update("quiet", counter -> counter.plus(1));
            }
        });

        assertThat(sum(topic)).isEqualTo(looped + 1);
    }

    @Test
    void functionsUpdateAnotherTopic() {
        Topic<Counter> inner = nodes.counters();
        Runnable innerUpdate = () -> node.optimisticUpdate(inner, counter -> counter.plus(1));
        long looped = besideLoops(
                innerUpdate,
                () -> Together.run(3, thread -> {
                    for (int i = 0; i < ROUNDS; i++) {
                        map.update("hot", counter -> {
                            innerUpdate.run();
                            return counter.plus(1);
                        });
                    }
                }));

        assertThat(sum(topic)).isEqualTo(3 * ROUNDS);
        assertThat(sum(inner)).isEqualTo(looped + 3 * ROUNDS);
    }

    @Test
    void interruptsFailNoOtherCaller() {
        AtomicLong applied = new AtomicLong();
        AtomicLong unknown = new AtomicLong();
        long looped = besideLoops(() -> map.update("hot", counter -> counter.plus(1)), () -> {
            for (int i = 0; i < 10; i++) {
                long goal = applied.get() + 8;
                var victim = Together.start("victim", () -> {
                    while (true) {
                        map.update("hot", counter -> counter.plus(1));
                        applied.incrementAndGet();
                    }
                });
                eventually().until(() -> applied.get() >= goal);
                victim.interrupt();
                unknown.addAndGet(victim.failure() instanceof OutcomeUnknownException ? 1 : 0);
            }
        });

        assertThat(sum(topic) - looped - applied.get()).isBetween(0L, unknown.get());
    }

    @Test
    void closingCompletesOrRefusesEachCall() {
        AtomicLong applied = new AtomicLong();
        Together.run(THREADS, thread -> {
            if (thread == 0) {
                eventually().until(() -> applied.get() > THREADS * ROUNDS);
                node.close();
            }
            assertThatThrownBy(() -> {
                        while (true) {
                            map.update("hot", counter -> counter.plus(1));
                            applied.incrementAndGet();
                        }
                    })
                    .isInstanceOf(ServiceClosedException.class);
        });

        assertThat(sum(topic)).isEqualTo(applied.get());
    }

    /** Runs the program while other threads repeat the step, and returns the number of steps. */
    private static long besideLoops(Runnable step, Runnable program) {
        AtomicBoolean isDone = new AtomicBoolean();
        AtomicLong steps = new AtomicLong();
        Together.run(THREADS, thread -> {
            if (thread == 0) {
                try {
                    program.run();
                } finally {
                    isDone.set(true);
                }
            }
            for (; !isDone.get(); steps.incrementAndGet()) {
                step.run();
            }
        });
        return steps.get();
    }

    private long sum(Topic<Counter> counted) {
        return Nodes.join(nodes.open().map(counted).readAllAsync("")).entries().stream()
                .mapToLong(entry -> entry.value().value())
                .sum();
    }
}
