package io.distsync.internal.write;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.internal.backend.SimulatedConnection;
import io.distsync.lock.SyncLocks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that no call depends on a parked virtual thread. Callers inside the application's monitors occupy all carriers, so before JDK 24
 * that thread cannot run until they have finished.
 */
@EnabledForJreRange(min = JRE.JAVA_21)
class PinnedVirtualThreadsTest {

    private static final int CARRIERS = Integer.getInteger(
            "jdk.virtualThreadScheduler.parallelism", Runtime.getRuntime().availableProcessors());
    private static final Topic<Long> TOPIC = Topic.of("count", Long.class).withInitial(() -> 0L);

    /** The ways in which an application holds a monitor during a call. */
    enum Monitor {
        SYNCHRONIZED_METHOD {
            @Override
            synchronized Object around(Supplier<?> call) {
                return call.get();
            }
        },
        COMPUTE_IF_ABSENT {
            @Override
            Object around(Supplier<?> call) {
                return new ConcurrentHashMap<String, Object>().computeIfAbsent("key", key -> call.get());
            }
        },
        CAFFEINE_LOADER {
            @Override
            Object around(Supplier<?> call) {
                return Caffeine.newBuilder()
                        .<String, Object>build(key -> call.get())
                        .get("key");
            }
        };

        abstract Object around(Supplier<?> call);
    }

    private volatile CompletableFuture<Boolean> mayReply = CompletableFuture.completedFuture(true);
    private final AtomicInteger requests = new AtomicInteger();
    private final List<Future<?>> calls = new ArrayList<>();
    private final SyncBackend store = new ForwardingSyncBackend(LocalSyncBackend.create()) {
        @Override
        public CompletionStage<CommitResult> commit(Commit commit) {
            requests.incrementAndGet();
            return mayReply.thenCompose(allowed -> super.commit(commit));
        }

        @Override
        public CompletionStage<Page> read(String topic, Selection selection) {
            requests.incrementAndGet();
            return super.read(topic, selection);
        }
    };
    private final SyncService service =
            SyncService.builder(store).timeout(BOUND).shutdownGrace(BOUND).build();

    @AfterEach
    void close() {
        mayReply.complete(true);
        service.close();
        store.close();
    }

    @ParameterizedTest
    @EnumSource(Monitor.class)
    void updatesInsideAMonitorFinishBehindAParkedCaller(Monitor monitor) {
        Supplier<?> update = () -> service.optimisticUpdate(TOPIC, count -> count + 1);
        holdReplies();
        startUntilItWaits(update);

        occupyAllCarriersAndReply(() -> monitor.around(update));

        assertThat(service.sync(TOPIC).get()).isEqualTo(CARRIERS + 1L);
    }

    @Test
    void functionOfALoneCallerStaysOnItsThreadAfterAConflict() {
        try (SyncService rival = SyncService.using(store)) {
            service.send(TOPIC, 1L);
            rival.send(TOPIC, 2L);
        }
        ThreadLocal<Long> step = ThreadLocal.withInitial(() -> 0L);
        holdReplies();
        startUntilItWaits(() -> {
            step.set(10L);
            return service.optimisticUpdate(TOPIC, count -> count + step.get()).value();
        });
        eventually("the commit is sent").until(() -> mayReply.getNumberOfDependents() > 0);

        mayReply.complete(true);

        assertThat(calls.get(0)).succeedsWithin(BOUND).isEqualTo(12L);
    }

