package io.distsync.boot.autoconfigure;

/** Thrown when a {@link io.distsync.boot.SyncListener} method is misconfigured or cannot be invoked. */
public final class InvalidSyncListenerException extends SyncConfigurationException {

    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception for the given method.
     *
     * @param method the method signature, including the class name
     */
    public InvalidSyncListenerException(String method, String problem, String action) {
        super("The @SyncListener method " + method + " " + problem, action);
    }
}
