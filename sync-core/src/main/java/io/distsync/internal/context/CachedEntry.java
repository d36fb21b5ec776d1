package io.distsync.internal.context;

import io.distsync.backend.Entry;
import io.distsync.backend.Payload;
import io.distsync.version.Version;
import org.jspecify.annotations.Nullable;

/**
 * An entry as this node last saw it.
 *
 * @param version the version for a check, which is {@link Version#ABSENT} for an absent entry
 * @param payload the payload, or {@code null} for an absent entry
 * @param mayHaveLease false if the entry is known to have no lease
 */
public record CachedEntry(Version version, @Nullable Payload payload, boolean mayHaveLease) {

    public static final CachedEntry ABSENT = new CachedEntry(Version.ABSENT, null);

    /** Creates an entry whose lease is unknown. */
    public CachedEntry(Version version, @Nullable Payload payload) {
        this(version, payload, payload != null);
    }

    /** Returns the cached form of a stored entry, or {@link #ABSENT} for {@code null}. */
    public static CachedEntry of(@Nullable Entry entry) {
        return entry == null ? ABSENT : new CachedEntry(entry.version(), entry.payload(), entry.leaseId() != null);
    }
}
