package io.distsync.backend.raft;

import io.distsync.error.BackendUnavailableException;
import io.distsync.internal.message.Text;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Decides which wall clock a majority of the voters vouches for.
 *
 * <p>The readings bound the median of all voters, including those that have not replied. The lower bound is the latest
 * time that a majority has reached, and the upper bound is the earliest time that a majority has not passed. A minority
 * of wrong clocks cannot put the lower bound ahead of all correct ones. The bounds are equal once an odd number of voters
 * has replied in full. With two readings of three, they are those two readings.
 *
 * @param voters the number of voters
 * @param readings the clocks of the voters that have replied, by name
 */
record ClockRule(int voters, Map<String, Instant> readings) {

    /** Bounds that are this close make the remaining replies unnecessary. */
    private static final Duration PRECISION = Duration.ofSeconds(1);

    /** Bounds that are further apart reveal a wrong clock, but not which one it is. */
    private static final Duration MAX_DISAGREEMENT = Duration.ofMinutes(1);

    /** Returns whether further replies could hardly change the result. */
    boolean isSettled() {
        return readings.size() >= majority() && isWithin(PRECISION);
    }

    /**
     * Returns the lower bound.
     *
     * @throws BackendUnavailableException if no majority has replied, or if the clocks disagree
     */
    Instant decide() {
        if (readings.size() < majority()) {
            throw new BackendUnavailableException(
                    "only " + readings.size() + " of " + voters + " Raft voters replied to a read of their clocks");
        }
        if (!isWithin(MAX_DISAGREEMENT)) {
            throw new BackendUnavailableException(
                    "no majority of the " + voters + " Raft voters has wall clocks within " + Text.of(MAX_DISAGREEMENT)
                            + " of each other; correct the wrong one among " + new TreeMap<>(readings));
        }
        return lowerBound();
    }

    private boolean isWithin(Duration limit) {
        return !upperBound().isAfter(lowerBound().plus(limit));
    }

    private Instant lowerBound() {
        return sorted().get(readings.size() - majority());
    }

    private Instant upperBound() {
        return sorted().get(majority() - 1);
    }

    private List<Instant> sorted() {
        return readings.values().stream().sorted().toList();
    }

    private int majority() {
        return voters / 2 + 1;
    }
}
