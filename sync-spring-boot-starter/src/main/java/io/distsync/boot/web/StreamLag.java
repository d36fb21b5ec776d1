package io.distsync.boot.web;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Decides whether the connection of one browser keeps up with the commits. Times are milliseconds since the start of the stream. */
final class StreamLag {

    private static final long TOLERANCE_MILLIS = 2_000;

    /** The buffers of the network are still full when a slow connection has taken its last commit. */
    private static final long RECOVERY_MILLIS = 10_000;

    private final LongSupplier nanoClock;
    private final long startNanos;
    private long now;
    private long caughtUpAt;
    private long recoveredAt;
    private boolean hasCaughtUp;
    private boolean isIdle = true;

    StreamLag(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.startNanos = nanoClock.getAsLong();
    }

    /** Notes that the connection can take more bytes, and reads the clock. */
    void onReady() {
        now = TimeUnit.NANOSECONDS.toMillis(nanoClock.getAsLong() - startNanos);
        if (isIdle) {
            isIdle = false;
            caughtUpAt = now;
        }
    }

    /** Notes that the connection waits for the node. That time is no lag. */
    void onIdle() {
        isIdle = true;
    }

    /** Notes that no commit waits for the connection. */
    void onCaughtUp() {
        hasCaughtUp = true;
        caughtUpAt = now;
    }

    /** Notes that a commit waits for the connection. */
    void onBacklog() {
        if (hasCaughtUp && isOverdue()) {
            recoveredAt = now + RECOVERY_MILLIS;
        }
    }

    boolean isBehind() {
        return isOverdue() || now < recoveredAt;
    }

    private boolean isOverdue() {
        return now - caughtUpAt > TOLERANCE_MILLIS;
    }

    long now() {
        return now;
    }
}
