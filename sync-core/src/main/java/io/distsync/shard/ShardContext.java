package io.distsync.shard;

import io.distsync.internal.lease.LeaseKeeper;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import java.util.function.Consumer;

/**
 * The collaborators that all groups of one {@link SyncShards} share.
 *
 * @param onClosed receives each view and group after it has closed
 */
record ShardContext(
        TimeSource time,
        Scheduler scheduler,
        LeaseKeeper keeper,
        CallbackQueue callbacks,
        Consumer<ShardView> onClosed) {}
