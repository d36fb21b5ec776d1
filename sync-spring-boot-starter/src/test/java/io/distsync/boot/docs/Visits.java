package io.distsync.boot.docs;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.Versioned;
import io.distsync.boot.SyncListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

@Component
class Visits {

    private static final Logger log = LoggerFactory.getLogger(Visits.class);

    private final SyncService sync;
    private final DistributedSync<AppState> state;

    Visits(SyncService sync, DistributedSync<AppState> state) {
        this.sync = sync;
        this.state = state;
    }

    /** Retries on conflict. Concurrent calls share one commit. */
    Versioned<AppState> count() {
        return sync.optimisticUpdate(AppState.class, before -> before.plus(1));
    }

    /** Reads the local view without I/O. */
    long counted() {
        return state.get().counter();
    }

    @SyncListener
    void changed(Versioned<AppState> change) {
        log.info("{} visits at version {}", change.value().counter(), change.version());
    }
}
