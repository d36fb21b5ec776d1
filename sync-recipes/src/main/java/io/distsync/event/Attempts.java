package io.distsync.event;

import io.distsync.internal.concurrent.Backoff;
import java.time.Duration;

/**
 * The failed attempts to apply one event. They decide when the next attempt starts and when the {@link FailurePolicy} applies.
 *
 * @param failures the number of all failures
 * @param counted the number of failures since the last transient failure
 * @param waited the duration of the counted attempts and of the delays between them
 * @param delay the delay before the next attempt
 */
record Attempts(int failures, int counted, Duration waited, Duration delay) {

    static final Attempts NONE = new Attempts(0, 0, Duration.ZERO, Duration.ZERO);

    private static final int MIN_ATTEMPTS = 2;
    private static final int IMMEDIATE_ATTEMPTS = 3;
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(5));

    Attempts afterFailure(Duration took, Duration retryTime) {
        Duration total = counted == 0 ? took : waited.plus(delay).plus(took);
        Duration left = total.compareTo(retryTime) < 0 ? retryTime.minus(total) : Duration.ZERO;
        Duration next = BACKOFF.delay(failures);
        return new Attempts(failures + 1, counted + 1, total, next.compareTo(left) < 0 ? next : left);
    }

    /** An outage may have caused the earlier failures too, so the count starts again. */
    Attempts afterTransientFailure() {
        return new Attempts(failures + 1, 0, Duration.ZERO, BACKOFF.delay(failures));
    }

    boolean isExhausted(Duration retryTime) {
        return counted >= (retryTime.isZero() ? IMMEDIATE_ATTEMPTS : MIN_ATTEMPTS) && waited.compareTo(retryTime) >= 0;
    }
}
