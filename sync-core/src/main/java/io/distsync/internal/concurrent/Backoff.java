package io.distsync.internal.concurrent;

import java.time.Duration;

/**
 * Exponential back-off with jitter. The ceiling doubles with each retry. The delay is a random time between half of the
 * ceiling and the ceiling, so nodes that fail together do not retry together.
 *
 * @param initial the ceiling of retry 0
 * @param max the highest ceiling
 */
public record Backoff(Duration initial, Duration max) {

    public Backoff {
        if (initial.isNegative() || initial.isZero() || max.compareTo(initial) < 0) {
            throw new IllegalArgumentException(
                    "initial back-off must be positive and at most " + max + ", but is " + initial);
        }
    }

    /** Returns the delay before the given retry, counted from 0. */
    public Duration delay(int retry) {
        long initialNanos = initial.toNanos();
        boolean overflows = retry >= Long.numberOfLeadingZeros(initialNanos);
        long ceiling = overflows ? max.toNanos() : Math.min(max.toNanos(), initialNanos << retry);
        return Duration.ofNanos(Randomness.current().nextLong(ceiling / 2, ceiling));
    }
}
