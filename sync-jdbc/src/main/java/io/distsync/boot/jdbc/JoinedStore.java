package io.distsync.boot.jdbc;

import io.distsync.SyncService;
import org.jspecify.annotations.Nullable;

/**
 * The way in which one service joins transactions. The application and its jobs share it, so they take the same part in each.
 *
 * @param factory {@code null} if the store of the service has no transactions
 */
record JoinedStore(SyncService service, Participation.@Nullable Factory factory) {}
