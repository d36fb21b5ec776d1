package io.distsync.internal.recipe;

import java.time.InstantSource;

/** A wall clock that a test moves. Jobs do not compare it with the clock of the store. */
public interface ManualClock extends InstantSource {

    /** Returns whether due times and retries may start now. Requested runs start in any case. */
    boolean releasesDueTimes();
}
