package io.distsync.backend.faults;

import io.distsync.backend.SyncBackend;

/** The settings of a {@link Node}'s backend. An implementation is a record, which a {@link ReleaseLoader} can copy. */
interface NodeBackend {

    SyncBackend open();
}
