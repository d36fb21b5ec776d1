package io.distsync.sample;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.Versioned;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/** Performs all writes to the shared state. */
@Component
final class StateUpdater {

    private static final Logger log = LoggerFactory.getLogger(StateUpdater.class);

    private final DistributedSync<AppState> state;
    private final SyncService sync;

    StateUpdater(DistributedSync<AppState> state, SyncService sync) {
        this.state = state;
        this.sync = sync;
    }

    /** Adds to the counter atomically across all nodes. */
    Versioned<AppState> increment(long by) {
        log.debug("Adding {} to the counter", by);
        return state.update(current -> current.plus(by));
    }

    /** Replaces the state unconditionally. */
    Versioned<AppState> put(AppState next) {
        return state.put(next);
    }

    /** Deletes the state and returns whether it existed. */
    boolean delete() {
        return sync.delete(AppState.class);
    }
}
