package io.distsync.internal.read;

import io.distsync.SyncStatus;
import java.util.List;

/** A handle or subscription that reports the status of its listeners. */
interface ListenerHolder {

    List<SyncStatus.ListenerStatus> listeners();
}
