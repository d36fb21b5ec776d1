package io.distsync.event;

import io.distsync.time.TimeSource;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * Has the threads of an event store yield a few times before they park. With a nearby store, parking and waking the
 * callers of a batch takes about as long as its commit. Yielding is useless if the store is far away, and harmful if other
 * work takes the processor, so it pauses when too many waits miss their limits. RocksDB's writers wait in a similar way.
 */
@SuppressWarnings("ThreadPriorityCheck") // without the hint, the threads spin within the same limits
final class AdaptiveYield {

    /* Threads. Any thread waits and counts its misses. Only the appender gathers, and it owns the other counters. */

    /** The number of served callers between two decisions. */
    static final int WINDOW = 2_048;

    static final int MAX_MISSES = WINDOW / 4;

    /** A caller that has lost its processor to other work misses several commits. */
    static final int MISSES_PER_STALL = 8;

    private static final int MAX_PAUSE_WINDOWS = 32;
    private static final int MAX_YIELDS = 24;
    private static final long STALL_NANOS = 2_000_000;
    private static final long MAX_GATHER_NANOS = 250_000;

    private final TimeSource time;
    private final AtomicInteger misses = new AtomicInteger();
    private volatile boolean enabled;
    private int untilDecision = WINDOW;
    private int pauseWindows = 1;

    AdaptiveYield(TimeSource time) {
        this.time = time;
    }

    /** Yields until the condition holds or a limit is reached. Returns immediately during a pause. */
    void until(BooleanSupplier condition) {
        if (!enabled) {
            return;
        }
        long start = time.nanos();
        for (int yields = 1; !condition.getAsBoolean(); yields++) {
            Thread.yield();
            boolean stalled = time.nanos() - start > STALL_NANOS;
            if (stalled || yields == MAX_YIELDS) {
                misses.addAndGet(stalled ? MISSES_PER_STALL : 1);
                return;
            }
        }
    }

    /** Yields until no caller is missing. Each caller that does not return in time counts as a miss. */
    void gather(IntSupplier missingCallers) {
        long start = time.nanos();
        for (int missing = missingCallers.getAsInt(); enabled && missing > 0; missing = missingCallers.getAsInt()) {
            if (time.nanos() - start > MAX_GATHER_NANOS) {
                misses.addAndGet(missing);
                return;
            }
            Thread.yield();
        }
    }

    /** Counts the blocked callers of a commit. Each failed trial doubles the next pause. */
    void onServed(int callers) {
        untilDecision -= callers;
        if (enabled && misses.get() > MAX_MISSES) {
            enabled = false;
            untilDecision = pauseWindows * WINDOW;
            pauseWindows = Math.min(2 * pauseWindows, MAX_PAUSE_WINDOWS);
        } else if (untilDecision <= 0) {
            if (enabled) {
                pauseWindows = Math.max(1, pauseWindows / 2);
            }
            misses.set(0);
            untilDecision = WINDOW;
            enabled = true;
        }
    }
}
