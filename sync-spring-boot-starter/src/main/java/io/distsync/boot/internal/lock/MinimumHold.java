package io.distsync.boot.internal.lock;

import io.distsync.boot.internal.method.JobCall;
import io.distsync.internal.recipe.queue.MinimumHoldMarkers;
import io.distsync.lock.LockGrant;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Keeps a lock busy for a minimum time, even after it is released or its node stops. */
public final class MinimumHold {

    private final MinimumHoldMarkers markers;

    /** The locks whose latest hold a job has begun in a test. The store ends it in real time, so the next run replaces it. */
    private final Set<String> heldByTestRuns = ConcurrentHashMap.newKeySet();

    public MinimumHold(MinimumHoldMarkers markers) {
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
            begun = begin(granted.name(), time);
        } finally {
            if (!begun) {
                granted.close();
            }
        }
        return begun ? Optional.of(granted) : Optional.empty();
    }

    private boolean begin(String name, Duration time) {
        boolean testRun = JobCall.isInAdviceUnderTestClock();
        if (testRun && heldByTestRuns.contains(name)) {
            markers.replace(name, time);
            return true;
        }
        boolean begun = markers.begin(name, time);
        if (begun && testRun) {
            heldByTestRuns.add(name);
        } else if (begun) {
            heldByTestRuns.remove(name);
        }
        return begun;
    }

    /** Replaces the minimum hold, starting from the current time. The caller must hold the lock. */
    void renew(String name, Duration time) {
        markers.replace(name, time);
    }

    MinimumHoldMarkers.Marker marker(String name) {
        return markers.marker(name);
    }
}
