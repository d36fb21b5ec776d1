package io.distsync;

import io.distsync.version.Version;

/**
 * Receives the states of a topic. The first call delivers the current state, if one exists. Calls to one listener never
 * overlap, and versions strictly increase until a reset. Calls run on the dispatcher threads of the service. A listener
 * may block without delaying other listeners, and it may update any topic.
 *
 * <h2>Why a listener is called twice with the same state</h2>
 *
 * <ul>
 * <li><b>The listener was reset.</b> By default, {@link #onReset} passes the current state to {@link #onChange}, even
 * if the listener has already received that version. This applies to lambdas and to {@code @SyncListener} methods. The
 * logger {@code io.distsync.ListenerTask} reports each reset and its cause at {@code DEBUG}.
 * <li><b>The listener was registered again,</b> for example after a restart. Each registration starts with the current
 * state.
 * <li><b>The listener runs on several nodes.</b> Each node calls its own listeners.
 * <li><b>An equal value was written again.</b> The two calls then have different versions.
 * </ul>
 *
 * <p>To ignore a repeated state, compare {@link Versioned#version()} with the last handled version for equality.
 */
@FunctionalInterface
public interface SyncListenerCallbacks<T> {

    /** Receives a state. After a deletion, {@link Versioned#present()} is false. */
    void onChange(Versioned<T> state) throws Exception;

    /**
     * Signals that the listener may have missed changes, because the log was trimmed, lost or rewound before it had received
     * them, because it overflowed an explicit listener buffer, or because its registration could not wait for the first load. Only listeners with {@link Delivery#EVERY} are reset. The default
     * implementation calls {@code onChange(current)}.
     *
     * @param from the last version that this listener received
     * @param to the position of the feed from which delivery continues
     * @param current the current state, whose version may be newer than, equal to or older than {@code from}
     */
    default void onReset(Version from, Version to, Versioned<T> current) throws Exception {
        onChange(current);
    }

    /**
     * Receives a decoding failure ({@link io.distsync.error.UndecodableStateException}) or an exception from another
     * method of this listener. The service has already logged and counted the error. Delivery continues with the next
     * change.
     */
    default void onError(Throwable error) {}

    /** Returns the name of this listener in the status, logs and metrics. */
    default String name() {
        return getClass().getName();
    }
}
