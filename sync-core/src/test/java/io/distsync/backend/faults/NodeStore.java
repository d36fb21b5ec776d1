package io.distsync.backend.faults;

import io.distsync.DistributedSync;
import io.distsync.backend.SyncBackend;
import java.util.List;

/**
 * The part of a {@link LoadedNodeProcess} that depends on the store. {@link NodeSettings} creates it by its class name, so
 * an implementation needs a constructor without parameters.
 */
interface NodeStore {

    SyncBackend open(NodeSettings settings);

    /** Returns whether the node can start its load. */
    default boolean isReady(SyncBackend backend, DistributedSync<?> view) {
        return view.status().isCurrent();
    }

    /** Runs a command that only this store has, and returns its result. */
    default Object run(SyncBackend backend, List<String> command) {
        throw new IllegalArgumentException("unknown command " + command);
    }
}
