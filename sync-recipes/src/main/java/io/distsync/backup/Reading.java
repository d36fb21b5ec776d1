package io.distsync.backup;

import io.distsync.backend.Page;
import java.util.Map;

/**
 * A page with the ends of its leases.
 *
 * @param remainingMillis the remaining time of each lease, by key
 * @param wallMillis the time of the reply
 */
record Reading(Page page, Map<String, Long> remainingMillis, long wallMillis) {}
