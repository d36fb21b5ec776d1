package io.distsync.backend;

import io.distsync.version.Version;

/**
 * The size and the settings of a stored topic.
 *
 * @param oldest the oldest position from which the log is readable. Its revision is 0 if the log was never trimmed
 * @param entries the number of entries, which may include overdue ones
 * @param bytes an estimate of the space that the entries and the log take, or -1 if the store cannot estimate it quickly
 * @param longestLeaseMillis an upper bound for the time to live of the current leases, or 0 if the topic has none
 * @param options the options of the latest commit. A store that does not record them returns options with which a commit
 *     loses nothing: they keep the present log, and retain everything if the log was never trimmed
 */
public record TopicDetails(
        Version head, Version oldest, long entries, long bytes, long longestLeaseMillis, TopicOptions options) {}
