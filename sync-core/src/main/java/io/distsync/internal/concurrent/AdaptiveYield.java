package io.distsync.internal.concurrent;

import io.distsync.time.TimeSource;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * Has blocked callers yield for a moment before they park. With a nearby store, parking and waking the callers takes about
 * as long as their commit. Yielding costs processor time, so it is active only while many callers wait often and
 * briefly (ADR 0033).
 */
@SuppressWarnings("ThreadPriorityCheck") // without the hint, the threads spin within the same limits
public final class AdaptiveYield {

    /*
     * Threads. Any thread waits and counts. The monitor guards the decisions. Counts that race with a decision may end up in
     * the wrong window, which affects only the speed.
     */

    /** Never yields. */
    public static final AdaptiveYield NEVER = new AdaptiveYield(TimeSource.system());

    /** The number of waits between two decisions. */
    static final int WINDOW = 512;

    /** A window that lasts longer shows that callers are too rare to profit. */
    static final long MAX_WINDOW_NANOS = 250_000_000;

    /** The mean number of callers that must arrive during one call. Fewer callers gain less than they pay. */
    static final int MIN_OVERLAP = 20;

    static final int MISSES_PER_WINDOW = WINDOW / 4;

    /** Unused misses carry over up to this limit, because a busy host causes them in bursts. */
    static final int MAX_ALLOWED_MISSES = 16 * MISSES_PER_WINDOW;

    /** A caller that has lost its processor to other work misses several commits. */
    static final int MISSES_PER_STALL = 32;

    static final int MAX_PAUSE_WINDOWS = 128;

    /** The time that all concurrent callers share. Each of them may yield {@link #MIN_YIELDS} times in any case. */
    static final long SHARED_NANOS = 200_000;

    static final int MIN_YIELDS = 24;

    private static final long STALL_NANOS = 2_000_000;
    private static final long MIN_GATHER_NANOS = 250_000;
    private static final long GATHER_NANOS_PER_CALLER = 10_000;
    private static final long MAX_GATHER_NANOS = 1_000_000;

    private final TimeSource time;
    private final AtomicInteger waits = new AtomicInteger();
    private final AtomicInteger arrivals = new AtomicInteger();
    private final AtomicInteger excessOverlap = new AtomicInteger();
    private final AtomicInteger allowedMisses = new AtomicInteger();
    private final AtomicInteger yieldingCallers = new AtomicInteger();
    private volatile boolean active;
    private volatile long windowStartNanos;
    private long lastStallEndNanos;
    private int remainingPause;
    private int nextPause;

    public AdaptiveYield(TimeSource time) {
        this.time = time;
        this.windowStartNanos = time.nanos();
        this.lastStallEndNanos = windowStartNanos;
    }

    /** Counts a caller that starts to block. Returns its number for {@link #leave}. */
    public int arrive() {
        return this == NEVER ? 0 : arrivals.incrementAndGet();
    }

    /** Counts the callers that arrived in the meantime. The limit keeps one long wait for a lock from deciding. */
    public void leave(int arrival) {
        if (this != NEVER) {
            excessOverlap.addAndGet(Math.min(arrivals.get() - arrival, 4 * MIN_OVERLAP) - MIN_OVERLAP);
        }
    }

    /** Yields until the condition holds or a limit is reached. Returns immediately while yielding is inactive. */
    public void until(BooleanSupplier condition) {
        if (this == NEVER) {
            return;
        }
        if (active && isWindowRecent()) {
            yieldingCallers.incrementAndGet();
            try {
                yieldUntil(condition);
            } finally {
                yieldingCallers.decrementAndGet();
            }
        }
        if (waits.incrementAndGet() % WINDOW == 0) {
            endWindow();
        }
    }

    private void yieldUntil(BooleanSupplier condition) {
        long start = time.nanos();
        for (int yields = 1; !condition.getAsBoolean(); yields++) {
            Thread.yield();
            long elapsed = time.nanos() - start;
            if (elapsed > STALL_NANOS) {
                countStall(start, start + elapsed);
                return;
            }
            if (yields >= MIN_YIELDS && elapsed * yieldingCallers.get() >= SHARED_NANOS) {
                countMisses(1);
                return;
            }
        }
    }

    /** Yields until no caller is missing from the next batch. Each caller that does not return in time counts as a miss. */
    public void gather(IntSupplier missingCallers) {
        long start = time.nanos();
        int missing = missingCallers.getAsInt();
        long limit = Math.min(MIN_GATHER_NANOS + GATHER_NANOS_PER_CALLER * missing, MAX_GATHER_NANOS);
        for (; active && missing > 0; missing = missingCallers.getAsInt()) {
            if (time.nanos() - start > limit) {
                countMisses(missing);
                return;
            }
            Thread.yield();
        }
    }

    private boolean isWindowRecent() {
        return time.nanos() - windowStartNanos <= MAX_WINDOW_NANOS;
    }

    /** Counts a stall only once, because a single pause of the JVM or the store stalls all concurrent callers. */
    private synchronized void countStall(long startNanos, long endNanos) {
        if (startNanos - lastStallEndNanos >= 0) {
            lastStallEndNanos = endNanos;
            countMisses(MISSES_PER_STALL);
        }
    }

    private void countMisses(int count) {
        if (allowedMisses.addAndGet(-count) < 0) {
            pause();
        }
    }

    /** Stops yielding for the rest of this window and for the pause. Each failed trial doubles the next pause. */
    private synchronized void pause() {
        if (active) {
            active = false;
            remainingPause = nextPause;
            nextPause = Math.min(Math.max(1, 2 * nextPause), MAX_PAUSE_WINDOWS);
        }
    }

    private synchronized void endWindow() {
        boolean crowded = excessOverlap.getAndSet(0) >= 0;
        boolean frequent = isWindowRecent();
        windowStartNanos = time.nanos();
        int saved = active ? allowedMisses.get() : 0;
        allowedMisses.set(Math.min(saved + MISSES_PER_WINDOW, MAX_ALLOWED_MISSES));
        if (active) {
            nextPause /= 2;
        }
        if (remainingPause > 0) {
            remainingPause--;
        } else {
            active = frequent && crowded;
        }
    }
}
