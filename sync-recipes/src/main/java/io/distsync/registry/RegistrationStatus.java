package io.distsync.registry;

/** The status of a registration. */
public enum RegistrationStatus {

    /** The store has the current instance, as far as this process knows. */
    REGISTERED,

    /** The entry is missing, outdated or unconfirmed. The registration retries until a write succeeds. */
    RETRYING,

    /** A newer registration has taken the same id. This registration has ended and no longer writes the entry. */
    REPLACED,

    /** The registration has ended because it was closed or its first write was rejected. */
    CLOSED;

    /** Returns whether the status can no longer change. */
    boolean isFinal() {
        return this == REPLACED || this == CLOSED;
    }
}
