package io.distsync.registry;

/** Whether an instance accepts calls. */
public enum InstanceStatus {

    /** The instance accepts calls. */
    UP,

    /** The instance finishes its current calls and should receive no new calls. */
    DRAINING,

    /** The instance is registered but cannot serve calls, according to itself or to its health check. */
    DOWN
}
