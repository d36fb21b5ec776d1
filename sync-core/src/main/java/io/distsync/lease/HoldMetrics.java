package io.distsync.lease;

import java.time.Duration;

/**
 * Receives events of locks and semaphores for metrics. {@link HoldStatus} provides the values that can be polled.
 *
 * <p>The methods run on the threads that do the work, so they must be fast and must not block or throw. They do not
 * receive lock names, because the number of names is unbounded.
 */
public interface HoldMetrics {

    /** Ignores all events. */
    HoldMetrics NONE = new HoldMetrics() {};

    /** The result of an attempt to acquire. */
    enum Outcome {
        GRANTED,

        /** Other holders did not release before the wait timed out. */
        BUSY,

        /** The store did not reply, or the recipe was closed. */
        FAILED
    }

    /** Records the result of an attempt to acquire. Cancelled and interrupted attempts are not recorded. */
    default void acquired(Outcome outcome, Duration waited) {}

    /** Records the duration of a released or lost grant, after the attempt to delete its entry from the store. */
    default void held(Duration elapsed) {}

    /** Records that a grant was lost before its release. */
    default void lost(LossReason reason) {}
}
