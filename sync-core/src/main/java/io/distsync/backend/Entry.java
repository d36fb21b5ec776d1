package io.distsync.backend;

import io.distsync.version.Version;
import org.jspecify.annotations.Nullable;

/**
 * The value that a topic stores under a key.
 *
 * @param version the version of the change that wrote the entry
 * @param leaseId the id of the entry's lease, or {@code null} if the entry has no lease
 */
public record Entry(
        String key,
        Payload payload,
        Version version,
        @Nullable String leaseId) {}
