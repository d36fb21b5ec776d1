package io.distsync.event;

import io.distsync.version.Version;

/**
 * The result of an append.
 *
 * @param version the number of the last appended event
 * @param position the position of that event
 */
public record AppendResult(long version, Version position) {}
