package io.distsync.boot.web;

import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for the streams to browsers.
 *
 * @param keepAlive Interval of the keep-alives, which must be shorter than the idle timeout of each proxy. From 50ms to 1h.
 * @param maxAge Time within which a stream ends, so that its browser reconnects through the security rules. From 1s to 30d.
 */
@ConfigurationProperties("sync.streams")
public record SyncStreamProperties(
        @DefaultValue("15s") Duration keepAlive,
        @DefaultValue("2m") Duration maxAge) {

    /** Rejects invalid values with an {@link InvalidSyncPropertyException}. */
    public SyncStreamProperties {
        if (keepAlive.compareTo(Duration.ofMillis(50)) < 0 || keepAlive.compareTo(Duration.ofHours(1)) > 0) {
            throw new InvalidSyncPropertyException("sync.streams.keep-alive", keepAlive, "must be from 50ms to 1h");
        }
        if (maxAge.compareTo(Duration.ofSeconds(1)) < 0 || maxAge.compareTo(Duration.ofDays(30)) > 0) {
            throw new InvalidSyncPropertyException("sync.streams.max-age", maxAge, "must be from 1s to 30d");
        }
    }
}
