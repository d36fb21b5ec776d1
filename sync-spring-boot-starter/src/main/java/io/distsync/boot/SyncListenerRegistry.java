package io.distsync.boot;

import java.util.Set;

/** Starts and stops the {@link SyncListener} methods of a context and its parents. Thread-safe. */
public interface SyncListenerRegistry {

    /** Returns the ids of all listeners, including stopped listeners. */
    Set<String> ids();

    /**
     * Returns whether the listener is running.
     *
     * @throws IllegalArgumentException if no listener has this id
     */
    boolean isRunning(String id);

    /**
     * Starts the listener unless it is already running. The listener first receives the current state, unless it has {@link
     * SyncListener#laterOnly()}.
     *
     * @throws IllegalArgumentException if no listener has this id
     */
    void start(String id);

    /**
     * Stops the listener if it is running. Waits for a call in progress, unless the listener is stopping itself.
     *
     * @throws IllegalArgumentException if no listener has this id
     */
    void stop(String id);
}
