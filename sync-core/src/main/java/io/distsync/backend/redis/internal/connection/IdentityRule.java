package io.distsync.backend.redis.internal.connection;

/** Decides whether the ids in a reply to INFO identify the data behind an address (ADR 0054). */
public enum IdentityRule {
    /** The server must report a replication id. */
    REQUIRED,
    /** A server without a replication id is anonymous. */
    OPTIONAL,
    /** The server is anonymous, because its ids describe at most one of its shards. */
    IGNORED;

    ServerInfo apply(ServerInfo reported) {
        return this == IGNORED || (this == OPTIONAL && reported.replicationId().isEmpty())
                ? reported.asAnonymous()
                : reported;
    }
}
