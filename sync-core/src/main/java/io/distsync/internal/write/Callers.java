package io.distsync.internal.write;

import io.distsync.internal.call.TopicClient;
import io.distsync.internal.concurrent.Carriers;
import io.distsync.internal.context.Dispatcher;
import io.distsync.internal.write.Write.Stage;
import io.distsync.internal.write.WriteSlot.Link;
import io.distsync.time.TimeSource;
import io.distsync.version.Limits;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the thread that makes the plan of a write, and wakes the caller of a finished one.
 *
 * <p>A blocked caller makes its own plan (S48). One task of the dispatcher runs the topic's asynchronous functions, and those that allow any
 * thread. Another task makes the asynchronous plans without a function, so that they wait for none.
 */
final class Callers {

    /*
     * A slot is only offered. Before JDK 24, the callers that wait behind a virtual thread may occupy all carriers. If that thread does not
     * take its offer in time, the parked virtual callers of its slots lose their places, and join again when they wake up.
     *
     * Threads. Only steps use this class, unless a method says otherwise.
     */

    private static final Duration TICK = Duration.ofMillis(1);
    private static final int OFFER_TICKS = 5;
    private static final int EVICTIONS_BEFORE_KEEPING = 2;
    private static final long KEEP_NANOS = Duration.ofMillis(200).toNanos();

    /** The one evicted write of the JVM whose caller keeps its carrier. Pinned callers could otherwise starve all others. */
    private static final AtomicReference<@Nullable Write<?>> KEEPER = new AtomicReference<>();

    private final TopicClient<?> client;
    private final Steps steps;
    private final Slots slots;
    private final Consumer<Write<?>> planMaker;
    private final boolean allowsAnyThread;
    private final Task functions;
    private final Task plans;

    /** The offers to virtual threads that may find no carrier. */
    private final List<Write<?>> doubtfulOffers = new ArrayList<>(0);

    /** The number of blocked callers that have been woken, and have not returned. Many of them will write again at once. */
    private final AtomicInteger waking = new AtomicInteger();

    /** @param planMaker makes the plan of a write that the current thread has claimed */
    Callers(TopicClient<?> client, Steps steps, Slots slots, Consumer<Write<?>> planMaker) {
        this.client = client;
        this.steps = steps;
        this.slots = slots;
        this.planMaker = planMaker;
        this.allowsAnyThread = client.format().topic().functionsOnAnyThread();
        this.functions = new Task(!allowsAnyThread);
        this.plans = new Task(false);
    }

    // --- making plans -----------------------------------------------------------------------------------------------

    /** Returns whether the thread that starts an asynchronous write may make its plan. Any thread may call this method. */
    boolean mayRunAtOnce(Write<?> write) {
        return allowsAnyThread || !write.hasFunction;
    }

    void offer(Write<?> write) {
        slots.setStage(write, Stage.OFFERED);
        if (write.caller == Thread.currentThread()) {
            claim(write);
        } else if (write.isBlocking() && !(allowsAnyThread && write.hasFunction)) {
            summon(write);
            if (write.mayStarve) {
                watch(write);
            }
        } else {
            (write.hasFunction ? functions : plans).add(write);
        }
    }

    private void summon(Write<?> write) {
        write.needsCaller = true;
        steps.later(write::wakeCaller);
    }

    /** Makes the current thread the runner of an offered write. The sender keeps waiting for a plan that directly follows an unsent one, unless that has just filled a commit. */
    void claim(Write<?> write) {
        boolean followsUnsent = false;
        for (int i = 0; i < write.links.size(); i++) {
            Link<Write<?>> link = write.links.get(i);
            followsUnsent |= link.previous != null
                    && link.previous.write.stage == Stage.READY
                    && link.slot.planned != Limits.MAX_MUTATIONS;
        }
        slots.setStage(write, Stage.RUNNING);
        slots.setAwaited(write, followsUnsent);
        write.runner = Thread.currentThread();
    }

    /** Makes the offered plans one at a time, on the dispatcher. */
    private final class Task {

        private final Queue<Write<?>> offers = new ArrayDeque<>(0);
        private final boolean isIsolated;
        private boolean isRunning;

        Task(boolean isIsolated) {
            this.isIsolated = isIsolated;
        }