    @Test
    @DisplayName("S60, S48: a caller that has lost its place still runs its function itself, before the service closes")
    void functionOfACallerWithoutACarrierStaysOnItsThread() {
        ThreadLocal<Long> step = ThreadLocal.withInitial(() -> 0L);
        Supplier<?> update = () -> {
            step.set(1L);
            return service.optimisticUpdate(TOPIC, count -> count + step.get());
        };
        holdReplies();
        calls.add(service.optimisticUpdateAsync(TOPIC, count -> mayReply.join() ? count + 1 : count));
        for (int i = 0; i < 4; i++) {
            startUntilItWaits(update);
        }
        AtomicBoolean isBusy = new AtomicBoolean(true);
        for (int i = 0; i < CARRIERS; i++) {
            CompletableFuture<Boolean> hasCarrier = new CompletableFuture<>();
            startVirtualThread(() -> {
                hasCarrier.complete(true);
                while (isBusy.get()) {
                    Thread.onSpinWait();
                }
            });
            hasCarrier.join();
        }
        Thread closing = new Thread(service::close);
        try {
            mayReply.complete(true);
            if (Runtime.version().feature() < 24) {
                assertThat(service.sendAsync(TOPIC, 100L)).succeedsWithin(BOUND);
            }
            closing.start();
            eventually().until(() -> closing.getState() != Thread.State.RUNNABLE);
        } finally {
            isBusy.set(false);
        }

        calls.forEach(call -> assertThat(call).succeedsWithin(BOUND));
        try (SyncService reader = SyncService.using(store)) {
            assertThat(reader.sync(TOPIC).get()).isEqualTo(Runtime.version().feature() < 24 ? 104L : 5L);
        }
    }

    @ParameterizedTest(name = "keys: {0}")
    @ValueSource(ints = {1, 100})
    @DisplayName("S50: updates of a map inside a monitor finish behind parked callers of the same or of other keys")
    void mapUpdatesInsideAMonitorFinishBehindParkedCallers(int keys) {
        ConcurrentMap<String, Long> map = service.map(TOPIC).asMap();
        AtomicInteger next = new AtomicInteger();
        Supplier<?> merge = () -> map.merge("key" + next.getAndIncrement() % keys, 1L, Long::sum);
        holdReplies();
        for (int i = 0; i < 8; i++) {
            startUntilItWaits(merge);
        }

        occupyAllCarriersAndReply(() -> Monitor.COMPUTE_IF_ABSENT.around(merge));

        assertThat(map.values().stream().mapToLong(Long::longValue).sum()).isEqualTo(8 + CARRIERS);
    }

    @Test
    @DisplayName("S50: callers of one uncached key share its read and their commits")
    void crowdOnAnUncachedKey() {
        try (SyncBackend distant = new SimulatedConnection(store, Duration.ofMillis(20));
                SyncService node = SyncService.builder(distant).timeout(BOUND).build()) {
            ConcurrentMap<String, Long> map = node.map(TOPIC).asMap();
            for (int i = 0; i < 8; i++) {
                start(() -> map.merge("key", 1L, Long::sum));
            }

            calls.forEach(call -> assertThat(call).succeedsWithin(BOUND));
            assertThat(requests).hasValueLessThanOrEqualTo(10);
            assertThat(map).containsEntry("key", 8L);
        }
    }

    @Test
    @DisplayName("S50: another key proceeds while each kind of write of a virtual thread waits for a slow key")
    void otherKeyProceedsBesideVirtualWaiters() {
        SyncMap<Long> map = service.map(TOPIC);
        map.put("slow", 0L);
        CompletableFuture<Long> gate = new CompletableFuture<>();
        startUntilItWaits(() -> map.update("slow", count -> count + gate.join()));
        startUntilItWaits(() -> map.put("slow", 5L));
        startUntilItWaits(() -> map.commit(commit -> commit.add("slow", 1)));
        startUntilItWaits(() -> run(() -> map.putAll(Map.of("slow", 7L, "beside", 1L))));
        startUntilItWaits(() -> run(map::clear));
        startUntilItWaits(() -> map.update("slow", count -> count + gate.join()));
        startUntilItWaits(() -> map.updateAll(List.of("slow", "beside"), entries -> gate.join()));

        FutureTask<?> other = new FutureTask<>(() -> map.update("other", count -> count + 1));
        startVirtualThread(other);

        assertThat(other).succeedsWithin(BOUND);
        assertThat(calls).noneMatch(Future::isDone);
        gate.complete(1L);
        calls.forEach(call -> assertThat(call).succeedsWithin(BOUND));
    }

