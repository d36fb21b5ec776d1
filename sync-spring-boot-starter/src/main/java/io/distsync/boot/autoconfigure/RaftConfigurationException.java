package io.distsync.boot.autoconfigure;

/** Thrown when the Raft member cannot start with the {@code sync.raft.*} properties. */
public final class RaftConfigurationException extends SyncConfigurationException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception for the member's own failure and the action that corrects it. */
    public RaftConfigurationException(RuntimeException cause, String action) {
        super("The Raft member cannot start: " + cause.getMessage(), action);
        initCause(cause);
    }
}
