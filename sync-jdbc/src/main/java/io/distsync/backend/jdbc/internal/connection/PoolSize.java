package io.distsync.backend.jdbc.internal.connection;

import io.distsync.backend.jdbc.internal.postgres.PostgresDialect;
import java.time.Duration;

/**
 * Decides how many connections a pool may have. A pool has one unless calls keep overlapping. It then takes its share of the
 * server's free connections, so that all nodes together take about a quarter of them. Not thread-safe.
 */
final class PoolSize {

    /*
     * The pressure is a leaky bucket. It gains the time during which calls overlap, and loses a twentieth of all time. A pool
     * therefore becomes busy after about 50 ms of overlap, and stops being busy at most five seconds after the last overlap.
     */

    private static final int LEAK_DIVISOR = 20;
    private static final long BUSY_NANOS = Duration.ofMillis(50).toNanos();
    private static final long FULL_NANOS = Duration.ofMillis(250).toNanos();

    /** The free connections for each further one. The numbers differ by one, because growing uses up a free connection. */
    private static final int FREE_TO_GROW = 3;

    private static final int FREE_TO_KEEP = 2;

    private final boolean adaptive;
    private PostgresDialect.Room room = PostgresDialect.Room.UNLIMITED;

    /** Whether the room was measured after the pool became busy. Many nodes may have started since an earlier time. */
    private boolean measured;

    private boolean waitConnection;
    private boolean overlapping;
    private boolean busy;
    private long pressureNanos;
    private long updatedNanos;

    /** @param adaptive whether the room on the server limits the size */
    PoolSize(boolean adaptive, long nowNanos) {
        this.adaptive = adaptive;
        this.updatedNanos = nowNanos;
    }

    /** Records whether several calls could run from now on. */
    void update(boolean overlap, long nowNanos) {
        long elapsed = nowNanos - updatedNanos;
        long gained = (overlapping ? elapsed : 0) - elapsed / LEAK_DIVISOR;
        pressureNanos = Math.max(0, Math.min(FULL_NANOS, pressureNanos + gained));
        busy = pressureNanos > (busy ? 0 : BUSY_NANOS);
        measured &= busy;
        overlapping = overlap;
        updatedNanos = nowNanos;
    }

    /** Returns whether the room needs measuring now. A crowded server is spared the statements, because no pool grows on it. */
    boolean dependsOnRoom() {
        return adaptive && busy && room.free() >= FREE_TO_KEEP * room.nodes();
    }

    void setRoom(PostgresDialect.Room current) {
        if (adaptive) {
            room = current;
            measured = busy;
        }
    }

    /** Returns whether the server could give each node one more connection. */
    boolean hasRoom() {
        return room.free() > room.nodes();
    }

    /** Returns whether the share of the node covers opening a {@link WaitConnection}, or keeping the open one. */
    boolean affordsWaitConnection() {
        return further(waitConnection ? FREE_TO_KEEP : FREE_TO_GROW) > 0;
    }

    /** Records whether a {@link WaitConnection} takes a part of the share. */
    void setWaitConnection(boolean open) {
        waitConnection = open;
    }

    /** Returns the size up to which waiting calls may open connections. */
    int toGrow() {
        return share(FREE_TO_GROW);
    }

    /** Returns the size above which the pool closes connections. */
    int toKeep() {
        return share(FREE_TO_KEEP);
    }

    private int share(int freeForEach) {
        return busy && (measured || !adaptive) ? Math.max(1, further(freeForEach) + (waitConnection ? 0 : 1)) : 1;
    }

    private int further(int freeForEach) {
        return room.free() / (freeForEach * room.nodes());
    }
}
