package io.distsync.event;

import io.distsync.version.Version;

/**
 * The state of a stream.
 *
 * @param version the number of the last event in the state, or 0 for the initial state
 * @param position the position of that event, or {@link Version#ABSENT} if there is none. In a transaction, a staged event
 *     may have none yet
 */
public record Aggregate<S>(S state, long version, Version position) {}
