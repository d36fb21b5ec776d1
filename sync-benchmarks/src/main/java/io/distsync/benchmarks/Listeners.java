package io.distsync.benchmarks;

import io.distsync.Delivery;
import io.distsync.DistributedSync;
import io.distsync.SyncListenerCallbacks;
import io.distsync.SyncService;
import io.distsync.Versioned;
import io.distsync.version.Version;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures deliveries from one writer to 1,000 {@code EVERY} listeners. The writer sends a burst that fits every buffer
 * and then waits for all listeners, so no change is skipped. The allocation figure includes the writer.
 */
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(
        value = 1,
        jvmArgsAppend = {"-Xms2g", "-Xmx2g"})
@Warmup(iterations = 5, time = 2)
@Measurement(iterations = 3, time = 2)
@OperationsPerInvocation(Listeners.LISTENERS * Listeners.BURST)
public class Listeners {

    static final int LISTENERS = 1_000;
    static final int BURST = 512;

    @Benchmark
    public void everyListener(Listened state) {
        state.burstLatch.expectBurst();
        for (int i = 0; i < BURST; i++) {
            state.service.optimisticUpdate(AppState.class, AppState::incremented);
        }
        state.burstLatch.awaitBurst();
    }

    @Benchmark
    public void queueEach(Queued state) {
        state.burstLatch.expectBurst();
        for (int i = 0; i < BURST; i++) {
            state.publish();
        }
        state.burstLatch.awaitBurst();
    }

    /** Opens when every listener has received the whole burst. */
    private static final class BurstLatch {

        private volatile CountDownLatch waiting = new CountDownLatch(0);

        void expectBurst() {
            waiting = new CountDownLatch(LISTENERS);
        }

        void awaitBurst() {
            try {
                Checks.require("every listener gets the burst", waiting.await(30, TimeUnit.SECONDS));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
        }

        void burstReceived() {
            waiting.countDown();
        }
    }

    /** Counts states and verifies that they arrive in order and without gaps. */
    private static final class CountingListener implements SyncListenerCallbacks<AppState> {

        private final BurstLatch burstLatch;
        private long received;
        private long faults;

        CountingListener(BurstLatch burstLatch) {
            this.burstLatch = burstLatch;
        }

        private void receive(AppState state) {
            received++;
            if (state.counter() != received) {
                faults++;
            }
            if (received % BURST == 0) {
                burstLatch.burstReceived();
            }
        }

        void check(long expected) {
            Checks.require(
                    "received " + received + " of " + expected + ", faults " + faults,
                    received == expected && faults == 0);
        }

        @Override
        public void onChange(Versioned<AppState> state) {
            receive(state.value());
        }

        @Override
        public void onReset(Version from, Version to, Versioned<AppState> current) {
            faults++;
        }
    }

    @State(Scope.Benchmark)
    public static class Listened {

        final SyncService service = SyncService.local();
        private final DistributedSync<AppState> handle = service.sync(AppState.class);
        private final BurstLatch burstLatch = new BurstLatch();
        private final List<CountingListener> counts = Stream.generate(() -> new CountingListener(burstLatch))
                .limit(LISTENERS)
                .toList();

        public Listened() {
            counts.forEach(count -> handle.onChange(Delivery.EVERY, count));
        }

        @TearDown
        public void check() {
            long stored = Checks.stored(service);
            service.close();
            counts.forEach(count -> count.check(stored));
        }
    }

    /** The hand-written baseline: a bounded queue per listener, with as many threads as the service uses. */
    @State(Scope.Benchmark)
    public static class Queued {

        private final ExecutorService threads =
                Executors.newFixedThreadPool(Math.max(2, Runtime.getRuntime().availableProcessors()));
        private final BurstLatch burstLatch = new BurstLatch();
        private final List<ListenerQueue> queues = Stream.generate(
                        () -> new ListenerQueue(new CountingListener(burstLatch), threads))
                .limit(LISTENERS)
                .toList();
        private AppState last = new AppState();

        void publish() {
            last = last.incremented();
            for (ListenerQueue queue : queues) {
                queue.post(last);
            }
        }

        @TearDown
        public void check() {
            threads.shutdown();
            queues.forEach(queue -> queue.count.check(last.counter()));
        }
    }

    /** A listener's queue, drained by one thread at a time. */
    private static final class ListenerQueue implements Runnable {

        private final CountingListener count;
        private final Executor threads;
        private final Queue<AppState> queue = new ArrayBlockingQueue<>(2 * BURST);
        private final AtomicBoolean scheduled = new AtomicBoolean();

        ListenerQueue(CountingListener count, Executor threads) {
            this.count = count;
            this.threads = threads;
        }

        void post(AppState state) {
            Checks.require("a burst fits the queue", queue.offer(state));
            schedule();
        }

        @Override
        public void run() {
            for (AppState next = queue.poll(); next != null; next = queue.poll()) {
                count.receive(next);
            }
            scheduled.set(false);
            if (!queue.isEmpty()) {
                schedule();
            }
        }

        private void schedule() {
            if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
                threads.execute(this);
            }
        }
    }
}
