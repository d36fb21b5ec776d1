package io.distsync.internal.write;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.internal.backend.SimulatedConnection;
import io.distsync.lock.SyncLocks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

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
    private final List<Future<?>> calls = new ArrayList<>();
    private final SyncBackend store = new ForwardingSyncBackend(LocalSyncBackend.create()) {
        @Override
        public CompletionStage<CommitResult> commit(Commit commit) {
            return mayReply.thenCompose(allowed -> super.commit(commit));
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
    @DisplayName("S48: a caller that has lost its place still runs its function itself, before the service closes")
    void functionOfACallerWithoutACarrierStaysOnItsThread() {
        ThreadLocal<Long> step = ThreadLocal.withInitial(() -> 0L);
        Supplier<?> update = () -> {
            step.set(1L);
            return service.optimisticUpdate(TOPIC, count -> count + step.get());
        };
        holdReplies();
        for (int i = 0; i < 5; i++) {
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

    private void startUntilItWaits(Supplier<?> call) {
        FutureTask<?> task = new FutureTask<>(call::get);
        calls.add(task);
        Thread caller = startVirtualThread(task);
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
