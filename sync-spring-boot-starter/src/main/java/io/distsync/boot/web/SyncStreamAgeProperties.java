package io.distsync.boot.web;

import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Configuration properties for the age of the streams to browsers.
 *
 * @param maxAge Time after which a stream ends, so that its browser reconnects through the security rules. From 1s to 30d. Unlimited by default.
 * @since 0.5.0
 */
@ConfigurationProperties("sync.streams")
public record SyncStreamAgeProperties(@Nullable Duration maxAge) {

    /** Rejects invalid values with an {@link InvalidSyncPropertyException}. */
    public SyncStreamAgeProperties {
        if (maxAge != null
                && (maxAge.compareTo(Duration.ofSeconds(1)) < 0 || maxAge.compareTo(Duration.ofDays(30)) > 0)) {
            throw new InvalidSyncPropertyException("sync.streams.max-age", maxAge, "must be from 1s to 30d");
        }
    }
}
