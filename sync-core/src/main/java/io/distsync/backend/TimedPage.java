package io.distsync.backend;

import java.util.Map;

/**
 * Entries and the remaining times of their leases, which were read in one atomic step.
 *
 * @param remainingMillis the time until each leased entry of the page expires, by key. Each time is at least 1
 */
public record TimedPage(Page page, Map<String, Long> remainingMillis) {

    /** The result for an absent topic. */
    public static final TimedPage NOTHING = new TimedPage(Page.NOTHING, Map.of());

    public TimedPage {
        remainingMillis = Map.copyOf(remainingMillis);
    }
}
