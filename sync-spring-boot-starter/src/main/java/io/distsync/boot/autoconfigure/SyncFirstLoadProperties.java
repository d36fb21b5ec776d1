package io.distsync.boot.autoconfigure;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for the first loads of listener methods and injected views.
 *
 * @param loadStallTimeout Time without progress after which readiness no longer waits for the first loads of listener methods and
 *     injected views. From 0s (nothing waits for them) to 1d.
 * @param loadWait Maximum time for which the startup also waits for the first loads of listener methods and injected views,
 *     before the web server starts. From 0s to 1d.
 */
@ConfigurationProperties("sync.lifecycle")
public record SyncFirstLoadProperties(
        @DefaultValue("1m") Duration loadStallTimeout,
        @DefaultValue("0s") Duration loadWait) {

    /** Rejects invalid values with an {@link InvalidSyncPropertyException}. */
    public SyncFirstLoadProperties {
        SyncProperties.requireRange(
                "sync.lifecycle.load-stall-timeout", loadStallTimeout, Duration.ZERO, Duration.ofDays(1));
        SyncProperties.requireRange("sync.lifecycle.load-wait", loadWait, Duration.ZERO, Duration.ofDays(1));
    }
}
