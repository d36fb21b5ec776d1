package io.distsync.election;

import java.time.Duration;

/**
 * The stored value of the leader and of each waiting candidate.
 *
 * @param id the id of the candidacy
 * @param owner the display name of the process
 * @param failBackMillis how long the candidate waits before it displaces a leader with a lower priority; negative for
 *     never
 * @param sinceMillis the time of the write by the writer's clock, for display only
 */
record StoredCandidate(String id, String owner, int priority, long failBackMillis, long sinceMillis) {

    boolean wantsFailBack() {
        return failBackMillis >= 0;
    }

    long failBackNanos() {
        return Duration.ofMillis(failBackMillis).toNanos();
    }
}
