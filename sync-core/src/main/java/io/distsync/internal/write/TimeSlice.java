package io.distsync.internal.write;

import java.time.Duration;

/**
 * Decides whether a node keeps its turn for a further commit. A hand-over costs more than a commit, so a node that writes without
 * a pause keeps the turn for a few milliseconds. Only steps use this class.
 */
final class TimeSlice {

    /** A node has paused if its next write takes longer to arrive. */
    static final Duration MAX_PAUSE = Duration.ofMillis(2);

    private static final long LENGTH_NANOS = Duration.ofMillis(8).toNanos();
    private static final int MAX_COMMITS = 32;

    /** Two writes in a row do not indicate a loop. */
    private static final int TURNS_WITHOUT_PAUSE = 2;

    private long startedNanos;
    private long plannedNanos;
    private long committedNanos;
    private int commits;
    private int turnsWithoutPause;

    void onQueued(long nowNanos) {
        boolean paused = commits == 0 || nowNanos - committedNanos > MAX_PAUSE.toNanos();
        turnsWithoutPause = paused ? 0 : Math.min(turnsWithoutPause + 1, TURNS_WITHOUT_PAUSE);
        commits = 0;
    }

    /** Records the start of a commit in a turn, and returns whether the slice has room for another one after it. */
    boolean onPlanning(long nowNanos) {
        long lastCommitNanos = committedNanos - plannedNanos; // negative after a conflict
        startedNanos = commits == 0 ? nowNanos : startedNanos;
        plannedNanos = nowNanos;
        return turnsWithoutPause == TURNS_WITHOUT_PAUSE
                && commits + 1 < MAX_COMMITS
                && lastCommitNanos >= 0
                && nowNanos - startedNanos + lastCommitNanos < LENGTH_NANOS;
    }

    void onCommitted(long nowNanos) {
        committedNanos = nowNanos;
        commits++;
    }
}