    /** The carriers serve their queue in order, so a parked caller runs only between two calls that keep a carrier for a round trip. */
    @ParameterizedTest(name = "key ''{0}''")
    @ValueSource(strings = {"", "key"})
    @DisplayName("S48: a caller runs its function although pinned callers of two nodes take each free carrier")
    void callersDoNotStarveBetweenPinnedOnes(String key) {
        int parked = 20;
        AtomicInteger finished = new AtomicInteger();
        try (SyncBackend distant = new SimulatedConnection(store, Duration.ofMillis(5));
                SyncService one =
                        SyncService.builder(distant).timeout(BOUND.dividedBy(2)).build();
                SyncService two =
                        SyncService.builder(distant).timeout(BOUND.dividedBy(2)).build()) {
            for (int i = 0; i < 8 * CARRIERS + parked; i++) {
                SyncMap<Long> map = (i % 2 == 0 ? one : two).map(TOPIC);
                Supplier<?> update = () -> map.update(key, count -> count + 1);
                if (i < 8 * CARRIERS) {
                    relay(update, () -> finished.get() < parked);
                } else {
                    start(() -> List.of(update.get(), update.get(), finished.incrementAndGet()));
                }
            }

            try {
                calls.forEach(call -> assertThat(call).succeedsWithin(BOUND));
            } finally {
                finished.set(parked);
            }
        }
    }

    /** Repeats a pinned call, each time on a new thread at the end of the carriers' queue. */
    private static void relay(Supplier<?> call, BooleanSupplier continues) {
        FutureTask<?> pinned = new FutureTask<>(() -> {
            var unused = Monitor.COMPUTE_IF_ABSENT.around(call);
            return CompletableFuture.runAsync(() -> relay(call, continues), task -> new Thread(task).start());
        });
        if (continues.getAsBoolean()) {
            startVirtualThread(pinned);
        }
    }

    private static boolean run(Runnable call) {
        call.run();
        return true;
    }

    @Test
    void lockIsGrantedInsideAMonitorBehindAParkedRelease() {
        try (SyncLocks locks = SyncLocks.using(service)) {
            startUntilItWaits(() -> locks.withLock("job", BOUND, grant -> holdReplies()));
            eventually("the release is sent").until(() -> mayReply.getNumberOfDependents() > 0);

            occupyAllCarriersAndReply(
                    () -> Monitor.SYNCHRONIZED_METHOD.around(() -> locks.withLock("job", BOUND, grant -> true)));
        }
    }

    @Test
    void batchThatWaitsForLoopsNeedsNoCarrier() {
        int rounds = 100;
        try (SyncBackend distant = new SimulatedConnection(store, Duration.ofMillis(2));
                SyncService node = SyncService.builder(distant).timeout(BOUND).build()) {
            Supplier<?> update = () -> node.optimisticUpdate(TOPIC, count -> count + 1);
            for (int i = 0; i < 4 * CARRIERS; i++) {
                Random random = new Random(i);
                startUntilItWaits(() -> Stream.generate(
                                () -> random.nextInt(4) == 0 ? Monitor.COMPUTE_IF_ABSENT.around(update) : update.get())
                        .limit(rounds)
                        .toList());
            }

            calls.forEach(call -> assertThat(call).succeedsWithin(BOUND));
            assertThat(node.sync(TOPIC).get()).isEqualTo(4L * CARRIERS * rounds);
        }
    }

    private boolean holdReplies() {
        mayReply = new CompletableFuture<>();
        return true;
    }

    private void occupyAllCarriersAndReply(Supplier<?> pinnedCall) {
        for (int i = 0; i < CARRIERS; i++) {
            startUntilItWaits(pinnedCall);
        }
        mayReply.complete(true);
        calls.forEach(call -> assertThat(call).succeedsWithin(BOUND));
    }

    private Thread start(Supplier<?> call) {
        FutureTask<?> task = new FutureTask<>(call::get);
        calls.add(task);
        return startVirtualThread(task);
    }

    private void startUntilItWaits(Supplier<?> call) {
        Thread caller = start(call);
        eventually().until(() -> caller.getState() != Thread.State.RUNNABLE);
    }

    /** Uses reflection, because the tests are compiled for JDK 17. */
    private static Thread startVirtualThread(Runnable task) {
        try {
            return (Thread)
                    Thread.class.getMethod("startVirtualThread", Runnable.class).invoke(null, task);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
