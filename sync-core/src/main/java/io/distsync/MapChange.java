package io.distsync;

import io.distsync.backend.Change;
import io.distsync.version.Version;

/**
 * One change of a map.
 *
 * <p><b>On a topic that logs keys only ({@link Topic#withKeysOnlyLog}), a listener receives each write with {@code
 * versioned().value() == null},</b> although {@code versioned().present()} is true and the type is not marked as
 * nullable. Use {@code present()} or {@link #cause()} to distinguish a write from a removal, and read the value from
 * the {@link SyncMap} if you need it.
 *
 * @param key the key of the entry
 * @param versioned the entry after the change; not present after a deletion or an expiry
 * @param previous the previous version of the key, or {@link Version#ABSENT} if the key did not exist
 * @param cause the kind of change
 */
public record MapChange<V>(String key, Versioned<V> versioned, Version previous, Change.Cause cause) {

    /**
     * Returns whether this {@code DELETE} stands for an entry that has vanished while the listener missed changes. The entry may
     * just as well have expired. The version of such a change orders it, but is no position in the log.
     */
    public boolean removalInferred() {
        return versioned.removalInferred();
    }
}
