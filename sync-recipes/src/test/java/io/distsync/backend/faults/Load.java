package io.distsync.backend.faults;

import static io.distsync.backend.faults.LoadedNodeProcess.report;

import io.distsync.Delivery;
import io.distsync.SyncListenerCallbacks;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.lock.LockGrant;
import io.distsync.lock.LockOptions;
import io.distsync.lock.SyncLocks;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The work of one node in the operations suite. It updates, reads and follows one topic, competes for one lock, and
 * holds a lock of its own all the time. It reports everything to the {@link LoadHistory} of the test.
 *
 * <p>All times are values of {@link System#nanoTime()}. The processes of one machine share that clock on Linux and macOS.
 */
final class Load {

    /* Threads. The writer, the reader and the contender for the lock have one thread each. */

    static final Topic<Ledger> TOPIC = Topic.of("app_state", Ledger.class).withInitial(() -> Ledger.EMPTY);
    static final String LOCK = "order:42";

    private static final int REST_FACTOR = 4;
    private static final Duration MIN_REST = Duration.ofMillis(20);
    private static final Duration MAX_REST = Duration.ofMillis(500);
    private static final Duration HOLD = Duration.ofMillis(50);
    private static final Duration LOCK_WAIT = Duration.ofMinutes(1);

    /** A short lease, because the other nodes wait for it after a kill or a restore. */
    private static final LockOptions CONTENDED = LockOptions.defaults().withLease(Duration.ofSeconds(3));

    enum Outcome {
        ANSWERED,
        NOT_APPLIED,
        UNKNOWN,
        /** The call has begun. It keeps this outcome if its process is killed. */
        OPEN
    }

    /**
     * One update or read.
     *
     * @param state the result of an answered call
     */
    record Attempt(
            String id,
            String node,
            boolean write,
            long called,
            long returned,
            Outcome outcome,
            @Nullable Versioned<Ledger> state) {}

    /** A grant of the contended lock, which was certainly valid from one time until the other. */
    record Hold(String node, Version token, long from, long until) {}

    private final String node;
    private final SyncService service;
    private final SyncLocks locks;
    private final LockGrant own;
    private final AtomicInteger calls = new AtomicInteger();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile boolean draining;

    /** @param node a name that no other process has had */
    Load(String node, SyncService service) {
        this.node = node;
        this.service = service;
        locks = SyncLocks.using(service);
        own = locks.tryLock("own:" + node, LOCK_WAIT).orElseThrow();
    }

    void start() {
        own.onLost(reason -> report("PROBLEM", node + " lost its own lock: " + reason));
        service.sync(TOPIC).onChange(Delivery.EVERY, new Listener());
        repeat(this::update, REST_FACTOR);
        repeat(this::read, REST_FACTOR);
        repeat(this::contend, 0);
    }

    /** Finishes the running calls and releases all locks, like an application that receives no more requests. */
    void drain() throws InterruptedException {
        draining = true;
        threads.shutdown();
        if (!threads.awaitTermination(Deployment.PROCEDURE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new IllegalStateException("a call has outlasted its timeout");
        }
        own.close();
        locks.close();
    }

    /**
     * Repeats the work, and rests for a multiple of its duration. With a fixed rest, the fastest node of an overloaded
     * machine would win every conflict, and the updates of the others would reach their timeout.
     */
    private void repeat(Runnable work, int restFactor) {
        threads.execute(() -> {
            while (!draining) {
                long start = System.nanoTime();
                try {
                    work.run();
                } catch (RuntimeException e) {
                    report("PROBLEM", node + ": " + e);
                }
                long rest = restFactor * (System.nanoTime() - start);
                LockSupport.parkNanos(Math.min(Math.max(rest, MIN_REST.toNanos()), MAX_REST.toNanos()));
            }
        });
    }

    private void update() {
        String id = nextId();
        report("ATTEMPT", new Attempt(id, node, true, System.nanoTime(), Long.MAX_VALUE, Outcome.OPEN, null));
        call(id, true, () -> service.optimisticUpdate(TOPIC, ledger -> ledger.plus(node, id)));
    }

    private void read() {
        call(
                nextId(),
                false,
                () -> service.fetchLatest(TOPIC).orElse(new Versioned<>(Ledger.EMPTY, Version.ABSENT, false)));
    }

    private String nextId() {
        return node + ":" + calls.incrementAndGet();
    }

    private void call(String id, boolean write, Supplier<Versioned<Ledger>> call) {
        long called = System.nanoTime();
        try {
            Versioned<Ledger> state = call.get();
            report("ATTEMPT", new Attempt(id, node, write, called, System.nanoTime(), Outcome.ANSWERED, state));
        } catch (NotAppliedException | OutcomeUnknownException e) {
            Outcome outcome = e instanceof NotAppliedException ? Outcome.NOT_APPLIED : Outcome.UNKNOWN;
            report("ATTEMPT", new Attempt(id, node, write, called, System.nanoTime(), outcome, null));
            throw e;
        }
    }

    private void contend() {
        hold(locks.tryLock(LOCK, LOCK_WAIT, CONTENDED)
                .orElseThrow(() -> new IllegalStateException(LOCK + " stayed busy for " + LOCK_WAIT)));
    }

    /** A grant never becomes valid again, so a successful check covers all the time before it. */
    private void hold(LockGrant grant) {
        try (grant) {
            long from = System.nanoTime();
            LockSupport.parkNanos(HOLD.toNanos());
            long until = System.nanoTime();
            if (grant.isValid()) {
                report("HOLD", new Hold(node, grant.token().version(), from, until));
            }
        }
    }

    private final class Listener implements SyncListenerCallbacks<Ledger> {

        @Override
        public void onChange(Versioned<Ledger> state) {
            report("CHANGE", new StateRecorder.Event.Change(state));
        }

        @Override
        public void onReset(Version from, Version to, Versioned<Ledger> current) {
            report("RESET", new StateRecorder.Event.Reset(from, to, current));
        }

        @Override
        public void onError(Throwable error) {
            report("PROBLEM", "the listener of " + node + ": " + error);
        }
    }
}
