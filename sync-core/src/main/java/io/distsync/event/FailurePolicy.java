package io.distsync.event;

/**
 * The reaction of a projection to an event that has failed three times. An outage of the store or the database does not
 * count: the projection retries until the outage ends.
 */
public enum FailurePolicy {

    /** Stops before the event, until an operator resumes or skips, or until the projection restarts. */
    STOP,

    /** Logs and counts the event, and continues. Stops if the event cannot be decoded. */
    SKIP,

    /** Keeps the event for {@link Projection#retryParked()}, and continues. Stops if 256 events are parked. */
    PARK
}
