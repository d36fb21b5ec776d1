package io.distsync;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.backend.SimulatedConnection;
import io.distsync.testsupport.tier.SlowTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Mixes blocking and asynchronous updates of two nodes with timeouts, interrupts, cancellations and {@code close()}. The seed decides the
 * settings and the calls of each thread, but not their interleaving. Since JDK 21, half of the callers are virtual threads.
 */
@SlowTest
@Timeout(120)
class FunctionStressTest {

    private static final int CALLERS = 24;
    private static final int CALLS_BEFORE_CLOSE = 1_500;
    private static final Topic<Long> TOPIC = Topic.of("sums", Long.class).withInitial(() -> 0L);
    private static final List<String> KEYS = List.of("", "a", "b");

    /** The call that a thread is making. The threads that it starts meanwhile inherit it. */
    private static final InheritableThreadLocal<Object> CALL = new InheritableThreadLocal<>();

    private static final class Refusal extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private final Queue<CompletableFuture<?>> futures = new ConcurrentLinkedQueue<>();
    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicInteger applied = new AtomicInteger();
    private final AtomicInteger unknown = new AtomicInteger();

    static LongStream seeds() {
        long first = Long.getLong("sync.test.seed", 0);
        return LongStream.range(first, first + Long.getLong("sync.test.functions.seeds", 4));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @DisplayName("S48: each function runs on the right thread, each outcome is true, and no call hangs")
    void mixedCalls(long seed) throws Exception {
        Random random = new Random(seed);
        boolean isRemote = seed % 2 == 0;
        Duration shortTimeout = Duration.ofMillis(5 + random.nextInt(30));
        ExecutorService platform = Executors.newCachedThreadPool();
        ExecutorService virtual = virtualThreadsIfAvailable();
        try (LocalSyncBackend store = LocalSyncBackend.create();
                SyncBackend distant = new SimulatedConnection(store, Duration.ofNanos(200_000));
                SyncService reader = SyncService.using(store)) {
            List<SyncService> nodes = List.of(
                    SyncService.builder(isRemote ? distant : store)
                            .timeout(shortTimeout)
                            .build(),
                    SyncService.builder(isRemote ? distant : store)
                            .timeout(BOUND.multipliedBy(2))
                            .shutdownGrace(Duration.ofMillis(random.nextInt(3)))
                            .build());
            List<Future<?>> callers = new ArrayList<>();
            for (int i = 0; i < CALLERS; i++) {
                SyncMap<Long> map = nodes.get(i % 2).map(TOPIC);
                Random own = new Random(random.nextLong());
                callers.add((i % 4 < 2 ? platform : virtual).submit(() -> callUntilClosed(map, own)));
            }

            eventually().until(() -> calls.get() > CALLS_BEFORE_CLOSE && applied.get() > CALLS_BEFORE_CLOSE / 4);
            nodes.forEach(SyncService::close);

            callers.forEach(caller -> assertThat(caller).succeedsWithin(BOUND));
            futures.forEach(future -> assertThat(future).succeedsWithin(BOUND));
            assertThat(violations).isEmpty();
            long sum = KEYS.stream()
                    .mapToLong(key -> reader.map(TOPIC).asMap().getOrDefault(key, 0L))
                    .sum();
            assertThat(sum).isBetween(applied.longValue(), applied.longValue() + unknown.get());
        } finally {
            platform.shutdownNow();
            virtual.shutdownNow();
        }
    }

    private void callUntilClosed(SyncMap<Long> map, Random random) {
        threads.add(Thread.currentThread());
        for (boolean isOpen = true; isOpen; calls.incrementAndGet()) {
            Call call = new Call(random);
            CALL.set(call);
            try {
                call.make(map, KEYS.get(random.nextInt(KEYS.size())));
            } catch (RuntimeException e) {
                countFailure(e);
                isOpen = !(e instanceof ServiceClosedException);
            } finally {
                CALL.remove();
            }
            call.finish(random);
            if (random.nextInt(40) == 0) {
                threads.stream().skip(random.nextInt(CALLERS)).findFirst().ifPresent(Thread::interrupt);
            }
        }
    }

    private void countFailure(Throwable failure) {
        if (failure instanceof OutcomeUnknownException) {
            unknown.incrementAndGet();
        } else if (!(failure instanceof NotAppliedException
                || failure instanceof CancellationException
                || failure instanceof Refusal)) {
            violations.add("unexpected " + failure);
        }
    }

    private final class Call implements UnaryOperator<Long> {

        private final Thread caller = Thread.currentThread();
        private final boolean isBlocking;
        private final boolean isSlow;
        private final boolean fails;
        private CompletableFuture<?> future = CompletableFuture.completedFuture(null);
        private CompletableFuture<?> counted = future;

        Call(Random random) {
            isBlocking = random.nextInt(3) > 0;
            isSlow = random.nextInt(100) == 0;
            fails = random.nextInt(30) == 0;
        }

        void make(SyncMap<Long> map, String key) {
            if (isBlocking) {
                map.update(key, this);
                applied.incrementAndGet();
                return;
            }
            future = map.updateAsync(key, this);
            counted = future.handle((result, failure) -> {
                if (failure == null) {
                    applied.incrementAndGet();
                } else {
                    countFailure(failure);
                }
                return null;
            });
            futures.add(counted);
        }

        void finish(Random random) {
            Thread.interrupted();
            switch (random.nextInt(4)) {
                case 0 -> future.cancel(false);
                case 1 -> counted.join();
                default -> {} // The thread serves its next user meanwhile.
            }
        }

        @Override
        public Long apply(Long sum) {
            Object seen = CALL.get();
            boolean isInsideCall = seen == this && Thread.currentThread() == caller;
            if (!isInsideCall && (isBlocking || seen != null || threads.contains(Thread.currentThread()))) {
                violations.add((isBlocking ? "blocking" : "asynchronous") + " function on " + Thread.currentThread());
            }
            if (isSlow) {
                LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
            }
            if (fails) {
                throw new Refusal();
            }
            return sum + 1;
        }
    }

    /** Uses reflection, because the tests are compiled for JDK 17. */
    static ExecutorService virtualThreadsIfAvailable() throws ReflectiveOperationException {
        return Runtime.version().feature() < 21
                ? Executors.newCachedThreadPool()
                : (ExecutorService) Executors.class
                        .getMethod("newVirtualThreadPerTaskExecutor")
                        .invoke(null);
    }
}
