package io.distsync.lease;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The holders and waiters of one lock or semaphore on this node. Other nodes are not included.
 *
 * @param grants the grants that this node holds, oldest first
 * @param waiting the number of local requests that wait for their turn or for a reply from the store
 */
public record HoldStatus(String name, List<Grant> grants, int waiting) {

    public HoldStatus {
        grants = List.copyOf(grants);
    }

    /**
     * A grant that this node holds.
     *
     * @param remaining how long the grant stays valid without a renewal
     * @param since the time of the grant, according to the recipe's time source
     */
    public record Grant(FencingToken token, Duration remaining, Instant since) {}
}
