package io.distsync.boot;

/** The action that a listener takes after a failed delivery. The failure is always logged and counted. */
public enum ErrorHandling {

    /** Continues with the next change. The failed delivery is not retried. */
    LOG_AND_CONTINUE,

    /** Stops the listener until {@link SyncListenerRegistry#start} is called or the context restarts. */
    STOP_LISTENER
}
