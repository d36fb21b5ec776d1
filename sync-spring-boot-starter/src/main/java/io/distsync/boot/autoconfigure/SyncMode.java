package io.distsync.boot.autoconfigure;

import java.util.Locale;

/**
 * The backend that stores and distributes the state. The constants cover the modes of the starter; a {@link
 * SyncModeProvider} can add others.
 */
public enum SyncMode {

    /** Stores the state in the memory of this process. */
    LOCAL,

    /** Stores the state in Redis. */
    REDIS,

    /** Stores the state in Redis and broadcasts changes through Kafka. */
    KAFKA,

    /** Stores the state on the disks of the application's own nodes, which replicate it with the Raft protocol. */
    RAFT,

    /** Any mode of another module. {@link SyncModeProvider#of} returns its provider, which has the name. */
    OTHER;

    /** Returns the name in lower case. Except for {@link #OTHER}, it is the value of {@code sync.mode} for this mode. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
