package io.distsync.internal.recipe.lease;

import io.distsync.internal.concurrent.Randomness;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The ids of leases. An id is a UUID of version 7 (RFC 9562), which has 74 random bits and the time of its creation. The
 * inventory therefore knows the age of an entry without a write, and without a further field.
 */
public final class LeaseIds {

    private static final Pattern VERSION_7 =
            Pattern.compile("[0-9a-f]{8}-[0-9a-f]{4}-7[0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12}");

    private LeaseIds() {}

    /** Returns a new id that contains the given time. */
    public static String create(long epochMillis) {
        UUID random = Randomness.uuid();
        long high = (epochMillis << 16) | 0x7000 | (random.getMostSignificantBits() & 0xfff);
        return new UUID(high, random.getLeastSignificantBits()).toString();
    }

    /** Returns the time in an id, by the clock of its creator. The ids of earlier releases have none. */
    public static Optional<Instant> timeOf(@Nullable String id) {
        return id == null || !VERSION_7.matcher(id).matches()
                ? Optional.empty()
                : Optional.of(Instant.ofEpochMilli(UUID.fromString(id).getMostSignificantBits() >>> 16));
    }

    /** Returns {@link #timeOf} as ISO-8601 text, or {@code null} if the id has no time. */
    public static @Nullable String since(@Nullable String id) {
        return timeOf(id).map(Instant::toString).orElse(null);
    }
}
