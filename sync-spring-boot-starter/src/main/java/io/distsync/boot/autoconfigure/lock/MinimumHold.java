package io.distsync.boot.autoconfigure.lock;

import io.distsync.internal.queue.MinimumHoldMarkers;
import io.distsync.lock.LockGrant;
import java.time.Duration;
import java.util.Optional;

/** Keeps a lock busy for a minimum time, even after it is released or its node stops. */
final class MinimumHold {

    private final MinimumHoldMarkers markers;

    MinimumHold(MinimumHoldMarkers markers) {
        this.markers = markers;
    }

    /**
     * Starts the minimum hold of a newly acquired lock. If an earlier minimum hold is still active, releases the lock.
     *
     * @param time the minimum hold time, or zero to only check for an active hold
     * @return the grant, or empty if the lock was released
     */
    Optional<LockGrant> begin(LockGrant granted, Duration time) {
        boolean begun = false;
        try {
            begun = markers.begin(granted.name(), time);
        } finally {
            if (!begun) {
                granted.close();
            }
        }
        return begun ? Optional.of(granted) : Optional.empty();
    }

    /** Replaces the minimum hold, starting from the current time. The caller must hold the lock. */
    void renew(String name, Duration time) {
        markers.replace(name, time);
    }
}