        void add(Write<?> write) {
            offers.add(write);
            while (offers.element().stage != Stage.OFFERED) {
                offers.remove(); // A blocked function must not keep the writes behind it in the heap.
            }
            if (!isRunning) {
                isRunning = true;
                Dispatcher dispatcher = client.context().dispatcher();
                steps.later(() ->
                        dispatcher.execute(isIsolated ? () -> dispatcher.callIsolated(this::drain) : this::drain));
            }
        }

        private @Nullable Void drain() {
            for (Write<?> write = claimNext(); write != null; write = claimNext()) {
                planMaker.accept(write);
            }
            return null;
        }

        private @Nullable Write<?> claimNext() {
            synchronized (steps) {
                Write<?> write = offers.poll();
                while (write != null && write.stage != Stage.OFFERED) {
                    write = offers.poll();
                }
                isRunning = write != null;
                if (write != null) {
                    claim(write);
                }
                return write;
            }
        }
    }

    // --- virtual threads --------------------------------------------------------------------------------------------

    private void watch(Write<?> write) {
        write.offerTicks = 0;
        doubtfulOffers.add(write);
        if (doubtfulOffers.size() == 1) {
            steps.after(TICK, this::evictLateCallers);
        }
    }

    private void evictLateCallers() {
        for (Write<?> late : doubtfulOffers.stream().distinct().toList()) {
            if (late.stage == Stage.OFFERED && ++late.offerTicks > OFFER_TICKS && KEEPER.get() != late) {
                late.links.forEach(this::evictFrom);
            }
        }
        doubtfulOffers.removeIf(write -> write.stage != Stage.OFFERED);
        if (!doubtfulOffers.isEmpty()) {
            steps.after(TICK, this::evictLateCallers);
        }
    }

    private void evictFrom(Link<Write<?>> start) {
        for (Link<Write<?>> link = start; link != null; link = link.next) {
            Write<?> write = link.write;
            boolean isParked = write.inputCount > 0 && (write.stage == Stage.WAITING || write.stage == Stage.OFFERED);
            if (isParked && write.mayStarve && KEEPER.get() != write) {
                write.evictions++;
                slots.leave(write, Stage.OUTSIDE);
                summon(write);
            }
        }
    }

    /** Parks a blocked caller, outside a step, until its write has an outcome or needs it. */
    static void park(Write<?> write) {
        if (KEEPER.get() != write) {
            write.park(Long.MAX_VALUE);
        } else if (write.keepUntilNanos - TimeSource.system().nanos() <= 0) {
            KEEPER.set(null);
        } else {
            synchronized (write) { // pins the thread
                write.park(write.keepUntilNanos - TimeSource.system().nanos());
            }
        }
    }

    /** Lets a caller that has been evicted repeatedly keep its carrier for a while. */
    static void onRejoin(Write<?> write) {
        if (write.evictions >= EVICTIONS_BEFORE_KEEPING && Carriers.ARE_SEVERAL && KEEPER.compareAndSet(null, write)) {
            write.keepUntilNanos = TimeSource.system().nanos() + KEEP_NANOS;
        }
    }

    /** Follows the wait of a blocked caller, outside a step. */
    static void onReturn(Write<?> write) {
        if (write.mayStarve) {
            KEEPER.compareAndSet(write, null);
        }
    }

    // --- outcomes ---------------------------------------------------------------------------------------------------

    /** Sets the outcome that the caller will compute, and wakes it. Returns {@code false} if the write already has one. */
    <R> boolean settle(Write<R> write, Supplier<R> outcome) {
        Thread blocked = write.blockedThread();
        if (blocked == Thread.currentThread()) {
            return write.settle(outcome);
        }
        boolean isCounted = blocked != null && client.isRemote();
        waking.addAndGet(isCounted ? 1 : 0);
        if (write.settle(isCounted ? () -> returnWith(outcome) : outcome)) {
            steps.later(write::wakeCaller);
            return true;
        }
        waking.addAndGet(isCounted ? -1 : 0);
        return false;
    }

    /** The last woken caller sends what the others have queued. */
    private <R> R returnWith(Supplier<R> outcome) {
        try {
            return outcome.get();
        } finally {
            if (waking.decrementAndGet() == 0) {
                steps.step(Steps.NOTHING);
            }
        }
    }

    void fail(Write<?> write, Throwable failure) {
        if (write.settleFailure(failure)) {
            steps.later(write::wakeCaller);
        }
    }

    boolean isWaking() {
        return waking.get() > 0;
    }
}
