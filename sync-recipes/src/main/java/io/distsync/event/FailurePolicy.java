package io.distsync.event;

/**
 * The reaction of a projection or an event handler to an event that has failed for the whole retry time. Failures during a shutdown do not
 * count. Outages, timeouts and other transient failures do not count either: the projection retries until they end, or
 * until an operator {@linkplain Projection#skip() skips} the event.
 */
public enum FailurePolicy {

    /** Stops before the event, until an operator resumes or skips, or until the projection restarts. */
    STOP,

    /** Logs and counts the event, and continues. Stops if the event cannot be decoded. */
    SKIP,

    /** Keeps the event for {@link Projection#retryParked()}, and continues. Stops if 256 events are parked. */
    PARK
}
