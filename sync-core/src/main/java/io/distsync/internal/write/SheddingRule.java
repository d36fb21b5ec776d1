package io.distsync.internal.write;

/** Decides how much time a call must have left in order to be sent (ADR 0067). All times have the same unit. */
final class SheddingRule {

    /** The step before which a call can be shed. */
    enum Moment {
        READ,

        /** A write joins a batch. */
        BATCH,

        /** Further writes wait behind the commit. */
        FULL_COMMIT,

        LAST_COMMIT
    }

    /** Each call may use half of its timeout, however slow the store is. */
    private static final int MAX_MARGIN_DIVISOR = 2;

    /** A burst that needs 80 % of the timeout ends before its last sixth (S42). */
    private static final int END_OF_BURST_DIVISOR = 6;

    /** An overloaded node also delays its own threads, which the round trips do not show. */
    private static final int MIN_OVERLOAD_MARGIN_DIVISOR = 10;

    private static final double ROUND_TRIPS_OF_SLOW_REQUEST = 1.5;
    private static final int ROUND_TRIPS_OF_RETRIED_COMMIT = 2;
    private static final int ROUND_TRIPS_OF_RETRIED_UPDATE = 4;

    private SheddingRule() {}

    /** The end of a burst has the benefit of the doubt, because its request may be far smaller than the recent ones. */
    static long margin(Moment moment, long roundTrip, long timeout) {
        long limit = timeout / (moment == Moment.FULL_COMMIT ? MAX_MARGIN_DIVISOR : END_OF_BURST_DIVISOR);
        return Math.min((long) (ROUND_TRIPS_OF_SLOW_REQUEST * roundTrip), limit);
    }

    /** A function of a backlog may wait for a whole draft before its own. */
    static long marginOfFunction(long draft, long timeout) {
        return Math.min(2 * draft, timeout / END_OF_BURST_DIVISOR);
    }

    /** Younger calls can use the store just as well, so a call starts only if it also has the time for a read and a retry. */
    static long marginInOverload(Moment moment, long roundTrip, long timeout) {
        long needed = switch (moment) {
            case READ, BATCH ->
                Math.max(ROUND_TRIPS_OF_RETRIED_UPDATE * roundTrip, timeout / MIN_OVERLOAD_MARGIN_DIVISOR);
            case FULL_COMMIT, LAST_COMMIT -> ROUND_TRIPS_OF_RETRIED_COMMIT * roundTrip;
        };
        return Math.min(needed, timeout / MAX_MARGIN_DIVISOR);
    }
}
