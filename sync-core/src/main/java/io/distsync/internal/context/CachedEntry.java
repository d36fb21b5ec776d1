package io.distsync.internal.context;

import io.distsync.backend.Payload;
import io.distsync.version.Version;
import org.jspecify.annotations.Nullable;

/**
 * An entry as this node last saw it.
 *
 * @param version the version for a check, which is {@link Version#ABSENT} for an absent entry
 * @param payload the payload, or {@code null} for an absent entry
 */
public record CachedEntry(Version version, @Nullable Payload payload) {}
