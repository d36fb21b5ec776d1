package io.distsync.boot;

/** Decides whether a listener continues after a failed delivery. */
@FunctionalInterface
public interface SyncListenerErrorHandler {

    /**
     * Returns the action to take. Runs on the listener's thread before the next delivery. If this method throws, the
     * listener continues.
     *
     * @param listenerId the id of the listener
     * @param error the exception that the listener method threw, or an {@link
     *     io.distsync.error.UndecodableStateException}
     */
    ErrorHandling handle(String listenerId, Throwable error);
}
