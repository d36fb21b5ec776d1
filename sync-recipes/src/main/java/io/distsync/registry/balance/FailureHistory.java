package io.distsync.registry.balance;

/**
 * The recent failures and ejections of one instance.
 *
 * @param failures the number of consecutive failures
 * @param ejections the number of recent ejections
 * @param ejected whether the instance is currently ejected
 * @param untilNanos the end of the current or last ejection, by the monotonic clock
 */
record FailureHistory(int failures, int ejections, boolean ejected, long untilNanos) {

    /** The history of an instance without failures. */
    static final FailureHistory GOOD = new FailureHistory(0, 0, false, 0);

    FailureHistory succeeded() {
        return new FailureHistory(0, ejections, ejected, untilNanos);
    }

    FailureHistory failed() {
        return new FailureHistory(
                failures == Integer.MAX_VALUE ? failures : failures + 1, ejections, ejected, untilNanos);
    }

    FailureHistory eject(long nowNanos, OutlierOptions options) {
        int times = recentEjections(nowNanos, options) + 1;
        long lasts = options.maximumNanos() / times < options.baseNanos()
                ? options.maximumNanos()
                : options.baseNanos() * times;
        return new FailureHistory(0, times, true, nowNanos + lasts);
    }

    boolean isOver(long nowNanos) {
        return ejected && nowNanos - untilNanos >= 0;
    }

    FailureHistory returned() {
        return new FailureHistory(0, ejections, false, untilNanos);
    }

    /** Returns whether the history can be discarded. */
    boolean isGood(long nowNanos, OutlierOptions options) {
        return !ejected && failures == 0 && recentEjections(nowNanos, options) == 0;
    }

    /** Returns the number of ejections, minus one for each base period since the last ended. */
    private int recentEjections(long nowNanos, OutlierOptions options) {
        if (ejections == 0) {
            return 0;
        }
        long forgotten = Math.max(0, nowNanos - untilNanos) / options.baseNanos();
        return (int) Math.max(0, ejections - forgotten);
    }
}
