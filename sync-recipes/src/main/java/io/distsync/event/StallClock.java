package io.distsync.event;

import org.jspecify.annotations.Nullable;

/**
 * Measures how long work has waited while a generation has not moved. Each node measures from the reports with its own
 * clock, so the result does not depend on an owner that hangs or is missing. Thread-safe.
 */
final class StallClock {

    private @Nullable Progress waiting;
    private long sinceNanos;

    /**
     * Returns the time without progress.
     *
     * @param next the generation, or {@code null} if no work waits for it
     */
    synchronized long observe(@Nullable Progress next, long nowNanos) {
        if (next == null || waiting == null || hasMoved(waiting, next)) {
            sinceNanos = nowNanos;
        }
        waiting = next;
        return Math.max(0, nowNanos - sinceNanos);
    }

    private static boolean hasMoved(Progress from, Progress to) {
        return from.generation() != to.generation()
                || !from.position().equals(to.position())
                || from.parked().size() != to.parked().size();
    }
}
